package io.vecraft.qdrant;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.Parser;
import io.qdrant.client.grpc.Collections.CollectionConfig;
import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.edge.json.JsonOut;
import io.vecraft.proto.journal.CollectionDefinition;
import java.util.Base64;
import java.util.Optional;

/**
 * Settings as a client has sent them. They are kept in annotations of the definition, each a
 * message in base64, because clients expect to read them back in the same form.
 */
final class Echo {
  private static final String CONFIG = "qdrant.config";

  private Echo() {}

  /** Whether Qdrant's API has created or changed the collection. */
  static boolean hasConfig(CollectionDefinition definition) {
    return definition.containsAnnotations(CONFIG);
  }

  static CollectionConfig config(CollectionDefinition definition) {
    return read(definition, CONFIG, CollectionConfig.parser())
        .orElse(CollectionConfig.getDefaultInstance());
  }

  /** Adds the settings to a native definition or change. */
  static JsonOut keep(CollectionConfig config, JsonOut json) {
    return json.object("annotations").text(CONFIG, text(config)).endObject();
  }

  static String text(Message settings) {
    return Base64.getEncoder().encodeToString(settings.toByteArray());
  }

  static <M> Optional<M> read(CollectionDefinition definition, String key, Parser<M> parser) {
    if (!definition.containsAnnotations(key)) {
      return Optional.empty();
    }
    try {
      return Optional.of(
          parser.parseFrom(Base64.getDecoder().decode(definition.getAnnotationsOrThrow(key))));
    } catch (InvalidProtocolBufferException | IllegalArgumentException e) {
      throw new VecraftException(
          ErrorCode.CONFLICT,
          "the annotation %s of collection %s was not written by Qdrant's API; remove it"
              .formatted(key, definition.getName()));
    }
  }
}
