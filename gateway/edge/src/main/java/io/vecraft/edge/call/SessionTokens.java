package io.vecraft.edge.call;

import io.vecraft.common.error.VecraftException;
import io.vecraft.journal.client.SessionToken;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Session tokens of this cluster in this incarnation. Safe for concurrent use. */
public final class SessionTokens {
  private final String clusterId;
  private final long incarnation;
  private final List<String> ancestors;

  // Between two writes, all requests bring the same token and all answers get the same one.
  private volatile @Nullable Token decoded;
  private volatile @Nullable Token encoded;

  private record Token(String text, long stamp) {}

  /**
   * Tokens of a cluster.
   *
   * @param ancestors ids of the clusters that it was restored from
   */
  public SessionTokens(String clusterId, long incarnation, List<String> ancestors) {
    this.clusterId = clusterId;
    this.incarnation = incarnation;
    this.ancestors = List.copyOf(ancestors);
  }

  /** The token of a session that has seen everything up to the stamp. */
  public String encode(long stamp) {
    Token last = encoded;
    if (last == null || last.stamp != stamp) {
      last = new Token(SessionToken.of(clusterId, incarnation, stamp).text(), stamp);
      encoded = last;
    }
    return last.text;
  }

  /**
   * The stamp of a token.
   *
   * @throws VecraftException {@code invalid_token}, or {@code incarnation_changed} when it is from
   *     before a restore
   */
  public long decode(String token, String field) {
    Token last = decoded;
    if (last != null && last.text.equals(token)) {
      return last.stamp;
    }
    try {
      long stamp = SessionToken.parse(token, clusterId, incarnation, ancestors).stamp();
      decoded = new Token(token, stamp);
      return stamp;
    } catch (VecraftException e) {
      throw new VecraftException(e.code(), e.reason(), field);
    }
  }
}
