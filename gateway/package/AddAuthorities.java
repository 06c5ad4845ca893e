import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;

/** Adds the PEM certificates of standard input to the trust store of the JDK that runs it. */
class AddAuthorities {
  public static void main(String[] arguments) throws Exception {
    Path file = Path.of(System.getProperty("java.home"), "lib/security/cacerts");
    char[] password = "changeit".toCharArray();
    KeyStore store = KeyStore.getInstance(file.toFile(), password);
    for (Certificate authority :
        CertificateFactory.getInstance("X.509").generateCertificates(System.in)) {
      if (store.getCertificateAlias(authority) == null) {
        store.setCertificateEntry("system-" + store.size(), authority);
      }
    }
    // Packages get the original, because they run on other machines.
    Files.move(file, file.resolveSibling("cacerts.original"));
    try (OutputStream out = Files.newOutputStream(file)) {
      store.store(out, password);
    }
  }
}
