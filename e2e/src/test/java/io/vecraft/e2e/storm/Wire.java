package io.vecraft.e2e.storm;

import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;

/**
 * One connection, written by hand: a library would read what a stalled client must leave unread,
 * and copy each large body. For one thread.
 */
abstract class Wire implements Closeable {
  static final int PART_BYTES = 16 << 10;

  private static final int KEPT_BYTES = 2 << 10;
  private static final int PATIENCE_MS = 400_000;

  final DataInputStream in;
  final OutputStream out;
  private final Socket socket = new Socket();
  private final ByteArrayOutputStream kept = new ByteArrayOutputStream();
  private long received;

  /** Called between the parts of a body; false ends the exchange there. */
  @FunctionalInterface
  interface Pace {
    Pace PROMPT = _ -> true;

    boolean continues(long bytes);
  }

  /**
   * An answer.
   *
   * @param status of HTTP; a status of gRPC is translated
   * @param text the beginning of the body, or the message of gRPC
   */
  record Reply(int status, String text, long bytes) {
    /** The client has not waited for the end. */
    static final Reply LEFT = new Reply(0, "", 0);
  }

  Wire(int port) throws IOException {
    socket.setReceiveBufferSize(256 << 10);
    socket.connect(new InetSocketAddress("127.0.0.1", port));
    socket.setSoTimeout(PATIENCE_MS);
    socket.setTcpNoDelay(true);
    in = new DataInputStream(new BufferedInputStream(socket.getInputStream(), 64 << 10));
    out = socket.getOutputStream();
  }

  /** Sends a request and reads its answer. After {@link Reply#LEFT} the connection is used up. */
  final Reply exchange(Shot shot, String id, long timeoutMs, Pace sending, Pace reading)
      throws IOException {
    kept.reset();
    received = 0;
    return send(shot, id, timeoutMs, sending) ? read(reading) : Reply.LEFT;
  }

  abstract boolean send(Shot shot, String id, long timeoutMs, Pace pace) throws IOException;

  abstract Reply read(Pace pace) throws IOException;

  /** Reads so many bytes of a body. */
  final void take(int length) throws IOException {
    int shown = Math.min(length, KEPT_BYTES - kept.size());
    kept.write(in.readNBytes(shown));
    for (int left = length - shown; left > 0; left -= PART_BYTES) {
      in.skipNBytes(Math.min(left, PART_BYTES));
    }
    received += length;
  }

  final long received() {
    return received;
  }

  final Reply reply(int status, String message) {
    return new Reply(status, message + kept.toString(StandardCharsets.ISO_8859_1), received);
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
