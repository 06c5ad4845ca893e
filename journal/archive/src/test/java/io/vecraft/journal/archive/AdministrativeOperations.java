package io.vecraft.journal.archive;

import io.vecraft.proto.journal.AliasAction;
import io.vecraft.proto.journal.ApiKey;
import io.vecraft.proto.journal.BeginAudit;
import io.vecraft.proto.journal.BeginControl;
import io.vecraft.proto.journal.BeginSplit;
import io.vecraft.proto.journal.ChangeAliases;
import io.vecraft.proto.journal.Credential;
import io.vecraft.proto.journal.DeleteIdentity;
import io.vecraft.proto.journal.DeleteRole;
import io.vecraft.proto.journal.DropCollection;
import io.vecraft.proto.journal.Erase;
import io.vecraft.proto.journal.ExpectAccess;
import io.vecraft.proto.journal.FenceCollection;
import io.vecraft.proto.journal.FinishErasure;
import io.vecraft.proto.journal.FinishSplit;
import io.vecraft.proto.journal.Identity;
import io.vecraft.proto.journal.JournalGroup;
import io.vecraft.proto.journal.JournalMember;
import io.vecraft.proto.journal.OpenDataPartitions;
import io.vecraft.proto.journal.OpenShard;
import io.vecraft.proto.journal.Operation;
import io.vecraft.proto.journal.PartitionGroup;
import io.vecraft.proto.journal.PlaceReplicas;
import io.vecraft.proto.journal.PutCredential;
import io.vecraft.proto.journal.PutIdentity;
import io.vecraft.proto.journal.PutKey;
import io.vecraft.proto.journal.PutRole;
import io.vecraft.proto.journal.RaiseFeatureLevel;
import io.vecraft.proto.journal.RehomeShard;
import io.vecraft.proto.journal.RememberRequests;
import io.vecraft.proto.journal.ReplicaPlacement;
import io.vecraft.proto.journal.ReplicaStage;
import io.vecraft.proto.journal.ReportErasure;
import io.vecraft.proto.journal.RevokeCredential;
import io.vecraft.proto.journal.RevokeKey;
import io.vecraft.proto.journal.Role;
import io.vecraft.proto.journal.SealSegment;
import io.vecraft.proto.journal.SealShard;
import io.vecraft.proto.journal.SetJournalGroup;
import io.vecraft.proto.journal.SetNodeLeaving;
import io.vecraft.proto.journal.SetPartitionGroup;
import io.vecraft.proto.journal.SettleShard;
import io.vecraft.proto.journal.WantDataPartitions;
import io.vecraft.proto.journal.WantPartitionIn;
import io.vecraft.proto.journal.WantShardIn;
import java.util.List;

/**
 * Adds to a random journal the kinds of operation that write no record. They are valid only in a
 * certain order, and once, so they are not drawn at random.
 */
final class AdministrativeOperations {
  private static final long CONTROL = 1;

  private AdministrativeOperations() {}

  static void append(RandomJournal journal) {
    journal.system(operation().setBeginControl(BeginControl.newBuilder().setEpoch(CONTROL)));
    journal.system(
        operation().setPutKey(PutKey.newBuilder().setKey(ApiKey.newBuilder().setId("k"))));
    journal.system(operation().setRevokeKey(RevokeKey.newBuilder().setKeyId("k")));
    journal.create();
    journal.system(
        operation()
            .setChangeAliases(
                ChangeAliases.newBuilder()
                    .addActions(
                        AliasAction.newBuilder()
                            .setAlias("live")
                            .setCollection(journal.newest()))));
    changeAccess(journal);
    journal.system(operation().setBeginAudit(BeginAudit.getDefaultInstance()));
    journal.audit();
    changeNodes(journal);
    moveShard(journal, journal.create());
  }

  private static void changeAccess(RandomJournal journal) {
    journal.system(operation().setExpectAccess(ExpectAccess.getDefaultInstance()));
    journal.system(
        operation().setPutRole(PutRole.newBuilder().setRole(Role.newBuilder().setName("r"))));
    journal.system(operation().setDeleteRole(DeleteRole.newBuilder().setName("r")));
    journal.system(
        operation()
            .setPutIdentity(
                PutIdentity.newBuilder().setIdentity(Identity.newBuilder().setName("i"))));
    journal.system(operation().setDeleteIdentity(DeleteIdentity.newBuilder().setName("i")));
    journal.system(
        operation()
            .setPutCredential(
                PutCredential.newBuilder().setCredential(Credential.newBuilder().setId("c"))));
    journal.system(operation().setRevokeCredential(RevokeCredential.newBuilder().setId("c")));
  }

