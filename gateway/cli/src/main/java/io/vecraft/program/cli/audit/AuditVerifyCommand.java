package io.vecraft.program.cli.audit;

import io.vecraft.edge.audit.AuditVerifier;
import io.vecraft.program.cli.connection.ClientCommand;
import io.vecraft.program.cli.output.ExitCodes;
import io.vecraft.program.cli.output.Output;
import io.vecraft.program.cli.output.Progress;
import io.vecraft.program.failure.UsageException;
import io.vecraft.program.rest.RestClient;
import java.io.BufferedInputStream;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.zip.GZIPInputStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Checks the audit log of a server, or a copy of it. */
@Command(
    name = "verify",
    sortOptions = false,
    description =
        "Check that no event is missing or changed, in a server's log or in an export. Ends with 1"
            + " if one is.")
final class AuditVerifyCommand extends ClientCommand {
  @Parameters(
      arity = "0..1",
      paramLabel = "FILE",
      description = "An export, also gzipped; - is standard input. Default: the server's log.")
  Optional<Path> file = Optional.empty();

  @Option(
      names = "--heads",
      paramLabel = "FILE",
      description = "What a gateway has written to --audit-heads; may be repeated.")
  List<Path> heads = List.of();

  @Option(
      names = "--from",
      paramLabel = "TIME",
      description = "Of a server's log: not before " + EventOptions.TIME + ".")
  Optional<String> from = Optional.empty();

  @Option(names = "--to", paramLabel = "TIME", description = "Of a server's log: not after it.")
  Optional<String> to = Optional.empty();

  @Override
  protected int run(RestClient api, Output out) throws IOException {
    if (file.isPresent() && (from.isPresent() || to.isPresent())) {
      throw new UsageException("a file is verified as a whole: leave out --from and --to");
    }
    var verifier = new AuditVerifier();
    for (Path path : heads) {
      try (BufferedReader lines = open(path)) {
        if (lines.lines().filter(verifier::expect).count() == 0) {
          throw new UsageException("--heads " + path + " has no head of an audit log");
        }
      }
    }
    if (file.isPresent()) {
      try (BufferedReader lines = open(file.get());
          Progress progress = Progress.onStandardError("lines", OptionalLong.empty())) {
        for (String line = lines.readLine(); line != null; line = lines.readLine()) {
          verifier.add(line);
          progress.add(1);
        }
      }
    } else {
      String path = EventOptions.query(AuditCommand.ROUTE, Map.of("from", from, "to", to));
      ExportedLines.read(api, path, verifier::add);
    }
    AuditVerifier.Report report = verifier.finish();
    print(report, out);
    return report.problems().isEmpty() ? ExitCodes.OK : ExitCodes.FAILURE;
  }

  /** Some shells write UTF-16 when output is redirected. */
  private static BufferedReader open(Path path) throws IOException {
    boolean isInput = path.toString().equals("-");
    if (!isInput && (!Files.isReadable(path) || Files.isDirectory(path))) {
      throw new UsageException(path + " is not a file that can be read");
    }
    InputStream in = new BufferedInputStream(isInput ? System.in : Files.newInputStream(path));
    in.mark(2);
    int magic = in.read() | in.read() << Byte.SIZE;
    in.reset();
    return new BufferedReader(
        new InputStreamReader(
            magic == GZIPInputStream.GZIP_MAGIC ? new GZIPInputStream(in) : in,
            magic == 0xfeff ? StandardCharsets.UTF_16 : StandardCharsets.UTF_8));
  }

  private void print(AuditVerifier.Report report, Output out) {
    if (connection.json) {
      out.json(RestClient.JSON.valueToTree(report));
      return;
    }
    report.problems().forEach(problem -> out.line("problem: " + problem));
    report.notes().forEach(note -> out.line("note: " + note));
    out.line(
        "%s: %,d events of %,d gateway starts, compared with %,d heads.",
        report.problems().isEmpty() ? "Verified" : "NOT verified",
        report.events(),
        report.gateways(),
        report.heads());
  }
}
