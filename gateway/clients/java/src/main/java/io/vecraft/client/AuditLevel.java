package io.vecraft.client;

/** What the audit log records of a collection; each level includes those before it. */
public enum AuditLevel {
  /** Refusals and tails, but no reads. */
  ACCESS,
  /** Each read, with the number of its results. */
  READS,
  /** The ids and versions that each read has returned. */
  RESULTS
}
