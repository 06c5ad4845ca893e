package io.vecraft.program.cli.serve;

import com.google.common.collect.Iterables;
import io.vecraft.edge.audit.AuditLevel;
import io.vecraft.edge.audit.AuditSettings;
import io.vecraft.program.failure.UsageException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Option;

/** What a process with a public port writes to the audit log. */
final class AuditOptions {
  @Option(
      names = "--audit",
      paramLabel = "LEVEL",
      completionCandidates = AuditLevels.class,
      description =
          "Record at least this of all collections: access, reads or results. Releases without an"
              + " audit log cannot use the data afterwards. Default: access, from the first use of"
              + " users, roles, tenants or the audit log on.")
  Optional<String> level = Optional.empty();

  @Option(
      names = "--audit-mode",
      paramLabel = "MODE",
      description =
          "buffered: reads do not wait for their events; strict: a read is answered once its event"
              + " is durable, and fails otherwise. Default: buffered.")
  Optional<String> mode = Optional.empty();

  @Option(
      names = "--audit-query",
      description = "Also record the request of an audited read, with filter, text and vector.")
  boolean queries;

  @Option(
      names = "--audit-heads",
      paramLabel = "FILE",
      description =
          "Append the head of the audit log to this file every hour, for `vecraft audit verify`;"
              + " - is standard output.")
  Optional<Path> heads = Optional.empty();

  AuditSettings settings() {
    level.ifPresent(text -> require("--audit", text, new AuditLevels()));
    mode.ifPresent(text -> require("--audit-mode", text, List.of("buffered", "strict")));
    return new AuditSettings(
        level.map(AuditLevel::of),
        mode.equals(Optional.of("strict"))
            ? AuditSettings.Mode.STRICT
            : AuditSettings.Mode.BUFFERED,
        queries,
        heads);
  }

  private static void require(String option, String text, Iterable<String> choices) {
    if (!Iterables.contains(choices, text)) {
      throw new UsageException(
          "%s is one of %s, not \"%s\"".formatted(option, String.join(", ", choices), text));
    }
  }
}
