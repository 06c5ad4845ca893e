package io.vecraft.bench.consistency;

import io.vecraft.storage.replay.ReplayGate;
import java.io.IOException;
import java.nio.file.Path;

/** Starts a single-node server in this process, on a free port. The program supplies it. */
public interface ServerStarter {
  /** A server that accepts requests. */
  record Running(int port, Runnable checkpoint, Runnable stop) {}

  Running start(Path data, ReplayGate gate) throws IOException;
}
