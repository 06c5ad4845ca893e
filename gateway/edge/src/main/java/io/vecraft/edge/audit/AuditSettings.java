package io.vecraft.edge.audit;

import java.nio.file.Path;
import java.util.Optional;

/**
 * What a gateway records. These are settings of the process, so that no caller can turn them off.
 *
 * @param level of all collections, at least; empty: {@code access}, from the first use of the
 *     feature level of access control on
 * @param queries whether the event of a read holds its request, with filter, text and vector
 * @param heads the file that heads are appended to; {@code -} is standard output
 */
public record AuditSettings(
    Optional<AuditLevel> level, Mode mode, boolean queries, Optional<Path> heads) {
  public static final AuditSettings DEFAULT =
      new AuditSettings(Optional.empty(), Mode.BUFFERED, false, Optional.empty());

  /** Of a server whose journal accepts no writes. */
  public static final AuditSettings READ_ONLY =
      new AuditSettings(Optional.empty(), Mode.READ_ONLY, false, Optional.empty());

  /** Whether anything was set, which asks for the audit log from the start on. */
  public boolean isChosen() {
    return level.isPresent() || mode == Mode.STRICT || queries || heads.isPresent();
  }

  /** What a read has to do with its event. */
  public enum Mode {
    /** It does not wait; a full buffer loses the event. */
    BUFFERED,
    /** It is answered once the event is durable, and fails otherwise. */
    STRICT,
    /** No event is written. */
    READ_ONLY
  }
}
