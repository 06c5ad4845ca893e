package io.vecraft.edge.grpc;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.WireFormat;
import java.io.IOException;

/**
 * Estimates what a message will take on the heap, without parsing it. Its length says little: two
 * bytes can become an object of fifty.
 */
final class ParsedSize {
  private static final int OBJECT_BYTES = 48;

  /** The parser refuses a deeper message. */
  private static final int DEPTH_MAX = 100;

  private ParsedSize() {}

  static long of(Descriptor type, byte[] bytes, int from) throws IOException {
    int length = bytes.length - from;
    return length + objects(type, CodedInputStream.newInstance(bytes, from, length), 0);
  }

  private static long objects(Descriptor type, CodedInputStream in, int depth) throws IOException {
    long bytes = OBJECT_BYTES;
    for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
      FieldDescriptor field = type.findFieldByNumber(WireFormat.getTagFieldNumber(tag));
      boolean delimited = WireFormat.getTagWireType(tag) == WireFormat.WIRETYPE_LENGTH_DELIMITED;
      if (delimited
          && field != null
          && field.getType() == FieldDescriptor.Type.MESSAGE
          && depth < DEPTH_MAX) {
        int outer = in.pushLimit(in.readRawVarint32());
        bytes += objects(field.getMessageType(), in, depth + 1);
        in.popLimit(outer);
      } else {
        int before = in.getTotalBytesRead();
        in.skipField(tag);
        long length = in.getTotalBytesRead() - before;
        bytes += field == null || delimited ? OBJECT_BYTES : 0;
        bytes += field != null && isVarints(field) ? Integer.BYTES * length : 0;
      }
    }
    return bytes;
  }

  /** One byte of such a list may become a number of four. */
  private static boolean isVarints(FieldDescriptor field) {
    return field.isRepeated() && field.getLiteType().getWireType() == WireFormat.WIRETYPE_VARINT;
  }
}
