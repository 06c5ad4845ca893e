package io.vecraft.program.cli.archive;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.journal.archive.ArchivedErasures;
import io.vecraft.journal.archive.ClusterArchive;
import io.vecraft.journal.archive.ErasurePass;
import io.vecraft.journal.catalog.Erasures;
import io.vecraft.program.cli.output.ExitCodes;
import io.vecraft.program.cli.output.Output;
import io.vecraft.program.rest.RestClient;
import io.vecraft.proto.journal.ErasureFinding;
import io.vecraft.proto.journal.PendingErasure;
import java.util.HashSet;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import picocli.CommandLine;

/** Verifies an erasure in an archive or in a copy of it, without a server. */
public final class ErasedArchive {

  private static final int OBJECTS_PER_NOTE = 500;

  private ErasedArchive() {}

  /** Prints what holds contents of the erasure, and returns the exit code. */
  public static int verify(
      SnapshotCommand.ArchiveSource source, String id, CommandLine command, boolean json) {
    ClusterArchive archive = source.at("latest").database();
    ArchivedErasures erasures = ArchivedErasures.of(archive);
    PendingErasure erasure =
        erasures
            .find(id)
            .orElseThrow(() ->
                new VecraftException(
                    ErrorCode.NOT_FOUND,
                    "%s does not know erasure %s: the id is wrong, or this copy is older and may have all its contents%s"
                        .formatted(
                            source.from,
                            id,
                            erasures.damage().map(why -> "; also, " + why).orElse(""))));
    var read = new AtomicLong();
    Runnable progress =
        () -> {
          if (read.incrementAndGet() % OBJECTS_PER_NOTE == 0) {
            new Output(command.getErr()).line("%d objects so far ...", read.get());
          }
        };
    List<String> found =
        new ErasurePass(archive, Erasures.of(List.of(erasure)), new HashSet<>(), progress)
            .inspect(!erasures.isFinished(id)).stream().map(ErasureFinding::getDetail).toList();
    var out = new Output(command.getOut());
    if (json) {
      ObjectNode answer = RestClient.object().put("id", id).put("clean", found.isEmpty());
      found.forEach(answer.putArray("findings")::add);
      out.json(answer);
    } else if (found.isEmpty()) {
      out.line(
          "No object of database %s in %s has contents of erasure %s.",
          archive.clusterId(), source.from, id);
    } else {
      out.line("%s is not clean of erasure %s. The first findings:", source.from, id);
      found.forEach(detail -> out.line("  %s", detail));
    }
    return found.isEmpty() ? ExitCodes.OK : ExitCodes.FAILURE;
  }
}
