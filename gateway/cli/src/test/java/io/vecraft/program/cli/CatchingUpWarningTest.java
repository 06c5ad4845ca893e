package io.vecraft.program.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.vecraft.client.CollectionSpec;
import io.vecraft.client.ResponseWarning;
import io.vecraft.client.Upsert;
import io.vecraft.client.VecraftClient;
import io.vecraft.program.cli.output.ExitCodes;
import io.vecraft.program.standalone.Standalone;
import io.vecraft.program.standalone.StandaloneConfig;
import io.vecraft.proto.api.CollectionServiceGrpc;
import io.vecraft.proto.api.GetCollectionRequest;
import io.vecraft.proto.api.GetRequest;
import io.vecraft.proto.api.HistoryRequest;
import io.vecraft.proto.api.LineageServiceGrpc;
import io.vecraft.proto.api.RecordServiceGrpc;
import io.vecraft.proto.api.Warning;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What users see of a replica that is held in the state of one that starts in a cluster. */
class CatchingUpWarningTest {
  private static final String CODE = "replica_catching_up";
  private static final String MESSAGE = "the answer may lack acknowledged writes";

  @TempDir static Path directory;
  private static Standalone server;
  private static String endpoint;

  @BeforeAll
  static void start() {
    server = Standalone.start(StandaloneConfig.builder(directory.resolve("data")).port(0).build());
    endpoint = "http://127.0.0.1:" + server.port();
    try (VecraftClient client = VecraftClient.builder().endpoint(endpoint).build()) {
      client.createCollection("docs", CollectionSpec.ofDimension(2));
      client.upsert("docs", Upsert.of("a", 1f, 0f));
      assertThat(client.count("docs")).isEqualTo(1);
    }
    server.nodes().forEach(node -> node.catchUpTo(Long.MAX_VALUE));
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  /** The standard error of a command. */
  private static String errors(int exitCode, String... arguments) {
    var err = new StringWriter();
    String[] all = Arrays.copyOf(arguments, arguments.length + 1);
    all[arguments.length] = "--endpoint=" + endpoint;
    int code =
        Vecraft.commandLine()
            .setOut(new PrintWriter(new StringWriter()))
            .setErr(new PrintWriter(err, true))
            .execute(all);
    assertThat(code).as("%s", err).isEqualTo(exitCode);
    return err.toString();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "get docs a",
        "search docs --like a",
        "history docs a",
        "collection describe docs",
        "collection list"
      })
  void theCommandLineShowsIt(String command) {
    assertThat(errors(ExitCodes.OK, command.split(" "))).contains("warning: " + MESSAGE);
  }

  @Test
  void aRecordThatIsNotFoundHasItInItsError() {
    assertThat(errors(ExitCodes.NOT_FOUND, "get", "docs", "b")).contains(MESSAGE);
  }

  @Test
  void anExportWaitsUnlessItIsAskedNotTo() {
    String file = directory.resolve("docs.jsonl").toString();
    assertThat(errors(ExitCodes.OK, "export", "docs", file)).doesNotContain(MESSAGE);
    assertThat(errors(ExitCodes.OK, "export", "docs", file, "--level=eventual")).contains(MESSAGE);
  }

  @Test
  void theJavaClientReportsIt() {
    List<ResponseWarning> seen = new CopyOnWriteArrayList<>();
    try (VecraftClient client =
        VecraftClient.builder().endpoint(endpoint).onWarning(seen::add).build()) {
      assertThat(client.getMany("docs", List.of("a"))).hasSize(1);
    }
    assertThat(seen).extracting(ResponseWarning::code).containsExactly(CODE);
  }

  @Test
  void grpcAnswersHaveIt() {
    ManagedChannel channel =
        ManagedChannelBuilder.forAddress("127.0.0.1", server.port()).usePlaintext().build();
    try {
      var get = GetRequest.newBuilder().setCollection("docs").addIds("a").build();
      var history = HistoryRequest.newBuilder().setCollection("docs").setId("a").build();
      var describe = GetCollectionRequest.newBuilder().setName("docs").build();
      assertThat(
              List.of(
                  RecordServiceGrpc.newBlockingStub(channel).get(get).getWarningsList(),
                  LineageServiceGrpc.newBlockingStub(channel).history(history).getWarningsList(),
                  CollectionServiceGrpc.newBlockingStub(channel)
                      .getCollection(describe)
                      .getWarningsList()))
          .allSatisfy(
              warnings -> assertThat(warnings).extracting(Warning::getCode).containsExactly(CODE));
    } finally {
      channel.shutdownNow();
    }
  }
}
