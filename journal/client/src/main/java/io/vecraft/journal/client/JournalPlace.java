package io.vecraft.journal.client;

import io.grpc.StatusRuntimeException;
import io.vecraft.common.Deadline;
import io.vecraft.common.Waits;
import io.vecraft.common.rpc.HostAndPort;
import io.vecraft.common.rpc.InternalChannels;
import io.vecraft.journal.api.FeatureLevels;
import io.vecraft.journal.api.JournalApi;
import io.vecraft.journal.catalog.CatalogSource;
import io.vecraft.journal.catalog.ErasurePlace;
import io.vecraft.journal.catalog.Erasures;
import io.vecraft.journal.catalog.Findings;
import io.vecraft.journal.catalog.JournalLayout;
import io.vecraft.journal.clock.StampClock;
import io.vecraft.proto.journal.Cleaning;
import io.vecraft.proto.journal.ErasureFinding;
import io.vecraft.proto.journal.GetOffsetRequest;
import io.vecraft.proto.journal.JournalCleaningRequest;
import io.vecraft.proto.journal.JournalCleaningResponse;
import io.vecraft.proto.journal.JournalCleaningServiceGrpc;
import io.vecraft.proto.journal.JournalMember;
import io.vecraft.proto.journal.Operation;
import io.vecraft.proto.journal.SealSegment;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Gatherers;

/** The files of all journal nodes, as a place of erasures. Safe for concurrent use. */
public final class JournalPlace implements ErasurePlace {

  private static final Duration CALL = Duration.ofSeconds(15);
  private static final int CALLS_MAX = 16;

  private final JournalApi journal;
  private final StampClock clock;
  private final CatalogSource catalogs;
  private final Supplier<List<Node>> nodes;

  /**
   * A journal node.
   *
   * @param name empty for a single server
   * @param isMember false if it has been replaced, so that it counts only while it answers
   */
  public record Node(
      String name,
      boolean isMember,
      Function<JournalCleaningRequest, JournalCleaningResponse> call) {}

  public JournalPlace(
      JournalApi journal, StampClock clock, CatalogSource catalogs, Supplier<List<Node>> nodes) {
    this.journal = journal;
    this.clock = clock;
    this.catalogs = catalogs;
    this.nodes = nodes;
  }

  /** The nodes of a cluster. */
  public static List<Node> nodes(JournalLayout layout, InternalChannels channels) {
    var members = new HashSet<String>();
    layout.shared().getMembersList().forEach(one -> members.add(one.getAddress()));
    layout
        .own()
        .values()
        .forEach(group -> group.getMembersList().forEach(one -> members.add(one.getAddress())));
    var nodes = new TreeMap<String, Node>();
    for (JournalMember member : layout.all()) {
      var stub =
          JournalCleaningServiceGrpc.newBlockingStub(
              channels.to(HostAndPort.of(member.getAddress())));
      nodes.putIfAbsent(
          member.getAddress(),
          new Node(
              member.getName(),
              members.contains(member.getAddress()),
              request -> stub.withDeadlineAfter(CALL).inspect(request)));
    }
    return List.copyOf(nodes.values());
  }

  /** The request to inspect some erasures, which is stricter while any of them is pending. */
  static Cleaning inspection(Erasures erasures, CatalogSource catalogs) {
    Erasures pending = catalogs.refresh().erasures();
    boolean isPending =
        erasures.all().stream().anyMatch(one -> pending.find(one.getErase().getId()).isPresent());
    return cleaning(erasures, isPending ? Cleaning.Mode.INSPECT : Cleaning.Mode.VERIFY);
  }

  static Cleaning cleaning(Erasures erasures, Cleaning.Mode mode) {
    return Cleaning.newBuilder().addAllErasures(erasures.all()).setMode(mode).build();
  }

  @Override
  public String name() {
    return JOURNAL;
  }

  @Override
  public List<ErasureFinding> inspect(Erasures erasures) {
    var findings = new Findings(JOURNAL, erasures.all());
    askAll(request(inspection(erasures, catalogs)))
        .forEach(answer ->
            answer
                .getFindingsList()
                .forEach(one -> findings.add(List.of(one.getErasure()), one.toBuilder())));
    return findings.list();
  }

  @Override
  public void clean(Erasures erasures) {
    var seal = new TreeSet<Integer>();
    var purge = new HashMap<Integer, Boolean>();
    for (JournalCleaningResponse answer :
        askAll(request(cleaning(erasures, Cleaning.Mode.REMOVE)))) {
      seal.addAll(answer.getSealList());
      answer
          .getPurgeMap()
          .forEach((partition, open) -> purge.merge(partition, open, Boolean::logicalOr));
    }
    if (!purge.isEmpty()) {
      askAll(JournalCleaningRequest.newBuilder().putAllPurge(purge).build());
    }
    var appends = new SingleAppends(journal, "system:erasure", CALL);
    try {
      for (int partition : seal) {
        // SYSTEM has had that level since the first erasure.
        appends.raise(partition, FeatureLevels.DOCUMENTS);
        appends.append(
            partition,
            Operation.newBuilder().setSealSegment(SealSegment.getDefaultInstance()).build(),
            0);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private JournalCleaningRequest request(Cleaning cleaning) {
    Deadline deadline = Deadline.afterMillis(CALL.toMillis());
    var request =
        JournalCleaningRequest.newBuilder()
            .setCleaning(cleaning)
            .setNow(Waits.await(clock.ask(), deadline, "the clock"));
    for (int partition : catalogs.current().partitions().all()) {
      var end = journal.getOffset(GetOffsetRequest.newBuilder().setPartition(partition).build());
      request.putLastOffsets(
          partition, Waits.await(end, deadline, "partition " + partition).getOffset());
    }
    return request.build();
  }

  private List<JournalCleaningResponse> askAll(JournalCleaningRequest request) {
    return nodes.get().stream()
        .gather(Gatherers.mapConcurrent(CALLS_MAX, node -> ask(node, request)))
        .toList();
  }

  private static JournalCleaningResponse ask(Node node, JournalCleaningRequest request) {
    var answer = JournalCleaningResponse.newBuilder();
    try {
      answer.mergeFrom(node.call().apply(request));
    } catch (StatusRuntimeException e) {
      if (node.isMember()) {
        answer.addAllFindings(
            new Findings(JOURNAL, request.getCleaning().getErasuresList())
                .blocked(
                    "it does not answer (%s); start or replace it"
                        .formatted(e.getStatus().getCode()))
                .list());
      }
    }
    if (!node.name().isEmpty()) {
      answer
          .getFindingsBuilderList()
          .forEach(
              one -> one.setDetail("journal node %s: %s".formatted(node.name(), one.getDetail())));
    }
    return answer.build();
  }
}
