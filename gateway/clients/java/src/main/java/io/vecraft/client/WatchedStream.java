package io.vecraft.client;

import java.io.IOException;
import java.io.InputStream;
import java.net.http.HttpTimeoutException;
import java.time.Duration;
import java.util.concurrent.Future;

/**
 * A response without an end, which fails when its server falls silent. The JDK's HTTP client would
 * wait for ever for a machine that has vanished.
 */
final class WatchedStream extends InputStream {
  /** A server that has nothing else to send writes an empty line at this interval. */
  private static final Duration KEEP_ALIVE = Duration.ofSeconds(10);

  private final InputStream body;
  private final Connection connection;
  private final Duration silenceMax;
  private volatile boolean isSilent;

  WatchedStream(InputStream body, Connection connection) {
    this.body = body;
    this.connection = connection;
    this.silenceMax = connection.settings().timeout().plus(KEEP_ALIVE);
  }

  @Override
  public int read() throws IOException {
    byte[] one = new byte[1];
    return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
  }

  @Override
  public int read(byte[] into, int offset, int length) throws IOException {
    Future<?> watch = connection.later(silenceMax, this::giveUp);
    try {
      int count = body.read(into, offset, length);
      if (count >= 0 || !isSilent) {
        return count;
      }
    } catch (IOException e) {
      if (!isSilent) {
        throw e;
      }
    } finally {
      watch.cancel(false);
    }
    throw new HttpTimeoutException(
        "the server has sent nothing for " + silenceMax.toSeconds() + " s");
  }

  private void giveUp() {
    isSilent = true;
    try {
      body.close();
    } catch (IOException e) {
      // The reader gets the timeout instead.
    }
  }

  @Override
  public int available() throws IOException {
    return body.available();
  }

  @Override
  public void close() throws IOException {
    body.close();
  }
}
