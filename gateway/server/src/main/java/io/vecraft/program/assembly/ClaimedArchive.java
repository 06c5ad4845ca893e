package io.vecraft.program.assembly;

import com.google.common.base.Suppliers;
import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.edge.metrics.Metrics;
import io.vecraft.journal.api.JournalApi;
import io.vecraft.journal.archive.ArchiveGuard;
import io.vecraft.journal.archive.Claims;
import io.vecraft.journal.archive.ClusterArchive;
import io.vecraft.journal.archive.Divergence;
import io.vecraft.journal.archive.Fork;
import io.vecraft.journal.archive.store.StoreException;
import io.vecraft.program.assembly.ArchiveClaim.Verdict;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The archive of a running journal, which refuses every call while it is missing or belongs to
 * another data directory. {@link ArchiveClaim} decides that before each upload. Safe for concurrent
 * use.
 */
public final class ClaimedArchive implements ArchiveGuard, Supplier<ClusterArchive> {
  private static final Logger LOG = LoggerFactory.getLogger(ClaimedArchive.class);

  private final ArchiveSettings settings;
  private final JournalApi journal;
  private final DataDirectory directory;
  private final Supplier<ArchiveClaim> claim;

  /** Empty until the store has responded. */
  private volatile Optional<Verdict> verdict = Optional.empty();

  private volatile Optional<Fork> fork = Optional.empty();

  // Guarded by this.
  private Optional<List<String>> judged = Optional.empty();
  private Optional<String> divergedAfter = Optional.empty();
  private boolean replaced;

  /**
   * One that has not asked the store yet.
   *
   * @param host as which a node of a cluster is known; empty for a single node
   */
  public ClaimedArchive(
      ArchiveSettings settings, DataDirectory directory, JournalApi journal, String host) {
    this.settings = settings;
    this.journal = journal;
    this.directory = directory;
    this.claim = Suppliers.memoize(() -> new ArchiveClaim(settings, directory, host));
  }

  /** Opens the archive; an empty place becomes one, unless the journal was archived there. */
  @Override
  public ClusterArchive get() {
    if (verdict.isEmpty()) {
      judge();
    }
    requirePermitted();
    return claim.get().guarded(this::requirePermitted);
  }

  @Override
  public synchronized boolean check() {
    judge();
    adoptKey();
    boolean was = replaced;
    replaced = false;
    return was;
  }

  @Override
  public synchronized void adoptKey() {
    requirePermitted();
    claim.get().adoptFirstKey();
  }

  private synchronized void judge() {
    Claims claims = claim.get().list();
    boolean exists = claim.get().exists();
    if (exists && judged.equals(Optional.of(claims.names()))) {
      return;
    }
    Verdict next = claim.get().judge(claims, verdict.isEmpty(), this::divergence);
    Claims now = claim.get().list();
    fork = now.fork();
    // Records that differ keep differing: only an operator's claim is a reason to try again.
    if (next instanceof Verdict.Permitted && divergedAfter.equals(Optional.of(now.lastManual()))) {
      next = new Verdict.Foreign(divergedProblem());
    }
    set(next);
    judged = next instanceof Verdict.Missing ? Optional.empty() : Optional.of(claims.names());
  }

  private void set(Verdict next) {
    if (verdict.equals(Optional.of(next))) {
      return;
    }
    replaced |= verdict.isPresent();
    verdict = Optional.of(next);
    switch (next) {
      case Verdict.Missing(String problem) -> LOG.error("{}", problem);
      case Verdict.Foreign(String problem) -> LOG.error("{}", problem);
      case Verdict.Permitted _ -> {}
    }
  }

  private void requirePermitted() {
    switch (verdict.orElseThrow()) {
      case Verdict.Missing(String problem) ->
          throw new StoreException(StoreException.Kind.UNAVAILABLE, problem);
      case Verdict.Foreign(String problem) ->
          throw new VecraftException(ErrorCode.CONFLICT, problem);
      case Verdict.Permitted _ -> {}
    }
  }

  private Divergence divergence() {
    return Divergence.find(journal, claim.get().cluster());
  }

  @Override
  public synchronized void forked() {
    Divergence divergence = divergence();
    // A journal node that has just lost the lead is behind the archive, too.
    if (!directory.isSingleNode() && !divergence.contradicts()) {
      return;
    }
    Claims claims = claim.get().list();
    claim.get().recordFork(claims, divergence);
    fork = claim.get().list().fork();
    divergedAfter = Optional.of(claims.lastManual());
    set(new Verdict.Foreign(divergedProblem()));
    requirePermitted();
  }

  private String divergedProblem() {
    return "%s. Nothing is archived. %s"
        .formatted(
            fork.map(Fork::describe).orElse(Fork.PREFIX + "it has other records than this journal"),
            directory.isSingleNode()
                ? "To archive this directory as a database of its own, "
                    + claim.get().newIdentityAdvice()
                : "Archive this cluster to another place");
  }

  @Override
  public Optional<String> problem() {
    return fork.map(Fork::advise);
  }

  @Override
  public String place() {
    return settings.name();
  }

  /** Registers the metrics. */
  public void register(Metrics metrics) {
    metrics.gauge(
        "vecraft_archive_missing",
        "1 if the archive has vanished from its place, so that nothing is archived",
        () -> is(Verdict.Missing.class) ? 1 : 0);
    metrics.gauge(
        "vecraft_archive_forked",
        "1 if the archive belongs to another data directory, or two have written to it",
        () -> is(Verdict.Foreign.class) || fork.isPresent() ? 1 : 0);
  }

  private boolean is(Class<? extends Verdict> kind) {
    return verdict.filter(kind::isInstance).isPresent();
  }
}
