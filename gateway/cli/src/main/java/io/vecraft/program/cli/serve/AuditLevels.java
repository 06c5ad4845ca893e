package io.vecraft.program.cli.serve;

import io.vecraft.edge.audit.AuditLevel;
import java.util.Arrays;
import java.util.Iterator;

/** The values of the options that take a level of audit. */
public final class AuditLevels implements Iterable<String> {
  @Override
  public Iterator<String> iterator() {
    return Arrays.stream(AuditLevel.values()).map(AuditLevel::text).iterator();
  }
}
