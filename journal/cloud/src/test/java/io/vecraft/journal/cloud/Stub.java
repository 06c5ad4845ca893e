package io.vecraft.journal.cloud;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.azure.core.util.Configuration;
import com.azure.core.util.ConfigurationBuilder;
import com.azure.core.util.ConfigurationSource;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URLDecoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;

/**
 * An HTTPS server with a private authority. It exchanges the token of a workload as both clouds do,
 * and answers all other requests as a test says.
 */
final class Stub implements AutoCloseable {
  static final String PASSWORD = "changeit";

  record Answer(int status, String body) {}

  /** The method, the decoded path and query, and the header Authorization of each request. */
  final List<String> requests = new CopyOnWriteArrayList<>();

  volatile Function<String, Answer> answers = _ -> new Answer(500, "");

  /** In the form that Azurite checks; it ignores the signature. */
  final String token;

  private final Path directory;
  private final HttpsServer server;

  Stub(Path directory) throws IOException, InterruptedException, GeneralSecurityException {
    this.directory = directory;
    Process keytool =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "keytool").toString(),
                "-J-XX:TieredStopAtLevel=1",
                "-genkeypair",
                "-keyalg",
                "EC",
                "-alias",
                "store",
                "-dname",
                "CN=store",
                "-ext",
                "san=ip:127.0.0.1",
                "-storepass",
                PASSWORD,
                "-keystore",
                keyStore().toString())
            .start();
    assertThat(keytool.waitFor()).isZero();
    KeyStore keys = KeyStore.getInstance(keyStore().toFile(), PASSWORD.toCharArray());
    Files.writeString(
        directory.resolve("ca.crt"),
        "-----BEGIN CERTIFICATE-----\n%s\n-----END CERTIFICATE-----\n"
            .formatted(
                Base64.getMimeEncoder().encodeToString(keys.getCertificate("store").getEncoded())));
    Files.writeString(directory.resolve("token"), "of-the-workload");
    long now = Instant.now().getEpochSecond();
    token =
        encode("{\"alg\":\"RS256\",\"typ\":\"JWT\"}")
            + "."
            + encode(
                "{\"aud\":\"https://storage.azure.com\",\"iss\":\"https://sts.windows.net/t/\",\"iat\":%d,\"nbf\":%d,\"exp\":%d}"
                    .formatted(now - 60, now - 60, now + 3_600))
            + ".c2lnbmVk";
    var managers = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
    managers.init(keys, PASSWORD.toCharArray());
    SSLContext tls = SSLContext.getInstance("TLS");
    tls.init(managers.getKeyManagers(), null, null);
    server = HttpsServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
    server.setHttpsConfigurator(new HttpsConfigurator(tls));
    server.createContext("/", this::answer);
    server.start();
  }

  private static String encode(String json) {
    return Base64.getUrlEncoder().withoutPadding().encodeToString(json.getBytes(UTF_8));
  }

  private void answer(HttpExchange exchange) throws IOException {
    String body = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
    String request =
        exchange.getRequestMethod()
            + " "
            + URLDecoder.decode(exchange.getRequestURI().toString(), UTF_8);
    Answer answer;
    if (request.endsWith("/token")) {
      answer =
          body.contains("of-the-workload")
              ? new Answer(
                  200,
                  "{\"access_token\":\"%s\",\"token_type\":\"Bearer\",\"expires_in\":3600,\"issued_token_type\":\"urn:ietf:params:oauth:token-type:access_token\"}"
                      .formatted(token))
              : new Answer(
                  400, "{\"error\":\"invalid_grant\",\"error_description\":\"no such workload\"}");
    } else {
      requests.add(request + " " + exchange.getRequestHeaders().getFirst("Authorization"));
      answer = answers.apply(request);
    }
    byte[] content = answer.body().getBytes(UTF_8);
    boolean isXml = answer.body().startsWith("<");
    exchange
        .getResponseHeaders()
        .set("Content-Type", isXml ? "application/xml" : "application/json");
    if (answer.body().startsWith("<Error><Code>")) {
      exchange.getResponseHeaders().set("x-ms-error-code", answer.body().split("[<>]", -1)[4]);
    }
    exchange.sendResponseHeaders(answer.status(), content.length == 0 ? -1 : content.length);
    exchange.getResponseBody().write(content);
    exchange.close();
  }

  String url() {
    return "https://127.0.0.1:" + server.getAddress().getPort();
  }

  Path keyStore() {
    return directory.resolve("store.pfx");
  }

  /** A new directory of credentials that has only the authority. */
  Path secret() throws IOException {
    Path secret = Files.createTempDirectory(directory, "secret");
    Files.copy(directory.resolve("ca.crt"), secret.resolve("ca.crt"));
    return secret;
  }

  /** A directory with a workload identity of Google. */
  Path googleSecret() throws IOException {
    Path secret = secret();
    Files.writeString(
        secret.resolve("credentials.json"),
        """
        {"type": "external_account", "token_url": "%s/token", "credential_source": {"file": "%s"},
         "audience": "//iam.googleapis.com/projects/1/locations/global/workloadIdentityPools/p/providers/k",
         "subject_token_type": "urn:ietf:params:oauth:token-type:jwt"}
        """
            .formatted(url(), directory.resolve("token")));
    return secret;
  }

  /** The variables that Azure gives to a Pod with a workload identity. */
  Configuration azureIdentity() {
    ConfigurationSource none = _ -> Map.of();
    Map<String, String> variables =
        Map.of(
            "AZURE_AUTHORITY_HOST",
            url() + "/",
            "AZURE_TENANT_ID",
            "tenant",
            "AZURE_CLIENT_ID",
            "client",
            "AZURE_FEDERATED_TOKEN_FILE",
            directory.resolve("token").toString());
    return new ConfigurationBuilder(none, none, _ -> variables).build();
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
