package io.vecraft.program.cli.audit;

import io.vecraft.program.rest.RestClient;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import picocli.CommandLine.Option;

/** Which events a command shows. */
final class EventOptions {
  static final String TIME = "a time such as 2026-01-31T12:00:00Z or \"2 hours ago\"";

  @Option(
      names = "--kind",
      paramLabel = "KIND",
      description = "Such as read, denied, login, login_failed or change.")
  Optional<String> kind = Optional.empty();

  @Option(
      names = "--principal",
      paramLabel = "NAME",
      description = "The caller: the name of a user, the id of a key, or ISSUER:SUBJECT.")
  Optional<String> principal = Optional.empty();

  @Option(names = "--credential", paramLabel = "ID", description = "The id of a key or a token.")
  Optional<String> credential = Optional.empty();

  @Option(names = "--collection", paramLabel = "NAME", description = "Only this collection's.")
  Optional<String> collection = Optional.empty();

  @Option(names = "--of-tenant", paramLabel = "TENANT", description = "Only this tenant's.")
  Optional<String> tenant = Optional.empty();

  @Option(
      names = "--record",
      paramLabel = "ID",
      description = "Reads that returned this record; needs the level results.")
  Optional<String> record = Optional.empty();

  @Option(names = "--request-id", paramLabel = "ID", description = "Only this request's.")
  Optional<String> requestId = Optional.empty();

  @Option(names = "--from", paramLabel = "TIME", description = "Not before " + TIME + ".")
  Optional<String> from = Optional.empty();

  /** A path with these conditions and further parameters. */
  String path(String route, Map<String, Optional<String>> more) {
    var all = new LinkedHashMap<String, Optional<String>>();
    all.put("kind", kind);
    all.put("principal", principal);
    all.put("credential", credential);
    all.put("collection", collection);
    all.put("tenant", tenant);
    all.put("record", record);
    all.put("request_id", requestId);
    all.put("from", from);
    all.putAll(more);
    return query(route, all);
  }

  /** A path with the parameters that have a value. */
  static String query(String route, Map<String, Optional<String>> parameters) {
    String query =
        parameters.entrySet().stream()
            .flatMap(p -> p.getValue().map(v -> p.getKey() + "=" + RestClient.encode(v)).stream())
            .collect(Collectors.joining("&"));
    return query.isEmpty() ? route : route + "?" + query;
  }
}
