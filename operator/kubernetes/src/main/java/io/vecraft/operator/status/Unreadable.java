package io.vecraft.operator.status;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.DeserializationConfig;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.annotation.JsonDeserialize;
import com.fasterxml.jackson.databind.deser.BeanDeserializerModifier;
import com.fasterxml.jackson.databind.deser.std.DelegatingDeserializer;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.client.CustomResource;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * Reads resources that do not fit their Java types, as those that were stored under other
 * definitions. An error would stop the cache of all resources of the kind. So the field is left out
 * instead, and the resource is marked in memory, so that nothing acts on it.
 */
public final class Unreadable {
  private static final String MARK = "vecraft.io/unreadable";

  private Unreadable() {}

  /** Definitions may be newer than the operator, so unknown fields are ignored. */
  public static KubernetesSerialization tolerating() {
    var module =
        new SimpleModule()
            .setMixInAnnotation(Quantity.class, CheckedQuantity.class)
            .setDeserializerModifier(
                new BeanDeserializerModifier() {
                  @Override
                  public JsonDeserializer<?> modifyDeserializer(
                      DeserializationConfig config,
                      BeanDescription bean,
                      JsonDeserializer<?> usual) {
                    return CustomResource.class.isAssignableFrom(bean.getBeanClass())
                        ? new Marking(usual)
                        : usual;
                  }
                });
    return new KubernetesSerialization(
        new ObjectMapper()
            .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
            .registerModule(module),
        true);
  }

  /** Names the field that could not be read. */
  public static Optional<String> problem(HasMetadata resource) {
    return Optional.ofNullable(resource.getMetadata().getAnnotations()).map(all -> all.get(MARK));
  }

  private static final class Marking extends DelegatingDeserializer {
    private static final long serialVersionUID = 1L;

    Marking(JsonDeserializer<?> usual) {
      super(usual);
    }

    @Override
    protected JsonDeserializer<?> newDelegatingInstance(JsonDeserializer<?> usual) {
      return new Marking(usual);
    }

    @Override
    public Object deserialize(JsonParser parser, DeserializationContext context)
        throws IOException {
      JsonNode resource = context.readTree(parser);
      while (true) {
        try (JsonParser again = resource.traverse(parser.getCodec())) {
          again.nextToken();
          return super.deserialize(again, context);
        } catch (JsonMappingException e) {
          leaveOut(resource, e);
        }
      }
    }

    private static void leaveOut(JsonNode resource, JsonMappingException failure)
        throws IOException {
      List<String> path =
          failure.getPath().stream()
              .map(JsonMappingException.Reference::getFieldName)
              .takeWhile(Objects::nonNull)
              .toList();
      JsonNode parent = resource;
      for (String name : path.subList(0, Math.max(0, path.size() - 1))) {
        parent = parent.path(name);
      }
      if (path.size() < 2
          || !(parent instanceof ObjectNode fields)
          || fields.remove(path.getLast()) == null) {
        throw failure;
      }
      if (path.getFirst().equals("spec")) {
        resource
            .withObject("/metadata/annotations")
            .put(
                MARK,
                "correct %s, which the operator cannot read: %s"
                    .formatted(String.join(".", path), failure.getOriginalMessage()));
      }
    }
  }

  /** The client would parse a quantity only at its first use, in the middle of a pass. */
  @JsonDeserialize(using = CheckedQuantity.class)
  static final class CheckedQuantity extends JsonDeserializer<Quantity> {
    @Override
    public Quantity deserialize(JsonParser parser, DeserializationContext context)
        throws IOException {
      var quantity = new Quantity(parser.getText());
      var _ = quantity.getNumericalAmount();
      return quantity;
    }
  }
}
