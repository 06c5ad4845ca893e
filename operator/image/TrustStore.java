import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;

/** Writes the PEM certificates of standard input to the trust store that its argument names. */
class TrustStore {
  public static void main(String[] arguments) throws Exception {
    // As in the JDK's own store there is no password, so the file has no salt and is reproducible.
    System.setProperty("keystore.pkcs12.certProtectionAlgorithm", "NONE");
    System.setProperty("keystore.pkcs12.macAlgorithm", "NONE");
    KeyStore store = KeyStore.getInstance("PKCS12");
    store.load((InputStream) null, null);
    for (Certificate authority :
        CertificateFactory.getInstance("X.509").generateCertificates(System.in)) {
      store.setCertificateEntry("debian-" + store.size(), authority);
    }
    try (OutputStream out = Files.newOutputStream(Path.of(arguments[0]))) {
      store.store(out, null);
    }
  }
}
