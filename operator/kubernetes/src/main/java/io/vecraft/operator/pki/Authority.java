package io.vecraft.operator.pki;

import io.vecraft.common.tls.CertificateRoles;
import io.vecraft.common.tls.ProcessRole;
import java.io.IOException;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509ExtensionUtils;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;

/**
 * Signs the certificates of one cluster's processes. A certificate gives access to the cluster, so
 * an authority signs for one cluster only.
 */
public final class Authority {
  private static final int SERIAL_BITS = 127;

  /** Tolerance for differences between machine clocks. */
  private static final Duration BEFORE = Duration.ofMinutes(5);

  private static final KeyPurposeId SERVER = KeyPurposeId.id_kp_serverAuth;
  private static final KeyPurposeId CLIENT = KeyPurposeId.id_kp_clientAuth;
  private static final int DNS = 2;
  private static final SecureRandom RANDOM = new SecureRandom();

  private final KeyAndCertificate own;

  public Authority(KeyAndCertificate own) {
    this.own = own;
  }

  /** A new authority. */
  public static Authority create(String name, Instant now, Duration validity) {
    try {
      KeyPair pair = keyPair();
      var subject = new X500Name("CN=" + name);
      X509v3CertificateBuilder builder =
          builder(subject, subject, pair.getPublic(), now, now.plus(validity));
      builder.addExtension(Extension.basicConstraints, true, new BasicConstraints(0));
      builder.addExtension(
          Extension.keyUsage, true, new KeyUsage(KeyUsage.keyCertSign | KeyUsage.cRLSign));
      return selfSigned(builder, pair.getPublic(), pair.getPrivate());
    } catch (GeneralSecurityException | OperatorCreationException | IOException e) {
      throw new PkiException("an authority cannot be created", e);
    }
  }

  /** RFC 5280 requires the key identifier of an authority, and strict clients check that. */
  private static Authority selfSigned(
      X509v3CertificateBuilder builder, PublicKey publicKey, PrivateKey key)
      throws GeneralSecurityException, OperatorCreationException, IOException {
    builder.addExtension(
        Extension.subjectKeyIdentifier,
        false,
        new JcaX509ExtensionUtils().createSubjectKeyIdentifier(publicKey));
    return new Authority(new KeyAndCertificate(sign(builder, key), key));
  }

  /**
   * Signs an authority of an earlier release again, with the key identifier that it lacks; empty if
   * it has one. Its key, name and serial number stay, so both forms accept the same certificates.
   */
  public Optional<Authority> withKeyIdentifier() {
    X509Certificate certificate = own.certificate();
    if (certificate.getExtensionValue(Extension.subjectKeyIdentifier.getId()) != null) {
      return Optional.empty();
    }
    try {
      var builder = new JcaX509v3CertificateBuilder(certificate);
      return Optional.of(selfSigned(builder, certificate.getPublicKey(), own.key()));
    } catch (GeneralSecurityException | OperatorCreationException | IOException e) {
      throw new PkiException("the authority cannot be signed again", e);
    }
  }

  /** Its certificate and key. */
  public KeyAndCertificate own() {
    return own;
  }

  /**
   * What a certificate is for.
   *
   * @param roles of the processes that present it to each other, as servers and as clients; empty
   *     for a public port
   */
  public record Use(Set<ProcessRole> roles) {
    /**
     * A public port. Its key is in a Secret that clients may read to get the authority, so it must
     * not open the internal ports.
     */
    public static final Use PUBLIC_SERVER = new Use(Set.of());

    /** Processes of a role. */
    public static Use process(ProcessRole role) {
      return new Use(Set.of(role));
    }

    public boolean isForProcesses() {
      return !roles.isEmpty();
    }

    private CertificateRoles named() {
      return new CertificateRoles(roles.stream().map(ProcessRole::uri).collect(Collectors.toSet()));
    }
  }

