package io.vecraft.storage.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.vecraft.common.rpc.HostAndPort;
import io.vecraft.common.rpc.InternalChannels;
import io.vecraft.common.rpc.InternalServer;
import io.vecraft.index.memory.StoredFile;
import io.vecraft.proto.journal.CollectionState;
import io.vecraft.proto.storage.CheckpointPart;
import io.vecraft.proto.storage.CopyCheckpointRequest;
import io.vecraft.proto.storage.PlacementServiceGrpc;
import io.vecraft.storage.checkpoint.Manifest;
import io.vecraft.storage.checkpoint.ShardDirectory;
import io.vecraft.storage.node.config.StorageConfig;
import io.vecraft.storage.read.ShardId;
import io.vecraft.storage.rpc.GrpcPlacementService;
import io.vecraft.storage.rpc.RemoteCheckpoints;
import io.vecraft.storage.rpc.StorageRpcSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A checkpoint is copied through a relay that breaks off its first call. */
class ResumedCopyTest {
  @TempDir Path directory;
  private final List<Throwable> failures = new CopyOnWriteArrayList<>();
  private final List<String> sent = new CopyOnWriteArrayList<>();
  private TestJournal journal;
  private StorageNode node;
  private CollectionState collection;
  private ShardId shard;
  private int written;

  @BeforeEach
  void start() {
    journal = new TestJournal(directory.resolve("journal"));
    node =
        StorageNode.open(
            StorageConfig.of("a", directory.resolve("a"), journal.partitions, failures::add),
            journal.api(),
            journal.clock);
    collection = journal.create("docs", 2, 1, Map.of());
    shard = new ShardId(collection.getId(), 0);
    writeAndCheckpoint();
  }

  @AfterEach
  void stop() {
    node.close();
    journal.close();
    assertThat(failures).isEmpty();
  }

  @Test
  void filesThatHaveArrivedAreNotSentAgain() throws IOException {
    Manifest copied = copy(3, request -> request);
    assertThat(sent).containsExactlyInAnyOrderElementsOf(names(copied));
  }

  @Test
  void theCopyContinuesWithANewerCheckpoint() throws IOException {
    long before = journal.barrier();
    Manifest copied =
        copy(
            3,
            request -> {
              writeAndCheckpoint();
              return request;
            });
    assertThat(copied.stamp()).isGreaterThan(before);
  }

  @Test
  void anOlderReleaseSendsAllFilesAgain() throws IOException {
    Manifest copied = copy(3, request -> request.toBuilder().clearCopied().build());
    assertThat(sent).hasSize(3 + names(copied).size());
  }

  @Test
  void aNodeThatHasSentNothingIsNotWaitedFor() {
    assertThatThrownBy(() -> copy(0, request -> request))
        .isInstanceOf(IOException.class)
        .hasMessageContaining("UNAVAILABLE");
  }

  private static List<String> names(Manifest manifest) {
    return manifest.contents().all().stream().map(StoredFile::name).toList();
  }

  private void writeAndCheckpoint() {
    for (int i = 0; i < 20; i++) {
      String id = "r" + written++;
      journal.write(
          collection, journal.upsert(collection, id, "{}", TestJournal.always(), written, 1), id);
    }
    journal.readers(node, collection, journal.barrier());
    node.checkpoint();
  }

  /**
   * Copies and verifies the checkpoint.
   *
   * @param files that the first call brings
   * @param resumed changes the request of the second call
   */
  private Manifest copy(int files, UnaryOperator<CopyCheckpointRequest> resumed)
      throws IOException {
    var service = new GrpcPlacementService(node, StorageRpcSettings.defaults());
    var any = HostAndPort.of("127.0.0.1:0");
    try (var channels = new InternalChannels(Optional.empty());
        var source = InternalServer.start(any, Optional.empty(), List.of(service))) {
      var stub =
          PlacementServiceGrpc.newBlockingStub(
              channels.to(new HostAndPort("127.0.0.1", source.port())));
      try (var relay =
          InternalServer.start(any, Optional.empty(), List.of(new Relay(stub, files, resumed)))) {
        var into = new ShardDirectory(Files.createDirectory(directory.resolve("b")), shard);
        Manifest copied =
            new RemoteCheckpoints("a", channels.to(new HostAndPort("127.0.0.1", relay.port())))
                .copyCheckpoint(shard, into)
                .orElseThrow();
        into.verify(copied);
        assertThat(into.incoming().path()).doesNotExist();
        return copied;
      }
    }
  }

  /** The files of this checkpoint are so small that each is one part. */
  private final class Relay extends PlacementServiceGrpc.PlacementServiceImplBase {
    private final PlacementServiceGrpc.PlacementServiceBlockingStub source;
    private final int files;
    private final UnaryOperator<CopyCheckpointRequest> resumed;
    private volatile boolean broken;

    Relay(
        PlacementServiceGrpc.PlacementServiceBlockingStub source,
        int files,
        UnaryOperator<CopyCheckpointRequest> resumed) {
      this.source = source;
      this.files = files;
      this.resumed = resumed;
    }

    @Override
    public void copyCheckpoint(CopyCheckpointRequest request, StreamObserver<CheckpointPart> out) {
      var parts = new ArrayList<CheckpointPart>();
      source.copyCheckpoint(broken ? resumed.apply(request) : request).forEachRemaining(parts::add);
      List<CheckpointPart> passed = broken ? parts : parts.subList(0, 1 + files);
      passed.stream().skip(1).map(CheckpointPart::getFile).forEach(sent::add);
      passed.forEach(out::onNext);
      if (broken) {
        out.onCompleted();
      } else {
        broken = true;
        out.onError(Status.UNAVAILABLE.asRuntimeException());
      }
    }
  }
}
