package io.vecraft.journal.log.raft;

import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;

/**
 * Makes a follower copy the files of its leader if it needs the very first entry of the leader's
 * log.
 *
 * <p>Ratis 3.3.0 cannot send that entry, because it does not know the term of the one before it.
 * Its notification still names that entry as available, so the follower would reply that it lacks
 * nothing, for good. A log begins where a term began, which is also where a replica may have
 * stopped.
 */
final class CopyBound {
  private CopyBound() {}

  /**
   * The notification with the first entry that the leader can send.
   *
   * @param committed the follower's commit index, which does not change during a copy
   */
  static InstallSnapshotRequestProto apply(InstallSnapshotRequestProto request, long committed) {
    long first = request.getNotification().getFirstAvailableTermIndex().getIndex();
    if (first == 0 || first != committed + 1) {
      return request;
    }
    InstallSnapshotRequestProto.Builder later = request.toBuilder();
    later.getNotificationBuilder().getFirstAvailableTermIndexBuilder().setIndex(first + 1);
    return later.build();
  }
}
