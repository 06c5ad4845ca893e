package io.vecraft.operator.simulation;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.base.Splitter;
import io.vecraft.operator.cluster.FakeKubernetes;
import io.vecraft.operator.cluster.FakeKubernetes.Answer;
import io.vecraft.operator.cluster.FakeKubernetes.Request;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The objects of one namespace, with the rules of an API server: versions and preconditions, label
 * selectors, server-side apply, and deletions that take time. A stored object never changes, so
 * copies of the server and stale caches share them.
 */
final class Api {
  static final String SETS = "statefulsets";
  static final String DEPLOYMENTS = "deployments";
  static final String PODS = "pods";
  static final String CLAIMS = "persistentvolumeclaims";
  static final String BUDGETS = "poddisruptionbudgets";
  static final String CLUSTERS = "vecraftclusters";

  /** These are only marked by a deletion, and {@link Controllers} removes them. */
  private static final Set<String> LINGERING = Set.of(SETS, PODS, CLAIMS);

  /** By kind and name, as in {@code pods/main-journal-0}. */
  private final TreeMap<String, Stored> objects;

  private long version;
  private Instant now;

  /** An object, which is converted once for all readers. */
  static final class Stored {
    final ObjectNode json;

    /** What the operator has applied last. */
    private final JsonNode applied;

    private @Nullable String text;
    private @Nullable Object typed;

    private Stored(ObjectNode json, JsonNode applied) {
      this.json = json;
      this.applied = applied;
    }

    private String text() {
      if (text == null) {
        text = json.toString();
      }
      return text;
    }

    <T> T as(Class<T> type) {
      if (typed == null) {
        typed = FakeKubernetes.SERIALIZATION.unmarshal(text(), type);
      }
      return type.cast(typed);
    }
  }

  Api(Instant now) {
    objects = new TreeMap<>();
    this.now = now;
  }

  Api(Api other) {
    objects = new TreeMap<>(other.objects);
    version = other.version;
    now = other.now;
  }

  Instant now() {
    return now;
  }

  void pass(Duration time) {
    now = now.plus(time);
  }

  /** It rises with every change of an object. */
  long version() {
    return version;
  }

  static ObjectNode object() {
    return JsonNodeFactory.instance.objectNode();
  }

  static String name(JsonNode object) {
    return object.path("metadata").path("name").asText();
  }

  static boolean isDeleted(JsonNode object) {
    return object.path("metadata").has("deletionTimestamp");
  }

  static boolean matches(JsonNode object, JsonNode labels) {
    JsonNode has = object.path("metadata").path("labels");
    return labels.propertyStream().allMatch(one -> one.getValue().equals(has.get(one.getKey())));
  }

  /** Of the operators of an expression, only {@code In} is known. */
  static boolean isSelected(JsonNode object, JsonNode selector) {
    JsonNode has = object.path("metadata").path("labels");
    return matches(object, selector.path("matchLabels"))
        && selector
            .path("matchExpressions")
            .valueStream()
            .allMatch(one ->
                one.path("values")
                    .valueStream()
                    .anyMatch(has.path(one.path("key").asText())::equals));
  }

  List<Stored> stored(String kind) {
    return List.copyOf(objects.subMap(kind + "/", kind + "0").values());
  }

  List<ObjectNode> all(String kind) {
    return stored(kind).stream().map(one -> one.json).toList();
  }

  Optional<ObjectNode> get(String kind, String name) {
    return Optional.ofNullable(objects.get(kind + "/" + name)).map(one -> one.json);
  }

  /** A merge patch, which creates a missing object. */
  void patch(String kind, String name, ObjectNode patch) {
    String key = kind + "/" + name;
    Stored before = objects.get(key);
    if (before == null) {
      store(key, patch, MissingNode.getInstance());
    } else {
      store(key, merged(before.json, patch), before.applied);
    }
  }

  void setStatus(String kind, String name, JsonNode status) {
    String key = kind + "/" + name;
    Stored before = objects.get(key);
    if (before != null && !status.equals(before.json.get("status"))) {
      store(key, object().<ObjectNode>setAll(before.json).set("status", status), before.applied);
    }
  }

  void delete(String kind, String name) {
    if (!LINGERING.contains(kind)) {
      remove(kind, name);
    } else if (get(kind, name).filter(one -> !isDeleted(one)).isPresent()) {
      ObjectNode mark = object();
      mark.putObject("metadata").put("deletionTimestamp", now.toString());
      patch(kind, name, mark);
    }
  }

  void remove(String kind, String name) {
    if (objects.remove(kind + "/" + name) != null) {
      version++;
    }
  }

  /** Collects the garbage that the deletion of an owner leaves. */
  void deleteOwnedBy(JsonNode owner) {
    for (String key : List.copyOf(objects.keySet())) {
      String kind = key.substring(0, key.indexOf('/'));
      get(kind, key.substring(kind.length() + 1))
          .filter(one -> isOwned(one, owner))
          .ifPresent(one -> {
            delete(kind, name(one));
            deleteOwnedBy(one);
          });
    }
  }

