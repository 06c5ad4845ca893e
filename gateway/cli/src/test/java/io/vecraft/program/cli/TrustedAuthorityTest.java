package io.vecraft.program.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.linecorp.armeria.common.TlsKeyPair;
import io.vecraft.program.failure.UsageException;
import io.vecraft.program.rest.RestClient;
import io.vecraft.program.standalone.Standalone;
import io.vecraft.program.standalone.StandaloneConfig;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TrustedAuthorityTest {
  @TempDir Path directory;

  private static String pem(String kind, byte[] der) {
    return "-----BEGIN %s-----\n%s\n-----END %s-----\n"
        .formatted(kind, Base64.getMimeEncoder().encodeToString(der), kind);
  }

  private static RestClient client(URI endpoint, Optional<Path> authority) {
    return new RestClient(
        endpoint, Optional.empty(), Duration.ofSeconds(10), Duration.ZERO, authority);
  }

  @Test
  void aServerOfACompanysOwnAuthorityIsReachedWithItsCertificate() throws Exception {
    TlsKeyPair pair = TlsKeyPair.ofSelfSigned("localhost");
    Path key =
        Files.writeString(
            directory.resolve("key"), pem("PRIVATE KEY", pair.privateKey().getEncoded()));
    Path certificate =
        Files.writeString(
            directory.resolve("crt"),
            pem("CERTIFICATE", pair.certificateChain().getFirst().getEncoded()));
    var tls = Optional.of(new StandaloneConfig.Tls(certificate, key));
    var config = StandaloneConfig.builder(directory.resolve("data")).port(0).tls(tls).build();
    try (var server = Standalone.start(config)) {
      URI endpoint = URI.create("https://localhost:" + server.port());
      try (var trusting = client(endpoint, Optional.of(certificate));
          var strange = client(endpoint, Optional.empty());
          var plain = client(URI.create("http://localhost:" + server.port()), Optional.empty())) {
        assertThat(trusting.get("/v1/collections").path("collections").isArray()).isTrue();
        assertThatThrownBy(() -> strange.get("/v1/collections")).hasMessageContaining("--ca-cert");
        assertThatThrownBy(() -> plain.get("/v1/collections"))
            .hasMessageContaining("may expect https://");
      }
    }
  }

  @Test
  void aFileWithoutACertificateIsRefused() throws Exception {
    URI endpoint = URI.create("https://localhost");
    Path empty = Files.writeString(directory.resolve("empty"), "");
    assertThatThrownBy(() -> client(endpoint, Optional.of(empty)))
        .isInstanceOf(UsageException.class)
        .hasMessage("--ca-cert " + empty + " has no certificate");
    Path none = directory.resolve("none");
    assertThatThrownBy(() -> client(endpoint, Optional.of(none)))
        .isInstanceOf(UsageException.class)
        .hasMessageStartingWith("--ca-cert " + none + " cannot be used: ");
  }
}
