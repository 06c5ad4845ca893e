package io.vecraft.operator.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.SecretBuilder;
import io.vecraft.crd.cluster.ClusterStatus;
import io.vecraft.crd.common.ConditionState;
import io.vecraft.operator.pki.Authority;
import io.vecraft.operator.pki.KeyAndCertificate;
import io.vecraft.operator.pki.Pem;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What users give a cluster shows in its status if it is unusable, or soon will be. */
class GivenSecretsTest {
  private static final String IMAGE = "image: 'vecraft:1', ";
  private static final String HTTPS = IMAGE + "gateway: {tls: {secret: my-own}}";
  private static final String AUTHORITY = IMAGE + "certificates: {authoritySecret: my-own}";
  private static final String ARCHIVE =
      IMAGE + "archive: {url: 's3://b/p', credentialsSecret: my-own}";
  private static final String ETCD =
      IMAGE + "etcd: {external: {endpoints: ['https://e:2379'], %s: my-own}}";

  private final PassesOverACluster main = new PassesOverACluster();

  GivenSecretsTest() throws IOException {}

  @AfterEach
  void close() {
    main.close();
  }

  private void give(Map<String, String> entries) throws IOException {
    var secret = new SecretBuilder().withNewMetadata().withName("my-own").endMetadata();
    entries.forEach((name, text) ->
        secret.addToData(
            name, Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8))));
    main.kubernetes.put(
        "/api/v1/namespaces/data/secrets/my-own",
        FakeKubernetes.SERIALIZATION.asJson(secret.build()));
  }

  private void give(KeyAndCertificate pair) throws IOException {
    String certificate = Pem.of(pair.certificate());
    give(Map.of("tls.crt", certificate, "tls.key", Pem.of(pair.key()), "ca.crt", certificate));
  }

  /** An authority that is valid for 90 days. */
  private KeyAndCertificate issued(int daysAgo) {
    return Authority.create(
            "given", main.now().minus(Duration.ofDays(daysAgo)), Duration.ofDays(90))
        .own();
  }

  private static ConditionState secrets(ClusterStatus status) {
    return status.condition("SecretsReady").orElseThrow();
  }

  private void assertStalls(String spec, String reason, String... texts) {
    ClusterStatus status = main.pass(spec);
    assertThat(secrets(status).reason()).isEqualTo(reason);
    assertThat(secrets(status).message()).contains(texts);
    assertThat(status.condition("Stalled")).isPresent();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"gateway.tls.secret", "certificates.authoritySecret", "etcd.external.tlsSecret"})
  void aCertificateIsFollowedThroughItsLife(String field) throws IOException {
    String spec =
        field.startsWith("gateway")
            ? HTTPS
            : field.startsWith("etcd") ? ETCD.formatted("tlsSecret") : AUTHORITY;
    assertStalls(spec, "SecretMissing", "Secret my-own", field);

    give(issued(61));
    assertThat(secrets(main.pass(spec)).holds()).as("cert-manager renews it now").isTrue();

    give(issued(80));
    ClusterStatus expiring = main.pass(spec);
    assertThat(secrets(expiring).reason()).isEqualTo("CertificateExpiring");
    assertThat(expiring.condition("Stalled")).isEmpty();
    assertThat(main.kubernetes.find("/events/"))
        .filteredOn(event -> event.path("reason").asText().equals("CertificateExpiring"))
        .map(event -> event.path("type").asText())
        .containsExactly("Warning");

    give(issued(91));
    assertStalls(spec, "SecretInvalid", "tls.crt", "expired");
  }

  @Test
  void aMalformedCertificateOrKeyIsNamed() throws IOException {
    KeyAndCertificate good = issued(0);
    give(Map.of("tls.crt", "no certificate", "tls.key", Pem.of(good.key())));
    assertStalls(HTTPS, "SecretInvalid", "Secret my-own", "tls.crt");
    give(Map.of("tls.crt", Pem.of(good.certificate())));
    assertStalls(HTTPS, "SecretInvalid", "tls.key");
    give(new KeyAndCertificate(good.certificate(), issued(0).key()));
    assertStalls(HTTPS, "SecretInvalid", "does not belong");
    give(issued(-1));
    assertStalls(HTTPS, "SecretInvalid", "not valid before");
  }

  /** Processes load new certificates at once, and would no longer trust each other. */
  @Test
  void anUnusableAuthorityReplacesNoCertificate() throws IOException {
    KeyAndCertificate good = issued(0);
    give(good);
    main.pass(AUTHORITY);
    KeyAndCertificate server =
        new Authority(good)
            .issue("s", Authority.Use.PUBLIC_SERVER, List.of("s"), main.now(), Duration.ofDays(9));

    for (KeyAndCertificate bad :
        List.of(new KeyAndCertificate(issued(0).certificate(), good.key()), issued(91), server)) {
      give(bad);
      assertThat(main.writesOfPass(AUTHORITY, "/secrets/")).isEmpty();
      assertStalls(AUTHORITY, "SecretInvalid", "certificates.authoritySecret");
    }
  }

  @Test
  void missingEntriesAreNamed() throws IOException {
    give(Map.of("ca.crt", Pem.of(issued(0).certificate())));
    assertThat(secrets(main.pass(ARCHIVE)).holds()).as("for a workload identity").isTrue();

    give(Map.of("accessKeyId", "id", "username", "vecraft"));
    assertStalls(ARCHIVE, "SecretInvalid", "archive.credentialsSecret", "secretAccessKey");
    assertStalls(IMAGE + "archive: {url: 's3://b/p', keySecret: my-own}", "SecretInvalid", "keys");
    assertStalls(ETCD.formatted("userSecret"), "SecretInvalid", "password");
  }

  @Test
  void aBundleOfAuthoritiesCountsWithItsLastOne() throws IOException {
    String expired = Pem.of(issued(91).certificate());
    give(Map.of("ca.crt", expired + Pem.of(issued(0).certificate())));
    assertThat(secrets(main.pass(ARCHIVE)).holds()).isTrue();

    give(Map.of("ca.crt", expired));
    assertStalls(ARCHIVE, "SecretInvalid", "ca.crt", "expired");
  }

  /** Running Pods work without them, until they are replaced or get a text. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "gateway: {embedding: {allowedUrls: ['https://e'], secret: my-own}}",
        "pods: {imagePullSecrets: [{name: my-own}]}",
        "query: {pods: {volumes: [{name: v, secret: {secretName: my-own}}]}}",
        "storage: {pods: {env: [{name: V, valueFrom: {secretKeyRef: {name: my-own, key: k}}}]}}"
      })
  void aMissingSecretOfPodsIsReportedWithoutStalling(String setting) throws IOException {
    main.pass(IMAGE + setting);
    ClusterStatus status = main.pass(IMAGE + setting);
    assertThat(secrets(status).reason()).isEqualTo("ReferenceMissing");
    assertThat(status.condition("Stalled")).isEmpty();

    give(Map.of("k", "v"));
    assertThat(secrets(main.pass(IMAGE + setting)).holds()).isTrue();
  }

  @Test
  void aMissingKeyOfAnEmbeddingServiceIsNamed() throws IOException {
    give(Map.of("other", "key"));
    main.put(
        "/apis/vecraft.io/v1alpha1/namespaces/data/collections/notes",
        """
        apiVersion: vecraft.io/v1alpha1
        kind: Collection
        metadata: {name: notes}
        spec: {cluster: main, vector: {dimension: 3}, embedding: {provider: OpenAI, apiKey: openai}}
        """);

    assertThat(
            secrets(
                    main.pass(
                        IMAGE
                            + "gateway: {embedding: {allowedUrls: ['https://e'], secret: my-own}}"))
                .message())
        .contains("openai", "Collection notes");
  }
}
