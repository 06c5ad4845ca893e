package io.vecraft.program.follow;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.vecraft.common.tls.IdentityFiles;
import io.vecraft.common.tls.PrivateKeys;
import io.vecraft.program.failure.UsageException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import org.postgresql.ssl.NonValidatingFactory;
import org.postgresql.ssl.WrappedFactory;

/**
 * Makes the driver's TLS sockets if the client has a key in PEM, of which the driver reads only one
 * form. The driver makes one for each connection, and checks the host name itself.
 */
public final class PemIdentity extends WrappedFactory {
  private static final char[] IN_MEMORY = {};

  /** Called by the driver. */
  public PemIdentity(Properties settings) throws GeneralSecurityException, IOException {
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(keys(settings), trust(settings), null);
    factory = context.getSocketFactory();
  }

  /**
   * Whether the settings, or the default files of libpq, name a certificate with such a key.
   *
   * @throws UsageException if they do, and it cannot be used
   */
  static boolean isIn(Map<String, String> given) {
    var settings = new Properties();
    settings.putAll(given);
    IdentityFiles files = files(settings);
    try {
      if ("disable".equals(given.get("sslmode"))
          || !Files.exists(files.certificate())
          || !Files.exists(files.key())
          || !Files.readString(files.key(), ISO_8859_1).contains("-----BEGIN ")) {
        return false;
      }
      keys(settings);
      return true;
    } catch (GeneralSecurityException | IOException e) {
      throw new UsageException(
          "--source: the certificate %s with the key %s cannot be used: %s"
              .formatted(
                  files.certificate(), files.key(), e instanceof IOException ? e : e.getMessage()));
    }
  }

  private static IdentityFiles files(Properties settings) {
    return new IdentityFiles(
        file(settings, "sslcert", "postgresql.crt"), file(settings, "sslkey", "postgresql.key"));
  }

  private static Path file(Properties settings, String name, String usual) {
    return Optional.ofNullable(settings.getProperty(name))
        .map(Path::of)
        .orElse(Path.of(System.getProperty("user.home"), ".postgresql", usual));
  }

  private static KeyManager[] keys(Properties settings)
      throws GeneralSecurityException, IOException {
    IdentityFiles files = files(settings);
    Optional<String> passphrase = Optional.ofNullable(settings.getProperty("sslpassword"));
    KeyStore store = emptyStore();
    store.setKeyEntry(
        "client",
        PrivateKeys.parse(Files.readString(files.key(), ISO_8859_1), passphrase),
        IN_MEMORY,
        files.readCertificates());
    var keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
    keys.init(store, IN_MEMORY);
    return keys.getKeyManagers();
  }

  /** As in libpq, only the modes that verify look at the server's certificate. */
  private static TrustManager[] trust(Properties settings)
      throws GeneralSecurityException, IOException {
    if (!settings.getProperty("sslmode", "").regionMatches(true, 0, "verify", 0, 6)) {
      return new TrustManager[] {new NonValidatingFactory.NonValidatingTM()};
    }
    KeyStore authorities = null;
    if (!"system".equals(settings.getProperty("sslrootcert"))) {
      authorities = emptyStore();
      try (InputStream in = Files.newInputStream(file(settings, "sslrootcert", "root.crt"))) {
        for (Certificate one : CertificateFactory.getInstance("X.509").generateCertificates(in)) {
          authorities.setCertificateEntry(Integer.toString(authorities.size()), one);
        }
      }
    }
    var trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    trust.init(authorities);
    return trust.getTrustManagers();
  }

  private static KeyStore emptyStore() throws GeneralSecurityException, IOException {
    KeyStore store = KeyStore.getInstance("JKS");
    store.load(null, null);
    return store;
  }
}
