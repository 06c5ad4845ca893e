package io.vecraft.operator.kubernetes;

import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.SecretBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.vecraft.operator.pki.KeyAndCertificate;
import io.vecraft.operator.pki.Pem;
import java.io.IOException;
import java.io.OutputStream;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.KeyStore;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import javax.security.auth.x500.X500Principal;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.bouncycastle.util.IPAddress;

/** A self-signed certificate for {@code gateway.tls.secret}: it outlasts a new authority. */
final class GatewayCertificate {
  private static final Duration VALIDITY = Duration.ofDays(30);
  private static final String PASSWORD = "public";

  private GatewayCertificate() {}

  /** Creates the Secret {@code public}. From now on this JVM trusts its certificate alone. */
  static void install(KubernetesClient client, String namespace, String host)
      throws GeneralSecurityException, IOException, OperatorCreationException {
    KeyAndCertificate issued = issue(host);
    Secret secret =
        new SecretBuilder()
            .withNewMetadata()
            .withName("public")
            .withNamespace(namespace)
            .endMetadata()
            .addToStringData("tls.crt", Pem.of(issued.certificate()))
            .addToStringData("tls.key", Pem.of(issued.key()))
            .addToStringData("ca.crt", Pem.of(issued.certificate()))
            .build();
    SSLContext.setDefault(ShownCertificate.trusting(client.resource(secret).create()));

    // gRPC does not use the default context.
    KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
    store.load(null, null);
    store.setCertificateEntry("gateway", issued.certificate());
    Path file = Files.createTempFile("trusted", ".p12");
    file.toFile().deleteOnExit();
    try (OutputStream out = Files.newOutputStream(file)) {
      store.store(out, PASSWORD.toCharArray());
    }
    System.setProperty("javax.net.ssl.trustStore", file.toString());
    System.setProperty("javax.net.ssl.trustStorePassword", PASSWORD);
    // Refreshes the JDK's cache of trusted certificates before clients start concurrently.
    TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm())
        .init((KeyStore) null);
  }

  /** For {@code localhost} and a host, which may be an IP address. */
  private static KeyAndCertificate issue(String host)
      throws GeneralSecurityException, IOException, OperatorCreationException {
    KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
    generator.initialize(256);
    KeyPair pair = generator.generateKeyPair();
    var subject = new X500Principal("CN=gateway");
    GeneralName[] names = {
      new GeneralName(GeneralName.dNSName, "localhost"),
      new GeneralName(IPAddress.isValid(host) ? GeneralName.iPAddress : GeneralName.dNSName, host)
    };
    Date from = Date.from(Instant.now().minus(VALIDITY));
    Date until = Date.from(Instant.now().plus(VALIDITY));
    var signed =
        new JcaX509v3CertificateBuilder(
                subject, BigInteger.ONE, from, until, subject, pair.getPublic())
            .addExtension(Extension.subjectAlternativeName, false, new GeneralNames(names))
            .build(new JcaContentSignerBuilder("SHA256withECDSA").build(pair.getPrivate()));
    return new KeyAndCertificate(
        new JcaX509CertificateConverter().getCertificate(signed), pair.getPrivate());
  }
}