  private static void changeNodes(RandomJournal journal) {
    int count = RandomJournal.PARTITIONS.dataPartitions();
    int partition = RandomJournal.PARTITIONS.data().getFirst();
    JournalMember member = JournalMember.newBuilder().setName("j").build();
    journal.system(
        operation().setSetNodeLeaving(SetNodeLeaving.newBuilder().setNode("s").setLeaving(true)));
    journal.system(
        operation()
            .setSetJournalGroup(
                SetJournalGroup.newBuilder()
                    .setControlEpoch(CONTROL)
                    .setGroup(
                        JournalGroup.newBuilder()
                            .setEpoch(2)
                            .addMembers(member)
                            .addBefore(member))));
    journal.system(
        operation().setWantDataPartitions(WantDataPartitions.newBuilder().setCount(count)));
    journal.system(
        operation()
            .setOpenDataPartitions(
                OpenDataPartitions.newBuilder().setControlEpoch(CONTROL).setCount(count)));
    journal.system(
        operation().setWantPartitionIn(WantPartitionIn.newBuilder().setPartition(partition)));
    journal.system(
        operation()
            .setSetPartitionGroup(
                SetPartitionGroup.newBuilder()
                    .setControlEpoch(CONTROL)
                    .setGroup(PartitionGroup.newBuilder().setPartition(partition).setEpoch(1))));
    journal.append(
        partition,
        List.of(
            operation().setRaiseFeatureLevel(RaiseFeatureLevel.newBuilder().setLevel(1)).build()));
  }

  /** The collection stays empty and is dropped, because {@link Replay} does not move records. */
  private static void moveShard(RandomJournal journal, long collection) {
    int from = journal.shard(collection, 0).getPartition();
    int to = from == 3 ? 4 : 3;
    Operation.Builder shard = operation().setCollectionId(collection);
    journal.system(
        operation()
            .setPlaceReplicas(
                PlaceReplicas.newBuilder()
                    .setCollectionId(collection)
                    .setControlEpoch(CONTROL)
                    .addReplicas(
                        ReplicaPlacement.newBuilder()
                            .setNode("s")
                            .setStage(ReplicaStage.SERVING))));
    journal.system(
        operation()
            .setWantShardIn(WantShardIn.newBuilder().setCollectionId(collection).setPartition(to)));
    journal.append(from, List.of(shard.setSealShard(SealShard.newBuilder().setEpoch(1)).build()));
    journal.system(
        operation()
            .setRehomeShard(
                RehomeShard.newBuilder()
                    .setCollectionId(collection)
                    .setControlEpoch(CONTROL)
                    .setEpoch(2)
                    .setSealStamp(journal.stamps().getLast())));
    journal.append(to, List.of(shard.setRememberRequests(RememberRequests.newBuilder()).build()));
    journal.append(
        to,
        List.of(
            shard.setOpenShard(OpenShard.newBuilder().setEpoch(2).setHandedOver(true)).build()));
    journal.system(
        operation()
            .setSettleShard(
                SettleShard.newBuilder()
                    .setCollectionId(collection)
                    .setControlEpoch(CONTROL)
                    .setEpoch(2)));
    journal.system(
        operation()
            .setBeginSplit(
                BeginSplit.newBuilder()
                    .setCollectionId(collection)
                    .setControlEpoch(CONTROL)
                    .setFirstChild(journal.shards(collection))
                    .addCuts(1)));
    journal.system(
        operation()
            .setFinishSplit(
                FinishSplit.newBuilder().setCollectionId(collection).setControlEpoch(CONTROL)));
    journal.append(to, List.of(shard.setFenceCollection(FenceCollection.newBuilder()).build()));
    journal.system(
        operation().setDropCollection(DropCollection.newBuilder().setCollectionId(collection)));
    journal.system(
        operation()
            .setErase(
                Erase.newBuilder().setId("e").setCollectionId(collection).addIds("unwritten")));
    journal.system(operation().setReportErasure(ReportErasure.newBuilder().setId("e")));
    journal.append(to, List.of(operation().setSealSegment(SealSegment.newBuilder()).build()));
    journal.system(operation().setFinishErasure(FinishErasure.newBuilder().setId("e")));
  }

  private static Operation.Builder operation() {
    return Operation.newBuilder();
  }
}
