package io.vecraft.e2e.storm;

import io.vecraft.common.net.FreePorts;
import io.vecraft.e2e.crash.KilledServer;
import io.vecraft.e2e.http.Rest;
import io.vecraft.e2e.program.Program;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A single server survives a {@link Storm}. {@code -Dvecraft.storm.procs=FILE} moves it into the
 * control group of that file {@code cgroup.procs}, such as one with a cap of memory.
 */
@Tag("ci_tier")
class StormTest {
  @TempDir Path directory;

  @Test
  void noAllowedLoadEndsTheServer() throws Exception {
    Storm.Size size = Storm.Size.chosen();
    Path data = directory.resolve("data");
    int qdrantPort = FreePorts.next(1).getFirst();
    var command = new ArrayList<String>();
    String procs = System.getProperty("vecraft.storm.procs");
    if (procs != null) {
      command.addAll(List.of("sh", "-c", "echo $$ >\"$0\" && exec \"$@\"", procs));
    }
    command.addAll(Program.underLoad(Program.command(size.heap()), Aftermath.OPTIONS));
    // The launcher gives a server this option on Linux.
    command.add(command.indexOf("-XX:+UseG1GC"), "-XX:TrimNativeHeapInterval=30000");
    command.addAll(
        List.of(
            "standalone",
            "--data=" + data,
            "--port=0",
            "--qdrant-port=" + qdrantPort,
            "--max-body-bytes=" + size.bodyBytes()));
    try (KilledServer server = KilledServer.start(data, command)) {
      URI endpoint = server.awaitReady(data);
      try (var rest = new Rest(endpoint)) {
        new Storm(size, rest, endpoint, qdrantPort)
            .run(() -> Aftermath.check(server.handle(), endpoint, KilledServer.log(data)));
      }
    }
  }
}
