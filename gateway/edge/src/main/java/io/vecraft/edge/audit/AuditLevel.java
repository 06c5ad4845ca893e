package io.vecraft.edge.audit;

import java.util.Locale;

/** How much is recorded; each level includes those before it. */
public enum AuditLevel {
  /** Logins, refusals, changes of access, tails, and reads of the journal and of the audit log. */
  ACCESS,
  /** Each read of records, with the number of its results. */
  READS,
  /** The ids and versions that each read has returned. */
  RESULTS;

  /** The level that a collection's definition names. */
  public static AuditLevel of(String text) {
    return switch (text) {
      case "", "access" -> ACCESS;
      case "reads" -> READS;
      default -> RESULTS;
    };
  }

  /** Its name in the API. */
  public String text() {
    return name().toLowerCase(Locale.ROOT);
  }
}
