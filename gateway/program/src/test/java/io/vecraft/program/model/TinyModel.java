package io.vecraft.program.model;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import com.google.protobuf.UnknownFieldSet.Field;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The files of a real ONNX model whose results can be computed by hand: the vector of a token has
 * {@code scale} at the place of the token, and 0 elsewhere.
 */
public final class TinyModel {
  public static final List<String> TOKENS =
      List.of("[PAD]", "[UNK]", "[CLS]", "[SEP]", "cat", "dog", "query", "passage");

  private static final int FLOAT = 1;
  private static final int INT64 = 7;

  private final Map<String, byte[]> files = new HashMap<>();

  /** A model that reads 16 tokens, and has no files of sentence-transformers. */
  public TinyModel(float scale) {
    files.put("onnx/model.onnx", graph(message(9, ByteString.copyFrom(table(scale)))));
    with("config.json", "{\"max_position_embeddings\": 16}");
    String vocabulary =
        IntStream.range(0, TOKENS.size())
            .mapToObj(id -> "\"%s\": %d".formatted(TOKENS.get(id), id))
            .collect(Collectors.joining(", "));
    with(
        "tokenizer.json",
        """
        {"version": "1.0", "added_tokens": [], "normalizer": null, "decoder": null,
         "truncation": {"direction": "Right", "max_length": 4, "strategy": "LongestFirst", "stride": 0},
         "padding": null, "pre_tokenizer": {"type": "Whitespace"},
         "post_processor": {"type": "BertProcessing", "sep": ["[SEP]", 3], "cls": ["[CLS]", 2]},
         "model": {"type": "WordLevel", "unk_token": "[UNK]", "vocab": {%s}}}
        """
            .formatted(vocabulary));
  }

  public TinyModel with(String path, String content) {
    files.put(path, content.getBytes(UTF_8));
    return this;
  }

  /** Adds the files of sentence-transformers, with a module of each of the further types. */
  public TinyModel pooled(String mode, String... further) {
    var modules = new StringBuilder("[{\"type\": \"x.Transformer\", \"path\": \"\"}");
    modules.append(", {\"type\": \"x.Pooling\", \"path\": \"1_Pooling\"}");
    for (String type : further) {
      modules.append(", {\"type\": \"x.%s\"}".formatted(type));
    }
    return with("modules.json", modules + "]")
        .with("1_Pooling/config.json", "{\"pooling_mode_%s\": true}".formatted(mode));
  }

  /** A cross-encoder whose logit is the cats less the dogs in the second text of a pair. */
  public TinyModel crossEncoder() {
    ByteBuffer weights = ByteBuffer.allocate(4 * TOKENS.size()).order(ByteOrder.LITTLE_ENDIAN);
    weights.putFloat(4 * TOKENS.indexOf("cat"), 1).putFloat(4 * TOKENS.indexOf("dog"), -1);
    ByteString graph =
        message(1, message(1, "input_ids", 1, "token_type_ids", 2, "second", 4, "Mul"))
            .concat(message(1, message(1, "table", 1, "second", 2, "each", 4, "Gather")))
            .concat(message(1, message(1, "each", 2, "logits", 4, "ReduceSum"), 2, "tiny"))
            .concat(
                message(
                    5,
                    message(
                        1,
                        TOKENS.size(),
                        2,
                        FLOAT,
                        8,
                        "table",
                        9,
                        ByteString.copyFrom(weights.array()))))
            .concat(message(12, value("logits", FLOAT, "pairs", "labels")));
    for (String input : List.of("input_ids", "attention_mask", "token_type_ids")) {
      graph = graph.concat(message(11, value(input, INT64, "batch", "tokens")));
    }
    files.put("onnx/model.onnx", message(1, 8, 7, graph, 8, message(2, 17)).toByteArray());
    return this;
  }

