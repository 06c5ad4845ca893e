package io.vecraft.journal.log.raft;

import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;

/**
 * Keeps a follower from committing entries that it has not compared with those of its leader.
 *
 * <p>Raft commits at most up to the last entry that a request proves to be shared. Where a request
 * names no previous entry, Ratis 3.3.0 takes entry 0 as shared and so goes one entry too far. A
 * follower that has the uncommitted first entry of a former leader would commit it on a heartbeat,
 * and refuse the true one for good.
 */
final class CommitBound {
  private static final long NO_ENTRY = -1;

  private CommitBound() {}

  /** The request with a commit index that is safe to follow. */
  static AppendEntriesRequestProto apply(AppendEntriesRequestProto request) {
    if (request.hasPreviousLog()) {
      return request;
    }
    long shared =
        request.getEntriesCount() == 0 ? NO_ENTRY : request.getEntriesList().getLast().getIndex();
    return request.toBuilder().setLeaderCommit(Math.min(request.getLeaderCommit(), shared)).build();
  }
}
