package io.vecraft.operator.kubernetes;

import com.github.dockerjava.api.command.InspectContainerResponse;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.testcontainers.DockerClientFactory;
import org.testcontainers.containers.ContainerState;

/**
 * Keeps one node for the test classes that {@code ./vecraft test} runs in separate processes. The
 * node is described in the folder that {@code VECRAFT_SHARED_NODE} names, and runs until the runner
 * deletes the file {@code ready} there.
 */
final class SharedNode {
  private static final String FOLDER = System.getenv().getOrDefault("VECRAFT_SHARED_NODE", "");

  private SharedNode() {}

  public static void main(String[] arguments) throws IOException, InterruptedException {
    var node = new OneNode(OneNode.CHARTS);
    node.printProcessorTime();
    node.kubeconfig(Path.of(FOLDER));
    Files.writeString(Path.of(FOLDER, "container"), node.containerId());
    Path ready = Files.createFile(Path.of(FOLDER, "ready"));
    while (Files.exists(ready)) {
      Thread.sleep(200);
    }
    // Testcontainers removes the container when the JVM ends.
    System.exit(0);
  }

  static boolean isOffered() {
    return !FOLDER.isEmpty();
  }

  static OneNode join() throws IOException {
    String id = Files.readString(Path.of(FOLDER, "container"));
    var running =
        new Running(DockerClientFactory.instance().client().inspectContainerCmd(id).exec());
    return new OneNode(running, Files.readString(Path.of(FOLDER, "kubeconfig")));
  }

  private record Running(InspectContainerResponse inspected) implements ContainerState {
    @Override
    public InspectContainerResponse getContainerInfo() {
      return inspected;
    }

    @Override
    public List<Integer> getExposedPorts() {
      return List.of(ThreeNodes.NODE_PORT);
    }
  }
}
