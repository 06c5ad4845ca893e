package io.vecraft.operator.apply;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.MapperFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies objects server-side with one field manager, and only those that differ from their desired
 * state: an annotation has the digest of the object applied last, which also reveals removed
 * fields; {@link Drift} finds changes by other clients.
 *
 * <p>Safe for concurrent use.
 */
public final class Applier {
  private static final Logger LOG = LoggerFactory.getLogger(Applier.class);
  private static final ObjectMapper JSON =
      JsonMapper.builder()
          .enable(SerializationFeature.ORDER_MAP_ENTRIES_BY_KEYS)
          .enable(MapperFeature.SORT_PROPERTIES_ALPHABETICALLY)
          .build();
  private static final PatchContext SERVER_SIDE =
      new PatchContext.Builder()
          .withPatchType(PatchType.SERVER_SIDE_APPLY)
          .withFieldManager(Labels.OPERATOR)
          .withForce(true)
          .build();

  private final KubernetesClient client;

  public Applier(KubernetesClient client) {
    this.client = client;
  }

  /** Why an object has to be applied; empty when it has its desired state. */
  public static Optional<String> reason(HasMetadata desired, Optional<? extends HasMetadata> live) {
    if (live.isEmpty()) {
      return Optional.of("it does not exist");
    }
    Map<String, String> annotations =
        Optional.ofNullable(live.get().getMetadata().getAnnotations()).orElse(Map.of());
    if (!digest(desired).equals(annotations.get(Labels.APPLIED))) {
      return Optional.of("its desired state has changed");
    }
    return Drift.between(JSON.valueToTree(desired), JSON.valueToTree(live.get()))
        .map(path -> "another client has changed " + path);
  }

  /**
   * Applies an object unless it has its desired state.
   *
   * @param live the current object, from a cache
   * @return the object as the API server has it now, if it was applied
   */
  public Optional<HasMetadata> apply(HasMetadata desired, Optional<? extends HasMetadata> live) {
    return reason(desired, live)
        .map(why -> {
          ForeignObjects.requireNone(client, desired);
          LOG.info(
              "applying {} {}/{}: {}",
              desired.getKind(),
              desired.getMetadata().getNamespace(),
              desired.getMetadata().getName(),
              why);
          return client.resource(stamped(desired)).patch(SERVER_SIDE);
        });
  }

  /** The object with the digest of itself. */
  private HasMetadata stamped(HasMetadata desired) {
    String digest = digest(desired);
    HasMetadata copy = client.getKubernetesSerialization().clone(desired);
    var annotations =
        new TreeMap<>(Optional.ofNullable(copy.getMetadata().getAnnotations()).orElse(Map.of()));
    annotations.put(Labels.APPLIED, digest);
    copy.getMetadata().setAnnotations(annotations);
    return copy;
  }

  private static String digest(HasMetadata desired) {
    try {
      JsonNode tree = JSON.valueToTree(desired);
      if (tree instanceof ObjectNode object) {
        object.remove("status");
      }
      byte[] text =
          JSON.writeValueAsString(JSON.treeToValue(tree, Object.class))
              .getBytes(StandardCharsets.UTF_8);
      byte[] hash = MessageDigest.getInstance("SHA-256").digest(text);
      return HexFormat.of().formatHex(hash, 0, 16);
    } catch (NoSuchAlgorithmException | JsonProcessingException e) {
      throw new IllegalStateException("an object cannot be digested", e);
    }
  }
}
