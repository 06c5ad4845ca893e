package io.vecraft.coordinator.request;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.io.JsonStringEncoder;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.google.common.primitives.Bytes;
import io.vecraft.index.metadata.MetadataException;
import io.vecraft.index.metadata.MetadataJson;
import io.vecraft.index.metadata.MetadataPath;
import io.vecraft.index.metadata.SchemaValidator;
import io.vecraft.journal.api.TextFields;
import java.io.IOException;
import java.util.Optional;

/** The text of a record, kept in its metadata as {@value #FIELD}. */
public final class RecordText {
  private static final String FIELD = TextFields.DEFAULT;
  private static final byte[] START = ("{\"" + FIELD + "\":\"").getBytes(ISO_8859_1);
  private static final JsonMapper JSON = JsonMapper.builder().build();

  private RecordText() {}

  /** The text in metadata; empty when there is none. */
  public static Optional<String> in(byte[] metadata) {
    return field(metadata).filter(JsonNode::isTextual).map(JsonNode::textValue);
  }

  /**
   * Metadata as a client wrote it, with the text as its first field; empty if it has that field.
   * What is no JSON object is returned as it is, for the check of the metadata to refuse.
   */
  public static Optional<byte[]> added(byte[] metadata, String text) {
    if (hasField(metadata)) {
      return Optional.empty();
    }
    String given = metadata.length == 0 ? "{}" : new String(metadata, ISO_8859_1).strip();
    if (!given.startsWith("{")) {
      return Optional.of(metadata);
    }
    // One character for each byte, so that the other fields stay exactly as they are.
    String rest = given.substring(1).strip();
    byte[] end = ((rest.startsWith("}") ? "\"" : "\",") + rest).getBytes(ISO_8859_1);
    return Optional.of(Bytes.concat(START, JsonStringEncoder.getInstance().quoteAsUTF8(text), end));
  }

  /** Whether metadata has the field of the text, with any value. */
  static boolean hasField(byte[] metadata) {
    return metadata.length > 0 && field(metadata).isPresent();
  }

  /** Whether a path leads to the field of the text, or into it. */
  static boolean isIn(MetadataPath path) {
    return path.steps().getFirst().equals(new MetadataPath.Key(FIELD));
  }

  private static Optional<JsonNode> field(byte[] metadata) {
    try {
      return Optional.ofNullable(JSON.readTree(metadata).get(FIELD));
    } catch (IOException e) {
      // The check of the metadata says what is wrong with it.
      return Optional.empty();
    }
  }

  /**
   * Metadata with the text in it. A field of that name which the client gave stays, and the text is
   * left out where it does not fit: beside the other metadata, or the declared type.
   *
   * @param metadata in canonical form
   */
  public static byte[] kept(byte[] metadata, String text, SchemaValidator schema, int bytesMax) {
    if (text.isEmpty() || field(metadata).isPresent()) {
      return metadata;
    }
    try {
      byte[] added =
          MetadataJson.canonical(
              JSON.writeValueAsBytes(JSON.createObjectNode().put(FIELD, text)), bytesMax);
      return schema.check(added).isPresent()
          ? metadata
          : MetadataJson.merge(metadata, added, bytesMax).orElse(metadata);
    } catch (MetadataException e) {
      return metadata;
    } catch (JsonProcessingException e) {
      throw new IllegalStateException("a text cannot be written as JSON", e);
    }
  }
}
