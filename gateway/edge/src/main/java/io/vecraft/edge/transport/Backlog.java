package io.vecraft.edge.transport;

/** Bytes that wait for a client, as they look once a second. For one thread. */
final class Backlog {
  /** The seconds without progress that are too many while other requests lack memory. */
  private static final int PRESSED_SECONDS = 3;

  private long progress;
  private int seconds;
  private int idleSeconds;

  /** Nothing waits. */
  void clear() {
    seconds = 0;
    idleSeconds = 0;
  }

  /**
   * Notes that something waits.
   *
   * @param now changes whenever the client has taken more
   */
  void note(long now) {
    idleSeconds = seconds > 0 && now == progress ? idleSeconds + 1 : 0;
    progress = now;
    seconds++;
  }

  boolean isStalled(long patienceSeconds, boolean pressed) {
    return idleSeconds >= (pressed ? PRESSED_SECONDS : patienceSeconds);
  }

  /** Whether the client has been too slow for so long, with or without progress. */
  boolean hasLasted(long patienceSeconds) {
    return seconds > patienceSeconds;
  }
}
