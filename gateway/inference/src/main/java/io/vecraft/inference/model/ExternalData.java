package io.vecraft.inference.model;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.WireFormat;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Finds the further files in which an ONNX file keeps weights. Any tensor may name one. The file is
 * read as a stream, and the weights in it are skipped. The numbers are those of onnx.proto.
 */
final class ExternalData {
  private static final int DEPTH_MAX = 200;
  private static final int EXTERNAL_DATA_TAG = 13 << 3 | WireFormat.WIRETYPE_LENGTH_DELIMITED;
  private static final int DATA_LOCATION_TAG = 14 << 3 | WireFormat.WIRETYPE_VARINT;
  private static final int KEY_TAG = 1 << 3 | WireFormat.WIRETYPE_LENGTH_DELIMITED;
  private static final int VALUE_TAG = 2 << 3 | WireFormat.WIRETYPE_LENGTH_DELIMITED;
  private static final int OPERATOR_TAG = 4 << 3 | WireFormat.WIRETYPE_LENGTH_DELIMITED;
  private static final int EXTERNAL = 1;

  private enum Message {
    MODEL,
    FUNCTION,
    GRAPH,
    NODE,
    ATTRIBUTE,
    SPARSE,
    TENSOR;

    /** The fields that lead to tensors which a run may read. */
    Map<Integer, Message> parts() {
      return switch (this) {
        case MODEL -> Map.of(7, GRAPH, 25, FUNCTION);
        case FUNCTION -> Map.of(7, NODE, 11, ATTRIBUTE);
        case GRAPH -> Map.of(1, NODE, 5, TENSOR, 15, SPARSE);
        case NODE -> Map.of(5, ATTRIBUTE);
        case ATTRIBUTE ->
            Map.of(5, TENSOR, 6, GRAPH, 10, TENSOR, 11, GRAPH, 22, SPARSE, 23, SPARSE);
        case SPARSE -> Map.of(1, TENSOR, 2, TENSOR);
        case TENSOR -> Map.of();
      };
    }
  }

  private final CodedInputStream in;
  private final SortedSet<String> names = new TreeSet<>();
  private boolean scalesByBatch;

  private ExternalData(InputStream file) {
    in = CodedInputStream.newInstance(file);
  }

  /** The paths of those files, relative to the folder of the graph. */
  SortedSet<String> names() {
    return names;
  }

  /** Whether the graph scales values by the largest of a batch, which changes each vector of it. */
  boolean scalesByBatch() {
    return scalesByBatch;
  }

  static ExternalData of(Path graph) {
    try (InputStream file = Files.newInputStream(graph)) {
      var reader = new ExternalData(file);
      reader.message(Message.MODEL, 0);
      return reader;
    } catch (IOException | InvalidPathException e) {
      throw new ModelException(graph + " is not an ONNX model that can run: " + e.getMessage());
    }
  }

  private void message(Message kind, int depth) throws IOException {
    if (depth > DEPTH_MAX) {
      throw new IOException("it is nested more than " + DEPTH_MAX + " deep");
    }
    if (kind == Message.TENSOR) {
      tensor();
      return;
    }
    Map<Integer, Message> parts = kind.parts();
    for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
      Message part = parts.get(WireFormat.getTagFieldNumber(tag));
      if (kind == Message.NODE && tag == OPERATOR_TAG) {
        scalesByBatch |= in.readString().matches("DynamicQuantize.*|QAttention");
      } else if (part == null
          || WireFormat.getTagWireType(tag) != WireFormat.WIRETYPE_LENGTH_DELIMITED) {
        in.skipField(tag);
      } else {
        int outer = in.pushLimit(in.readRawVarint32());
        message(part, depth + 1);
        in.popLimit(outer);
      }
    }
  }

  private void tensor() throws IOException {
    String location = "";
    boolean external = false;
    for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
      switch (tag) {
        case DATA_LOCATION_TAG -> external = in.readEnum() == EXTERNAL;
        case EXTERNAL_DATA_TAG -> location = location(location);
        default -> in.skipField(tag);
      }
    }
    if (external) {
      Path path = Path.of(location).normalize();
      if (path.isAbsolute() || path.startsWith("..") || path.toString().isEmpty()) {
        throw new IOException("it names weights outside its folder");
      }
      names.add(path.toString());
    }
  }

  /** Reads a pair of a key and a value; returns the value if the key is that of the location. */
  private String location(String otherwise) throws IOException {
    int outer = in.pushLimit(in.readRawVarint32());
    String key = "";
    String value = "";
    for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
      switch (tag) {
        case KEY_TAG -> key = in.readString();
        case VALUE_TAG -> value = in.readString();
        default -> in.skipField(tag);
      }
    }
    in.popLimit(outer);
    return key.equals("location") ? value : otherwise;
  }
}
