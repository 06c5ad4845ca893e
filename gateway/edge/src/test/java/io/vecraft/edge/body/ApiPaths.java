package io.vecraft.edge.body;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vecraft.edge.auth.Endpoint;
import io.vecraft.edge.auth.Permission;
import io.vecraft.edge.body.Operations.Operation;
import io.vecraft.edge.response.StatusResponses;
import io.vecraft.edge.rest.RestService;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;

/**
 * Generates the paths of the OpenAPI document. A route gives its parameters, its {@link Endpoint}
 * the permission, the headers and the errors, and {@link Operations} the rest.
 *
 * <p>It takes three sections out of the source: {@code x-parameters} describes parameters by name
 * under the beginning of a path, of which the longest counts; {@code x-headers} has the headers of
 * responses; and {@code x-errors} the errors by status. What the source has under {@code paths} is
 * added to the generated operations.
 */
final class ApiPaths {
  private static final Pattern SEGMENT = Pattern.compile("\\{(\\w+)}");
  private static final Set<String> ERRORS_OF_BODIES = Set.of("413", "415");
  private static final Set<String> ERRORS_OF_SESSIONS = Set.of("409", "410");
  private static final Set<String> ERRORS_OF_CREDENTIALS = Set.of("401", "403", "404");

  private static final Set<Permission> ON_TENANTS =
      EnumSet.of(
          Permission.RECORDS_READ,
          Permission.RECORDS_WRITE,
          Permission.RECORDS_DELETE,
          Permission.RECORDS_ERASE,
          Permission.RECORDS_HISTORY,
          Permission.COLLECTION_READ);

  private static final Set<Endpoint> WITH_OWNER =
      EnumSet.of(
          Endpoint.CREATE_COLLECTION,
          Endpoint.ALTER_COLLECTION,
          Endpoint.DROP_COLLECTION,
          Endpoint.PUT_ROLE,
          Endpoint.DELETE_ROLE,
          Endpoint.PUT_IDENTITY,
          Endpoint.DELETE_IDENTITY,
          Endpoint.ADD_MEMBER,
          Endpoint.REMOVE_MEMBER,
          Endpoint.EXPORT_ACCESS,
          Endpoint.APPLY_ACCESS);

  private final ObjectNode root;
  private final RestService service;
  private final Function<Object, JsonNode> reference;
  private final JsonNode parameters;
  private final JsonNode headers;
  private final JsonNode errors;

  /**
   * @param reference adds the schema of a table to the document, and returns a reference to it
   */
  ApiPaths(ObjectNode root, RestService service, Function<Object, JsonNode> reference) {
    this.root = root;
    this.service = service;
    this.reference = reference;
    this.parameters = root.remove("x-parameters");
    this.headers = root.remove("x-headers");
    this.errors = root.remove("x-errors");
  }

  void generate() {
    for (JsonNode error : errors) {
      ObjectNode response =
          root.withObject("/components/responses").putObject(error.get("name").asText());
      response.set("description", error.get("description"));
      addHeaders(response, headers.get("all"));
      addHeaders(response, error.path("headers"));
      setBody(response, reference.apply(StatusResponses.ERROR));
    }
    JsonNode written = root.get("paths");
    ObjectNode paths = root.putObject("paths");
    for (Operation operation : Operations.all()) {
      String[] route = operation.route.split(" ", 2);
      String method = route[0].toLowerCase(Locale.ROOT);
      ObjectNode node = paths.withObjectProperty(route[1]).putObject(method);
      describe(node, operation, route[0], route[1]);
      merge(node, written.path(route[1]).path(method));
    }
  }

  private void describe(ObjectNode node, Operation operation, String method, String path) {
    Endpoint endpoint =
        Objects.requireNonNull(
            service.endpoints().get(operation.route), "there is no route " + operation.route);
    node.put("operationId", operation.id).put("summary", operation.summary);
    operation.description.ifPresent(text -> node.put("description", text));
    node.put("x-needs", endpoint.requirement());
    ArrayNode all = node.putArray("parameters");
    SEGMENT
        .matcher(path)
        .results()
        .forEach(name -> all.add(parameter(path, name.group(1), "path")));
    operation.request.ifPresent(table ->
        setBody(
            node.putObject("requestBody").put("required", operation.needsBody),
            reference.apply(table)));
    ObjectNode responses = node.putObject("responses");
    operation.responses.forEach((status, forms) ->
        succeed(responses.putObject(status.toString()), status, forms, endpoint));
    for (String header :
        requestHeaders(endpoint, isRead(operation.responses.getOrDefault(200, List.of())))) {
      all.addObject().put("$ref", "#/components/parameters/" + header);
    }
    service.queryOf(method, path).forEach(name -> all.add(parameter(path, name, "query")));
    for (Map.Entry<String, JsonNode> error : errors.properties()) {
      if (mayFail(error.getKey(), method, endpoint)) {
        responses
            .putObject(error.getKey())
            .put("$ref", "#/components/responses/" + error.getValue().get("name").asText());
      }
    }
    if (endpoint.isPublic()) {
      node.putArray("security");
    }
  }

