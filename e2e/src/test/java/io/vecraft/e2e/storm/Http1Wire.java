package io.vecraft.e2e.storm;

import java.io.EOFException;
import java.io.IOException;
import java.util.Locale;

/** HTTP/1.1. As curl does, it stops sending when the server has answered. */
final class Http1Wire extends Wire {

  Http1Wire(int port) throws IOException {
    super(port);
  }

  @Override
  boolean send(Shot shot, String id, long timeoutMs, Pace pace) throws IOException {
    String head =
        "%s HTTP/1.1\r\nHost: localhost\r\nContent-Type: application/json\r\nAccept: application/json, text/event-stream\r\nX-Timeout-Ms: %d\r\nContent-Length: %d\r\n\r\n";
    int length = shot.body().length;
    out.write(Shot.ascii(head.formatted(shot.line(), timeoutMs, length)));
    for (int sent = 0; sent < length; sent += 4 * PART_BYTES) {
      if (in.available() > 0) {
        return true;
      }
      if (!pace.continues(sent)) {
        return false;
      }
      out.write(shot.part(sent, Math.min(4 * PART_BYTES, length - sent), id));
    }
    return true;
  }

  @Override
  Reply read(Pace pace) throws IOException {
    if (!pace.continues(0)) {
      return Reply.LEFT;
    }
    int status = Integer.parseInt(line().split(" ", -1)[1]);
    int length = -1;
    for (String header = line(); !header.isEmpty(); header = line()) {
      String lower = header.toLowerCase(Locale.ROOT);
      if (lower.startsWith("content-length:")) {
        length = Integer.parseInt(header.substring(header.indexOf(':') + 1).strip());
      }
    }
    if (length >= 0) {
      take(length);
      return reply(status, "");
    }
    for (int chunk = 1; chunk > 0; line()) {
      if (!pace.continues(received())) {
        return Reply.LEFT;
      }
      chunk = Integer.parseInt(line(), 16);
      take(chunk);
    }
    return reply(status, "");
  }

  private String line() throws IOException {
    var line = new StringBuilder();
    for (int c = in.read(); c != '\n'; c = in.read()) {
      if (c < 0) {
        throw new EOFException();
      }
      line.append((char) c);
    }
    return line.toString().strip();
  }
}