  /** Issues a certificate, which expires no later than the authority. */
  public KeyAndCertificate issue(
      String name, Use use, List<String> dnsNames, Instant now, Duration validity) {
    try {
      KeyPair pair = keyPair();
      Instant until = now.plus(validity);
      Instant own = this.own.certificate().getNotAfter().toInstant();
      X509v3CertificateBuilder builder =
          builder(
              X500Name.getInstance(this.own.certificate().getSubjectX500Principal().getEncoded()),
              new X500Name("CN=" + name),
              pair.getPublic(),
              now,
              until.isAfter(own) ? own : until);
      builder.addExtension(Extension.basicConstraints, true, new BasicConstraints(false));
      builder.addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.digitalSignature));
      builder.addExtension(
          Extension.extendedKeyUsage,
          false,
          new ExtendedKeyUsage(
              use.isForProcesses()
                  ? new KeyPurposeId[] {SERVER, CLIENT}
                  : new KeyPurposeId[] {SERVER}));
      builder.addExtension(
          Extension.subjectAlternativeName,
          false,
          new GeneralNames(
              Stream.concat(
                      dnsNames.stream().map(n -> new GeneralName(GeneralName.dNSName, n)),
                      use.named().uris().stream()
                          .map(uri -> new GeneralName(GeneralName.uniformResourceIdentifier, uri)))
                  .toArray(GeneralName[]::new)));
      builder.addExtension(
          Extension.authorityKeyIdentifier,
          false,
          new JcaX509ExtensionUtils().createAuthorityKeyIdentifier(this.own.certificate()));
      return new KeyAndCertificate(sign(builder, this.own.key()), pair.getPrivate());
    } catch (GeneralSecurityException | OperatorCreationException | IOException e) {
      throw new PkiException("a certificate cannot be created", e);
    }
  }

  /**
   * Whether a certificate was signed by this authority for that use, has its role and these names,
   * and is not in the last third of its lifetime.
   */
  public boolean isCurrent(
      X509Certificate certificate, Use use, List<String> dnsNames, Instant now) {
    return signed(certificate)
        && isForClients(certificate) == use.isForProcesses()
        && CertificateRoles.of(certificate).equals(use.named())
        && dnsNames(certificate).equals(new TreeSet<>(dnsNames))
        && !isOld(certificate, now);
  }

  private static boolean isForClients(X509Certificate certificate) {
    try {
      List<String> uses = certificate.getExtendedKeyUsage();
      return uses != null && uses.contains(CLIENT.getId());
    } catch (CertificateParsingException e) {
      return false;
    }
  }

  /** When an authority of this class issued a certificate. */
  public static Instant issued(X509Certificate certificate) {
    return certificate.getNotBefore().toInstant().plus(BEFORE);
  }

  /** Whether a certificate is in the last third of its lifetime. */
  public static boolean isOld(X509Certificate certificate, Instant now) {
    Instant from = certificate.getNotBefore().toInstant();
    Instant until = certificate.getNotAfter().toInstant();
    return !now.isBefore(until.minus(Duration.between(from, until).dividedBy(3)));
  }

  private boolean signed(X509Certificate certificate) {
    try {
      certificate.verify(own.certificate().getPublicKey());
      return true;
    } catch (GeneralSecurityException e) {
      return false;
    }
  }

  private static Set<String> dnsNames(X509Certificate certificate) {
    try {
      var names = new TreeSet<String>();
      var all = certificate.getSubjectAlternativeNames();
      if (all != null) {
        for (List<?> one : all) {
          if (one.getFirst().equals(DNS)) {
            names.add((String) one.get(1));
          }
        }
      }
      return names;
    } catch (CertificateParsingException e) {
      return Set.of();
    }
  }

  private static KeyPair keyPair() throws GeneralSecurityException {
    KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
    generator.initialize(new ECGenParameterSpec("secp256r1"), RANDOM);
    return generator.generateKeyPair();
  }

  private static X509v3CertificateBuilder builder(
      X500Name issuer, X500Name subject, PublicKey key, Instant now, Instant until) {
    return new JcaX509v3CertificateBuilder(
        issuer,
        new BigInteger(SERIAL_BITS, RANDOM).add(BigInteger.ONE),
        Date.from(now.minus(BEFORE)),
        Date.from(until),
        subject,
        key);
  }

  private static X509Certificate sign(X509v3CertificateBuilder builder, PrivateKey key)
      throws OperatorCreationException, GeneralSecurityException {
    String algorithm = key.getAlgorithm().equals("RSA") ? "SHA256withRSA" : "SHA256withECDSA";
    return new JcaX509CertificateConverter()
        .getCertificate(builder.build(new JcaContentSignerBuilder(algorithm).build(key)));
  }
}