  private JsonNode parameter(String path, String name, String place) {
    JsonNode described =
        parameters
            .propertyStream()
            .filter(under -> path.startsWith(under.getKey()) && under.getValue().has(name))
            .max(Comparator.comparingInt(under -> under.getKey().length()))
            .orElseThrow(
                () -> new IllegalStateException("x-parameters lacks " + name + " of " + path))
            .getValue()
            .get(name);
    if (described.has("$ref")) {
      return described;
    }
    ObjectNode parameter = root.objectNode().put("name", name).put("in", place);
    if (place.equals("path")) {
      parameter.put("required", true);
    }
    return parameter.setAll((ObjectNode) described);
  }

  private static List<String> requestHeaders(Endpoint endpoint, boolean read) {
    var names = new ArrayList<String>();
    if (ON_TENANTS.contains(endpoint.permission())) {
      names.add("Tenant");
    }
    if (WITH_OWNER.contains(endpoint)) {
      names.add("CollectionOwner");
    }
    names.addAll(List.of("RequestId", "TimeoutMs"));
    if (!endpoint.isPublic()) {
      names.addAll(List.of("Traceparent", "SessionToken"));
    }
    if (read) {
      names.addAll(List.of("ConsistencyLevel", "MaxStalenessMs"));
    }
    if (!endpoint.isPublic() && endpoint.permission().writes()) {
      names.add("IdempotencyKey");
    }
    return names;
  }

  /** A call reads at a level of consistency if its response reports one. */
  private boolean isRead(List<Object> forms) {
    return forms.stream()
        .map(form -> root.at(reference.apply(form).get("$ref").asText().substring(1)))
        .anyMatch(schema -> schema.path("properties").has("consistency_info"));
  }

  private void succeed(ObjectNode response, int status, List<Object> forms, Endpoint endpoint) {
    response.put("description", status == 202 ? "Started" : "Done");
    addHeaders(response, headers.get("all"));
    if (!endpoint.isPublic()) {
      addHeaders(response, headers.get("session"));
    }
    if (isRead(forms)) {
      addHeaders(response, headers.get("read"));
    }
    List<JsonNode> schemas = forms.stream().map(reference).toList();
    if (schemas.size() == 1) {
      setBody(response, schemas.getFirst());
    } else if (schemas.size() > 1) {
      setBody(response, root.objectNode().set("oneOf", root.arrayNode().addAll(schemas)));
    }
  }

  private static boolean mayFail(String status, String method, Endpoint endpoint) {
    if (ERRORS_OF_BODIES.contains(status)) {
      return method.matches("POST|PUT|PATCH");
    }
    if (ERRORS_OF_CREDENTIALS.contains(status) && endpoint == Endpoint.LOGIN) {
      return true;
    }
    return !endpoint.isPublic()
        || !(ERRORS_OF_CREDENTIALS.contains(status) || ERRORS_OF_SESSIONS.contains(status));
  }

  private static void addHeaders(ObjectNode response, JsonNode more) {
    more.properties()
        .forEach(one -> response.withObjectProperty("headers").set(one.getKey(), one.getValue()));
  }

  private static void setBody(ObjectNode owner, JsonNode schema) {
    owner.putObject("content").putObject("application/json").set("schema", schema);
  }

  /** Objects are merged and lists are joined; anything else, also a reference, is replaced. */
  private static void merge(ObjectNode generated, JsonNode written) {
    for (Map.Entry<String, JsonNode> member : written.properties()) {
      switch (generated.path(member.getKey())) {
        case ObjectNode object when !object.has("$ref") -> merge(object, member.getValue());
        case ArrayNode list -> member.getValue().forEach(list::add);
        default -> generated.set(member.getKey(), member.getValue());
      }
    }
  }
}
