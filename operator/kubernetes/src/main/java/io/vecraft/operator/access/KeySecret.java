package io.vecraft.operator.access;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.hash.Hashing;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.SecretBuilder;
import io.vecraft.crd.access.ApiKey;
import io.vecraft.crd.cluster.VecraftCluster;
import io.vecraft.operator.apply.Labels;
import io.vecraft.operator.engine.Gateways;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Map;
import java.util.Optional;

/** The Secret of an ApiKey as a pass has read it, and as it should be. It has no I/O. */
final class KeySecret {
  /** Label: the name of the ApiKey. */
  static final String LABEL = "vecraft.io/api-key";

  /** Annotation: digest of the key's text and of the rotation that it is from. */
  private static final String MARK = "vecraft.io/key-mark";

  /** Annotation: the value of rotationSerial when the text was made. */
  private static final String SERIAL = "vecraft.io/rotation-serial";

  private static final String KEY = "key";
  private static final String ENDPOINT = "endpoint";
  private static final int MARK_CHARS = 32;

  private final ApiKey resource;
  private final Optional<Secret> live;

  KeySecret(ApiKey resource, Optional<Secret> live) {
    this.resource = resource;
    this.live = live;
  }

  /** Why the key must not be written into it. */
  Optional<String> conflict(VecraftCluster cluster) {
    String name = resource.getSpec().secretName();
    Optional<String> user = label(LABEL);
    if (label(Labels.MANAGED_BY).filter(Labels.OPERATOR::equals).isPresent()
        || name.equals(cluster.getStatus().bootstrapKeySecret())
        || name.equals(Gateways.operatorKey(cluster.getMetadata().getName()))) {
      return Optional.of("Secret " + name + " belongs to a cluster: choose another secretName");
    }
    if (live.map(Secret::getImmutable).orElse(false)) {
      return Optional.of("Secret " + name + " is immutable: choose another secretName");
    }
    if (text().isPresent() && !user.equals(Optional.of(resource.getMetadata().getName()))) {
      return Optional.of(
          "Secret %s has the entry 'key' of %s: remove it, or choose another secretName"
              .formatted(name, user.map(other -> "ApiKey " + other).orElse("another writer")));
    }
    return Optional.empty();
  }

  /** The text of the key. */
  Optional<String> text() {
    return entry(KEY);
  }

  /** Whether it has a text of the described key, of any rotation. */
  boolean isOf(JsonNode key) {
    return text().filter(text -> text.startsWith("vk_" + key.path("id").asText())).isPresent();
  }

  /** Whether it has the newest text of the described key. */
  boolean isCurrent(JsonNode key) {
    return isOf(key) && annotation(MARK).equals(text().map(text -> mark(text, key)));
  }

  /** Whether the resource asks for a rotation that its text is not from. */
  boolean isOfAnotherSerial() {
    return !annotation(SERIAL).equals(Optional.of(serial()));
  }

  boolean hasEndpoint(String endpoint) {
    return entry(ENDPOINT).equals(Optional.of(endpoint));
  }

  /**
   * The operator's fields of the Secret. It is deleted with the resource only if it was created for
   * it.
   */
  Secret with(String text, JsonNode key, String endpoint) {
    String name = resource.getMetadata().getName();
    var metadata =
        new SecretBuilder()
            .withData(Map.of(KEY, encoded(text), ENDPOINT, encoded(endpoint)))
            .withNewMetadata()
            .withName(resource.getSpec().secretName())
            .withNamespace(resource.getMetadata().getNamespace())
            .addToLabels(LABEL, name)
            .addToAnnotations(MARK, mark(text, key))
            .addToAnnotations(SERIAL, serial());
    boolean owns =
        live.isEmpty()
            || live.get().getMetadata().getOwnerReferences().stream()
                .anyMatch(o -> o.getKind().equals(resource.getKind()) && o.getName().equals(name));
    if (owns) {
      metadata
          .addNewOwnerReference()
          .withApiVersion(resource.getApiVersion())
          .withKind(resource.getKind())
          .withName(name)
          .withUid(resource.getMetadata().getUid())
          .endOwnerReference();
    }
    return metadata.endMetadata().build();
  }

  private String serial() {
    return Long.toString(resource.getSpec().rotationSerial());
  }

  private static String mark(String text, JsonNode key) {
    String both = key.path("rotated").asText("") + " " + text;
    return Hashing.sha256()
        .hashString(both, StandardCharsets.UTF_8)
        .toString()
        .substring(0, MARK_CHARS);
  }

  private Optional<String> label(String name) {
    return live.map(HasMetadata::getMetadata).map(metadata -> metadata.getLabels().get(name));
  }

  private Optional<String> annotation(String name) {
    return live.map(HasMetadata::getMetadata).map(metadata -> metadata.getAnnotations().get(name));
  }

  private Optional<String> entry(String name) {
    return live.map(Secret::getData)
        .map(data -> data.get(name))
        .map(value -> new String(Base64.getDecoder().decode(value), StandardCharsets.UTF_8))
        .filter(text -> !text.isEmpty());
  }

  private static String encoded(String text) {
    return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
  }
}
