package io.vecraft.bench.journal;

import com.google.protobuf.ByteString;
import io.vecraft.common.net.FreePorts;
import io.vecraft.journal.catalog.Partitions;
import io.vecraft.journal.log.raft.RaftMember;
import io.vecraft.proto.journal.Append;
import io.vecraft.proto.journal.AppendBatchRequest;
import io.vecraft.proto.journal.OpenShard;
import io.vecraft.proto.journal.Operation;
import io.vecraft.proto.journal.Upsert;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Makes the appends of a measurement: each writes a new record to one shard. */
final class Appends {
  static final int PARTITION = Partitions.FIRST_DATA;

  /** The first append of a partition. */
  static final Append OPEN =
      Append.newBuilder()
          .setRequestId("open")
          .addOperations(
              Operation.newBuilder()
                  .setCollectionId(1)
                  .setOpenShard(OpenShard.newBuilder().setEpoch(1)))
          .build();

  private long made;

  static byte[] vector(int bytes) {
    byte[] vector = new byte[bytes];
    new Random(1).nextBytes(vector);
    return vector;
  }

  static AppendBatchRequest request(List<Append> appends) {
    return AppendBatchRequest.newBuilder().setPartition(PARTITION).addAllAppends(appends).build();
  }

  /** Three members of a Raft group, on free ports. */
  static List<RaftMember> members() {
    return Stream.of("a", "b", "c")
        .map(name -> new RaftMember(name, "127.0.0.1", FreePorts.next()))
        .toList();
  }

  List<Append> next(int count, Supplier<ByteString> vector) {
    var appends = new ArrayList<Append>(count);
    for (int i = 0; i < count; i++) {
      String id = "bench-" + made++;
      var operation = Operation.newBuilder().setCollectionId(1).setShardEpoch(1);
      operation.setUpsert(Upsert.newBuilder().setId(id).setVector(vector.get()));
      var append = Append.newBuilder().setRequestId(id).setPrincipal("bench");
      appends.add(append.addOperations(operation).build());
    }
    return appends;
  }

  long made() {
    return made;
  }
}
