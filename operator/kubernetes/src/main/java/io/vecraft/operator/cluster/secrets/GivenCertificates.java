package io.vecraft.operator.cluster.secrets;

import io.fabric8.kubernetes.api.model.Secret;
import io.vecraft.operator.pki.KeyAndCertificate;
import io.vecraft.operator.pki.Pem;
import io.vecraft.operator.pki.PkiException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;

/**
 * Checks certificates that users provide. A method throws a {@link PkiException} that names the
 * entry if that is unusable now, and otherwise returns the certificate whose expiry ends its use.
 */
final class GivenCertificates {
  /** Tolerance for the clock of the issuer. */
  private static final Duration EARLY = Duration.ofMinutes(5);

  private static final Duration WARNING_MAX = Duration.ofDays(30);

  /** Issuers such as cert-manager renew with a third of the lifetime left, which is no problem. */
  private static final int WARNING_PARTS = 6;

  private GivenCertificates() {}

  /** A certificate with its key. */
  static X509Certificate identity(Secret secret, Instant now) {
    X509Certificate certificate = read(secret, ClusterSecrets.CERTIFICATE, Pem::certificate);
    if (!new KeyAndCertificate(certificate, read(secret, ClusterSecrets.KEY, Pem::key)).matches()) {
      throw new PkiException("the key in tls.key does not belong to the certificate in tls.crt");
    }
    return valid(certificate, ClusterSecrets.CERTIFICATE, now);
  }

  /** The same for an authority that signs. */
  static X509Certificate authority(Secret secret, Instant now) {
    X509Certificate certificate = identity(secret, now);
    // Only version 3 has the extension.
    if (certificate.getVersion() >= 3 && certificate.getBasicConstraints() < 0) {
      throw new PkiException("the certificate in tls.crt is not that of an authority");
    }
    return certificate;
  }

  /** Trusted authorities, of which earlier ones may have expired. */
  static X509Certificate bundle(String pem, String entry, Instant now) {
    List<X509Certificate> all = parse(pem, entry, Pem::certificates);
    return valid(
        all.stream()
            .max(
                Comparator.comparing((X509Certificate one) -> hasBegun(one, now))
                    .thenComparing(GivenCertificates::end))
            .orElseThrow(),
        entry,
        now);
  }

  /** Whether it is in the last sixth of its lifetime, and within 30 days of its end. */
  static boolean expiresSoon(X509Certificate certificate, Instant now) {
    Duration left = Duration.between(now, end(certificate));
    Duration lifetime = Duration.between(certificate.getNotBefore().toInstant(), end(certificate));
    return left.compareTo(WARNING_MAX) < 0 && left.compareTo(lifetime.dividedBy(WARNING_PARTS)) < 0;
  }

  static Instant end(X509Certificate certificate) {
    return certificate.getNotAfter().toInstant();
  }

  private static boolean hasBegun(X509Certificate certificate, Instant now) {
    return certificate.getNotBefore().toInstant().isBefore(now.plus(EARLY));
  }

  private static X509Certificate valid(X509Certificate certificate, String entry, Instant now) {
    if (!now.isBefore(end(certificate))) {
      throw new PkiException(
          "the certificate in %s expired at %s".formatted(entry, end(certificate)));
    }
    if (!hasBegun(certificate, now)) {
      throw new PkiException(
          "the certificate in %s is not valid before %s"
              .formatted(entry, certificate.getNotBefore().toInstant()));
    }
    return certificate;
  }

  private static <T> T read(Secret secret, String entry, Function<String, T> parser) {
    return parse(ClusterSecrets.text(secret, entry), entry, parser);
  }

  private static <T> T parse(String text, String entry, Function<String, T> parser) {
    if (text.isBlank()) {
      throw new PkiException("the entry %s is missing or empty".formatted(entry));
    }
    try {
      return parser.apply(text);
    } catch (PkiException e) {
      throw new PkiException("in %s, %s".formatted(entry, e.getMessage()), e);
    }
  }
}