  /** Moves the weights to a second file, as models above 2 GB have them. */
  TinyModel withExternalData(float scale) {
    return withExternalData("model.onnx_data", scale);
  }

  /** The same in a file of any name. */
  public TinyModel withExternalData(String name, float scale) {
    files.put("onnx/" + name, table(scale));
    files.put("onnx/model.onnx", graph(external(name)));
    return this;
  }

  private static ByteString external(String name) {
    return message(13, message(1, "location", 2, name), 14, 1);
  }

  /** Adds a tensor with its own file in each place where ONNX has tensors. It no longer runs. */
  TinyModel withExternalDataEverywhere() {
    ByteString subgraph = message(5, named("in subgraph"));
    ByteString attributes =
        message(5, message(5, named("attribute")), 5, message(10, named("list")))
            .concat(message(5, message(6, subgraph), 5, message(11, message(5, named("graphs")))))
            .concat(message(5, message(22, message(1, named("sparse_attribute")))))
            .concat(message(5, message(23, message(1, named("sparse_list")))));
    ByteString inline = message(13, message(1, "location", 2, "unused"));
    ByteString graph =
        message(1, attributes, 15, message(1, named("sub/values"), 2, named("indices")), 5, inline);
    ByteString function =
        message(7, message(5, message(5, named("function"))), 11, message(5, named("default")));
    files.put("onnx/model.onnx", message(7, graph, 25, function).toByteArray());
    return this;
  }

  private ByteString named(String name) {
    with("onnx/" + name, name);
    return external(name);
  }

  Map<String, byte[]> files() {
    return files;
  }

  public Path writeTo(Path folder) throws IOException {
    for (Map.Entry<String, byte[]> file : files.entrySet()) {
      Files.createDirectories(folder.resolve(file.getKey()).getParent());
      Files.write(folder.resolve(file.getKey()), file.getValue());
    }
    return folder;
  }

  private static byte[] table(float scale) {
    int size = TOKENS.size();
    ByteBuffer table = ByteBuffer.allocate(4 * size * size).order(ByteOrder.LITTLE_ENDIAN);
    IntStream.range(0, size).forEach(id -> table.putFloat(4 * (id * size + id), scale));
    return table.array();
  }

  /** The numbers are those of the fields in onnx.proto. */
  private static byte[] graph(ByteString data) {
    int size = TOKENS.size();
    ByteString table = message(1, size, 1, size, 2, FLOAT, 8, "table").concat(data);
    ByteString gather = message(1, "table", 1, "input_ids", 2, "last_hidden_state", 4, "Gather");
    ByteString graph =
        message(1, gather, 2, "tiny", 5, table)
            .concat(message(11, value("input_ids", INT64, "batch", "tokens")))
            .concat(message(11, value("attention_mask", INT64, "batch", "tokens")))
            .concat(message(12, value("last_hidden_state", FLOAT, "batch", "tokens", "width")));
    return message(1, 8, 7, graph, 8, message(2, 17)).toByteArray();
  }

  private static ByteString value(String name, int type, String... axes) {
    ByteString shape = ByteString.EMPTY;
    for (String axis : axes) {
      shape = shape.concat(message(1, message(2, axis)));
    }
    return message(1, name, 2, message(1, message(1, type, 2, shape)));
  }

  /** Encodes pairs of a field's number and its value. */
  private static ByteString message(Object... pairs) {
    UnknownFieldSet.Builder message = UnknownFieldSet.newBuilder();
    for (int i = 0; i < pairs.length; i += 2) {
      Field.Builder field =
          switch (pairs[i + 1]) {
            case Integer number -> Field.newBuilder().addVarint(number);
            case String text ->
                Field.newBuilder().addLengthDelimited(ByteString.copyFromUtf8(text));
            default -> Field.newBuilder().addLengthDelimited((ByteString) pairs[i + 1]);
          };
      message.mergeField((Integer) pairs[i], field.build());
    }
    return message.build().toByteString();
  }
}