  static boolean isOwned(JsonNode object, JsonNode owner) {
    JsonNode uid = owner.path("metadata").path("uid");
    return object
        .path("metadata")
        .path("ownerReferences")
        .valueStream()
        .anyMatch(one -> one.path("uid").equals(uid));
  }

  /** Answers a call of the operator. */
  Answer answer(Request request) {
    int inNamespace = request.path().indexOf("/namespaces/data/");
    if (inNamespace < 0) {
      return request.path().endsWith("/nodes") ? Answer.list(Stream.of()) : missing(request);
    }
    String key = request.path().substring(inNamespace + "/namespaces/data/".length());
    Stored present = objects.get(key);
    if (request.method().equals("GET")) {
      if (!key.contains("/")) {
        return list(key, request.query());
      }
      return present == null ? missing(request) : new Answer(200, present.text());
    }
    if (key.equals("events")) {
      return new Answer(201, request.body());
    }
    ObjectNode body = request.json();
    if (request.method().equals("POST")) {
      return objects.containsKey(key + "/" + name(body))
          ? Answer.failure(409, name(body) + " already exists")
          : written(key + "/" + name(body), body, MissingNode.getInstance());
    }
    if (present == null) {
      return request.isApply() ? written(key, body, body) : missing(request);
    }
    JsonNode expected = body.path(request.method().equals("DELETE") ? "preconditions" : "metadata");
    for (String field : List.of("uid", "resourceVersion")) {
      if (expected.hasNonNull(field)
          && !expected.path(field).equals(present.json.path("metadata").path(field))) {
        return Answer.failure(409, "the object has been modified");
      }
    }
    return switch (request.method()) {
      case "DELETE" -> deleted(key, present.json, body);
      case "PUT" -> written(key, body, present.applied);
      default ->
          request.isApply()
              ? written(key, merged(without(present.json, present.applied, body), body), body)
              : written(key, merged(present.json, body), present.applied);
    };
  }

  private static Answer missing(Request request) {
    return Answer.failure(404, request.path() + " not found");
  }

  private Answer list(String kind, String query) {
    ObjectNode labels = object();
    for (String parameter : Splitter.on('&').split(query)) {
      if (parameter.startsWith("labelSelector=")) {
        Splitter.on(',')
            .withKeyValueSeparator('=')
            .split(parameter.substring("labelSelector=".length()))
            .forEach(labels::put);
      }
    }
    return Answer.list(
        stored(kind).stream().filter(one -> matches(one.json, labels)).map(Stored::text));
  }

  private Answer deleted(String key, JsonNode object, JsonNode options) {
    delete(key.substring(0, key.indexOf('/')), name(object));
    if (options.path("propagationPolicy").asText().equals("Orphan")) {
      ObjectNode orphan = object();
      orphan.putObject("metadata").putNull("ownerReferences");
      all(PODS).stream()
          .filter(pod -> isOwned(pod, object))
          .forEach(pod -> patch(PODS, name(pod), orphan));
    } else {
      deleteOwnedBy(object);
    }
    return new Answer(200, "{\"apiVersion\":\"v1\",\"kind\":\"Status\"}");
  }

  private Answer written(String key, ObjectNode next, JsonNode applied) {
    Stored before = objects.get(key);
    String claims = "/spec/volumeClaimTemplates";
    if (before != null && !before.json.at(claims).equals(next.at(claims))) {
      return Answer.failure(422, "updates to statefulset spec for these fields are forbidden");
    }
    return new Answer(200, store(key, next, applied).text());
  }

  private Stored store(String key, ObjectNode next, JsonNode applied) {
    Stored before = objects.get(key);
    ObjectNode json = next;
    if (before == null || !before.json.equals(next)) {
      ObjectNode stamp = object();
      ObjectNode metadata =
          stamp.putObject("metadata").put("resourceVersion", Long.toString(++version));
      if (before == null) {
        metadata.put("name", key.substring(key.indexOf('/') + 1)).put("namespace", "data");
        metadata.put("uid", "uid-" + version).put("creationTimestamp", now.toString());
        metadata.put("generation", 1);
      } else if (!before.json.path("spec").equals(next.path("spec"))) {
        metadata.put("generation", before.json.at("/metadata/generation").asInt() + 1);
      }
      json = merged(next, stamp);
    }
    var stored = new Stored(json, applied);
    objects.put(key, stored);
    return stored;
  }

  private static ObjectNode merged(JsonNode object, ObjectNode patch) {
    ObjectNode result = object();
    object.forEachEntry(result::set);
    patch.forEachEntry((field, value) -> {
      if (value.isNull()) {
        result.remove(field);
      } else if (!value.equals(object.get(field))) {
        result.set(
            field, value instanceof ObjectNode part ? merged(object.path(field), part) : value);
      }
    });
    return result;
  }

  /** An apply removes the fields of the previous one that it omits, unless a patch has set them. */
  private static ObjectNode without(JsonNode object, JsonNode previous, JsonNode next) {
    ObjectNode result = object();
    object.forEachEntry((field, value) -> {
      if (!next.has(field) && value.equals(previous.get(field))) {
        return;
      }
      boolean isPart = value.isObject() && previous.has(field);
      result.set(field, isPart ? without(value, previous.path(field), next.path(field)) : value);
    });
    return result;
  }
}
