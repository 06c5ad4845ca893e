package io.vecraft.journal.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.vecraft.proto.journal.Delete;
import io.vecraft.proto.journal.NeededShards;
import io.vecraft.proto.journal.Operation;
import io.vecraft.proto.journal.PullResponse;
import io.vecraft.proto.journal.Record;
import io.vecraft.proto.journal.SealShard;
import io.vecraft.proto.journal.ShardKey;
import java.util.List;
import org.junit.jupiter.api.Test;

class OmittedWritesTest {
  private static final NeededShards NEEDED =
      NeededShards.newBuilder()
          .addShards(ShardKey.newBuilder().setCollectionId(1).setShard(1))
          .setCollectionsFrom(3)
          .build();
  private static final Record POSITION =
      Record.newBuilder().setOffset(7).setStamp(70).setClosed(71).build();

  private static Operation write(long collection, int shard) {
    return Operation.newBuilder()
        .setCollectionId(collection)
        .setShard(shard)
        .setDelete(Delete.newBuilder().setId("a"))
        .build();
  }

  private static Record pulled(Operation... operations) {
    var response =
        PullResponse.newBuilder()
            .addRecords(
                POSITION.toBuilder().setRequestId("r").addAllOperations(List.of(operations)));
    return OmittedWrites.omit(response.build(), NEEDED).getRecords(0);
  }

  @Test
  void aRecordOfOtherShardsKeepsOnlyItsPosition() {
    assertThat(pulled(write(1, 0), write(2, 1))).isEqualTo(POSITION);
  }

  @Test
  void neededWritesKeepTheirPositionsInTheRecord() {
    Record record = pulled(write(1, 0), write(1, 1), write(2, 0), write(3, 0));
    assertThat(record.getRequestId()).isEqualTo("r");
    assertThat(record.getOperationsList())
        .map(OmittedWrites::isPlaceholder)
        .containsExactly(true, false, true, false);
    assertThat(record.getOperations(1)).isEqualTo(write(1, 1));
  }

  @Test
  void operationsThatWriteNoRecordStay() {
    Operation seal = write(1, 0).toBuilder().setSealShard(SealShard.getDefaultInstance()).build();
    assertThat(pulled(seal).getOperationsList()).containsExactly(seal);
  }
}
