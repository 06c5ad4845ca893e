package io.vecraft.program.rest;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/** Reads the tenants of a collection, page by page. */
public final class TenantPages {
  private static final int PAGE = 1_000;

  private TenantPages() {}

  /** Each tenant with its {@code name} and {@code records}, as of the moment of the first page. */
  public static Stream<JsonNode> of(RestClient api, String collection) {
    String path = RestClient.path(collection) + "/tenants?limit=" + PAGE;
    JsonNode first =
        api.send(RestClient.Call.of("GET", path).header("X-Consistency-Level", "strong")).body();
    String next = path + "&as_of=" + first.at("/consistency_info/as_of").asText() + "&cursor=";
    return Stream.iterate(
            first,
            page -> !page.isMissingNode(),
            page ->
                page.hasNonNull("cursor")
                    ? api.get(next + RestClient.encode(page.path("cursor").asText()))
                    : MissingNode.getInstance())
        .flatMap(page -> StreamSupport.stream(page.path("tenants").spliterator(), false));
  }

  /** The records of all tenants. */
  public static long records(RestClient api, String collection) {
    return of(api, collection).mapToLong(tenant -> tenant.path("records").asLong()).sum();
  }
}
