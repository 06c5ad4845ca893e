package io.vecraft.edge.rest;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.vecraft.common.error.ErrorCode;
import io.vecraft.edge.BareServices;
import io.vecraft.edge.body.ApiDocument;
import io.vecraft.edge.body.RestPage;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/**
 * The document and the code say the same, in both directions. With {@code -Dvecraft.update=true}
 * the test writes openapi.json and docs/reference/rest.md.
 */
class OpenApiTest {
  private static final Set<ErrorCode> INTERNAL = Set.of(ErrorCode.MOVED, ErrorCode.NOT_LEADER);
  private static final Set<String> WITHOUT_BODY =
      Set.of(
          "POST /v1/archive/rekey",
          "POST /v1/codes",
          "POST /v1/collections/{collection}/compact",
          "PUT /v1/groups/{group}/members/{member}");

  private static final RestService SERVICE = service();
  private static final ApiDocument GENERATED = new ApiDocument(SERVICE);
  private static final String TEXT = GENERATED.text();

  private final JsonNode document = document();

  private static JsonNode document() {
    try {
      return new ObjectMapper().readTree(TEXT);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** The routes alone; nothing of what they call is touched. */
  private static RestService service() {
    return RestInterface.build(BareServices.create(), Runnable::run, () -> false);
  }

  private JsonNode operation(String route) {
    String[] parts = route.split(" ");
    return document.path("paths").path(parts[1]).path(parts[0].toLowerCase(Locale.ROOT));
  }

  @Test
  void everyRouteAndMethodIsInTheDocumentAndNoOther() {
    var described = new TreeSet<String>();
    document
        .path("paths")
        .fields()
        .forEachRemaining(path ->
            path.getValue()
                .fieldNames()
                .forEachRemaining(
                    m -> described.add(m.toUpperCase(Locale.ROOT) + " " + path.getKey())));
    assertThat(described).isEqualTo(new TreeSet<>(SERVICE.routes()));
  }

  @Test
  void everyQueryParameterIsInTheDocumentAndNoOther() {
    for (String route : SERVICE.routes()) {
      var described = new TreeSet<String>();
      operation(route)
          .path("parameters")
          .forEach(p -> {
            if (p.path("in").asText().equals("query")) {
              described.add(p.path("name").asText());
            }
          });
      String[] parts = route.split(" ");
      assertThat(described).as(route).isEqualTo(new TreeSet<>(SERVICE.queryOf(parts[0], parts[1])));
    }
  }

  @Test
  void theServedDocumentIsCurrent() throws IOException {
    assertCurrent(Path.of("src/main/resources" + SystemRoutes.OPEN_API), TEXT);
  }

  @Test
  void theReferencePageIsCurrent() throws IOException {
    assertCurrent(Path.of("../../docs/reference/rest.md"), RestPage.of(GENERATED));
  }

  private static void assertCurrent(Path file, String text) throws IOException {
    if (Boolean.getBoolean("vecraft.update")) {
      Files.writeString(file, text);
    }
    assertThat(file)
        .as("run OpenApiTest with -Dvecraft.update=true and commit what it writes")
        .usingCharset(StandardCharsets.UTF_8)
        .hasContent(text);
  }

  @Test
  void everyRequestBodyIsOneThatIsRead() {
    var read = GENERATED.requests();
    for (String route : SERVICE.routes()) {
      JsonNode body = operation(route).path("requestBody");
      boolean has = route.matches("(POST|PUT|PATCH) .*") && !WITHOUT_BODY.contains(route);
      assertThat(body.isMissingNode()).as(route).isEqualTo(!has);
      if (has) {
        String ref =
            body.path("content").path("application/json").path("schema").path("$ref").asText();
        assertThat(read).contains(ref.substring(ref.lastIndexOf('/') + 1));
      }
    }
  }

  @Test
  void everyErrorCodeIsListedWithItsStatus() {
    var codes = new ArrayList<String>();
    JsonNode schema = document.path("components").path("schemas").path("ErrorCode");
    schema.path("enum").forEach(c -> codes.add(c.asText()));
    var known = new ArrayList<String>();
    for (ErrorCode code : ErrorCode.values()) {
      if (!INTERNAL.contains(code)) {
        known.add(code.code());
        assertThat(schema.path("description").asText())
            .contains(
                "%s: HTTP %d, gRPC %s"
                    .formatted(code.code(), code.httpStatus(), code.grpcStatus()));
      }
    }
    assertThat(codes).containsExactlyInAnyOrderElementsOf(known);
  }

  @Test
  void everyReferenceIsThere() {
    for (JsonNode ref : document.findValues("$ref")) {
      assertThat(document.at(ref.asText().substring(1)).isMissingNode()).as(ref.asText()).isFalse();
    }
  }
}
