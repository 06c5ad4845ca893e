package io.vecraft.journal.cloud;

import io.vecraft.common.net.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;

/** A real S3 server that checks signatures: S3Proxy, which the build copies from Maven Central. */
final class S3Server implements AutoCloseable {
  static final String ACCESS_KEY = "vecraft-test";
  static final String SECRET_KEY = "vecraft-test-secret";
  private static final int START_MS = 60_000;

  private final int port = FreePorts.next();
  private final Process process;

  S3Server(Path directory) throws IOException, InterruptedException {
    Path settings = Files.createDirectories(directory).resolve("s3proxy.conf");
    Files.writeString(
        settings,
        """
        s3proxy.endpoint=%s
        s3proxy.authorization=aws-v2-or-v4
        s3proxy.identity=%s
        s3proxy.credential=%s
        jclouds.provider=transient-nio2
        """
            .formatted(endpoint(), ACCESS_KEY, SECRET_KEY));
    Path log = directory.resolve("s3proxy.log");
    process =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-jar",
                "target/tools/s3proxy.jar",
                "--properties",
                settings.toString())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    for (int waited = 0; !listens(); waited += 20) {
      if (!process.isAlive() || waited > START_MS) {
        process.destroyForcibly();
        throw new IOException("S3Proxy did not start: " + Files.readString(log));
      }
      Thread.sleep(20);
    }
  }

  private boolean listens() {
    try (var socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
      return socket.isConnected();
    } catch (IOException e) {
      return false;
    }
  }

  URI endpoint() {
    return URI.create("http://127.0.0.1:" + port);
  }

  @Override
  public void close() throws InterruptedException {
    process.destroyForcibly().waitFor();
  }
}
