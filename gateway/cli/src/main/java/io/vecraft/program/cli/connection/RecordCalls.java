package io.vecraft.program.cli.connection;

import io.vecraft.client.RestRequest;
import io.vecraft.client.RestRequest.RecordCall;
import io.vecraft.program.rest.RestClient;
import java.util.Map;
import java.util.Optional;

/** Calls about one record, whatever its id is. */
public final class RecordCalls {
  private RecordCalls() {}

  public static RestClient.Call get(String collection, String id, ConsistencyOptions read) {
    return read.headers(call(RecordCall.GET, collection, id, read.fields()));
  }

  public static RestClient.Call history(String collection, String id, int limit) {
    return call(RecordCall.HISTORY, collection, id, Map.of("limit", limit));
  }

  public static RestClient.Call delete(String collection, String id, Optional<String> ifVersion) {
    return call(
        RecordCall.DELETE,
        collection,
        id,
        ifVersion.map(version -> Map.of("if_version", version)).orElse(Map.of()));
  }

  private static RestClient.Call call(
      RecordCall call, String collection, String id, Map<String, ?> parameters) {
    return new RestClient.Call(RestRequest.of(call, collection, id, parameters));
  }
}
