package io.vecraft.common.net;

import com.google.common.base.Throwables;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;
import org.jspecify.annotations.Nullable;

/**
 * Trusts the servers of outside services that the Java runtime trusts, and those whose authority is
 * in one of some PEM files. The files are read for each handshake that needs them, so that new and
 * replaced ones apply at once.
 *
 * <p>This is deliberately no {@code X509ExtendedTrustManager}: around a plain one, the JDK itself
 * checks the name of the host.
 */
public final class TrustedAuthorities implements X509TrustManager {
  /** The file of authorities in a directory of credentials, as in a Kubernetes Secret. */
  public static final String FILE = "ca.crt";

  private final List<Path> named;
  private final Optional<Path> directory;
  private final X509TrustManager runtime;

  private TrustedAuthorities(List<Path> named, Optional<Path> directory)
      throws GeneralSecurityException {
    this.named = named;
    this.directory = directory;
    this.runtime = manager(null);
  }

  /**
   * The context of a client.
   *
   * @param directory may contain {@link #FILE}
   * @param variables of the environment that may name a file, in addition to {@code SSL_CERT_FILE}
   */
  public static SSLContext context(Optional<Path> directory, String... variables) {
    List<Path> named =
        Stream.concat(Stream.of(variables), Stream.of("SSL_CERT_FILE"))
            .map(variable -> System.getenv().getOrDefault(variable, ""))
            .filter(file -> !file.isBlank())
            .distinct()
            .map(Path::of)
            .toList();
    try {
      if (named.isEmpty() && directory.isEmpty()) {
        return SSLContext.getDefault();
      }
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(null, new TrustManager[] {new TrustedAuthorities(named, directory)}, null);
      return context;
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("TLS cannot be set up: " + e.getMessage(), e);
    }
  }

  /** Why the certificate of a server was refused, if that is the cause of a failure. */
  public static Optional<String> refusal(Throwable failure) {
    return Throwables.getCausalChain(failure).stream()
        .filter(CertificateException.class::isInstance)
        .map(cause -> "its certificate is not trusted: " + cause.getMessage())
        .findFirst();
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String authType)
      throws CertificateException {
    try {
      runtime.checkServerTrusted(chain, authType);
    } catch (CertificateException | RuntimeException unknown) {
      // A runtime without any authority throws a RuntimeException.
      checkByFiles(chain, authType, String.valueOf(unknown.getMessage()));
    }
  }

  private void checkByFiles(X509Certificate[] chain, String authType, String refusal)
      throws CertificateException {
    var files = new ArrayList<>(named);
    directory.map(d -> d.resolve(FILE)).filter(Files::exists).ifPresent(files::add);
    var reasons = new ArrayList<String>();
    for (Path file : files) {
      try {
        manager(read(file)).checkServerTrusted(chain, authType);
        return;
      } catch (IOException e) {
        reasons.add(file + " cannot be read");
      } catch (GeneralSecurityException e) {
        reasons.add("with " + file + ": " + Throwables.getRootCause(e).getMessage());
      }
    }
    throw new CertificateException(reasons.isEmpty() ? refusal : String.join("; ", reasons));
  }

  private static KeyStore read(Path file) throws IOException, GeneralSecurityException {
    KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
    store.load(null, null);
    try (InputStream in = Files.newInputStream(file)) {
      for (Certificate each : CertificateFactory.getInstance("X.509").generateCertificates(in)) {
        store.setCertificateEntry("authority-" + store.size(), each);
      }
    }
    if (store.size() == 0) {
      throw new CertificateException("the file contains no certificate");
    }
    return store;
  }

  private static X509TrustManager manager(@Nullable KeyStore authorities)
      throws GeneralSecurityException {
    var factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    factory.init(authorities);
    return (X509TrustManager) factory.getTrustManagers()[0];
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String authType)
      throws CertificateException {
    throw new CertificateException("these authorities are for servers only");
  }

  @Override
  public X509Certificate[] getAcceptedIssuers() {
    return runtime.getAcceptedIssuers();
  }
}
