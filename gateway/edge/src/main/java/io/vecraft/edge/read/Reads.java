package io.vecraft.edge.read;

import com.google.common.collect.Maps;
import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.common.error.Warning;
import io.vecraft.coordinator.Allowance;
import io.vecraft.coordinator.read.ChecksumAnswer;
import io.vecraft.coordinator.read.ChecksumRequestSpec;
import io.vecraft.coordinator.read.CollectionDescription;
import io.vecraft.coordinator.read.CountAnswer;
import io.vecraft.coordinator.read.CountRequestSpec;
import io.vecraft.coordinator.read.GetAnswer;
import io.vecraft.coordinator.read.GetRequestSpec;
import io.vecraft.coordinator.read.HistoryAnswer;
import io.vecraft.coordinator.read.HistoryRequestSpec;
import io.vecraft.coordinator.read.Read;
import io.vecraft.coordinator.read.ReadSource;
import io.vecraft.coordinator.read.ScrollAnswer;
import io.vecraft.coordinator.read.ScrollRequestSpec;
import io.vecraft.coordinator.read.TenantsAnswer;
import io.vecraft.coordinator.read.TenantsSpec;
import io.vecraft.edge.auth.Decision;
import io.vecraft.edge.call.Call;
import io.vecraft.edge.call.Checks;
import io.vecraft.edge.call.ReadParams;
import io.vecraft.index.filter.Filter;
import io.vecraft.journal.api.Embedding;
import io.vecraft.journal.api.TenantQuotas;
import io.vecraft.journal.api.Tenants;
import io.vecraft.proto.journal.CollectionDefinition;
import io.vecraft.proto.journal.CollectionState;
import io.vecraft.proto.journal.StandbyProgress;
import io.vecraft.storage.read.Include;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** Reads of records but for searches, for REST and gRPC alike. Calls block. */
public final class Reads {
  /** The code of the warning that a description has in place of its counts. */
  public static final String COUNTS_HIDDEN = "counts_hidden";

  private final ReadPath reads;

  public Reads(ReadPath reads) {
    this.reads = reads;
  }

  /** One record; {@code record_not_found} when it is not there. */
  public GetAnswer one(Call call, String collection, String id, Include include, ReadParams read) {
    GetAnswer answer = get(call, collection, List.of(id), include, read);
    if (answer.records().isEmpty()) {
      throw new VecraftException(
          ErrorCode.RECORD_NOT_FOUND,
          Warning.appended("no record " + id + " in collection " + collection, answer.warnings()),
          "id");
    }
    return answer;
  }

  public GetAnswer get(
      Call call, String collection, List<String> ids, Include include, ReadParams read) {
    call.permit().check(collection);
    return reads.of(call).read(new GetRequestSpec(collection, ids, include, read.options(call)));
  }

  public ScrollAnswer scroll(
      Call call,
      String collection,
      Optional<Filter> filter,
      int limit,
      Optional<String> cursor,
      Include include,
      ReadParams read) {
    call.permit().check(collection);
    return reads
        .of(call)
        .read(
            new ScrollRequestSpec(
                collection, filter, limit, cursor, include, read.options(call), call.share()));
  }

  public CountAnswer count(Call call, String collection, Optional<Filter> filter, ReadParams read) {
    return count(call, collection, filter, false, read);
  }

  /** The same, perhaps with the times at which records were deleted. */
  public CountAnswer count(
      Call call, String collection, Optional<Filter> filter, boolean deleteTimes, ReadParams read) {
    call.permit().check(collection);
    return reads
        .of(call)
        .read(new CountRequestSpec(collection, filter, read.options(call), deleteTimes));
  }

  /** The versions of a record; their contents only if the caller may read every record. */
  public HistoryAnswer history(
      Call call,
      String collection,
      String id,
      int limit,
      Optional<String> cursor,
      ReadParams read) {
    call.permit().check(collection);
    HistoryAnswer answer =
        reads
            .of(call)
            .read(new HistoryRequestSpec(collection, id, limit, cursor, read.options(call)));
    Decision checked = call.permit().decisions().getLast();
    String source =
        answer.consistency().source().map(ReadSource::collection).orElse(checked.collection());
    return call.principal()
            .access()
            .readsAllOf(source, checked.tenant().orElse(Allowance.NO_TENANT))
        ? answer
        : HiddenContents.of(answer, collection);
  }

  /** A page of the tenants that have records. The cursor is the last tenant of the page before. */
  public TenantsAnswer tenants(
      Call call, String collection, int limit, Optional<String> cursor, ReadParams read) {
    call.permit().check(collection);
    if (cursor.isPresent() && !Tenants.isName(cursor.get())) {
      throw Checks.invalid("the cursor is not one of a list of tenants", "cursor");
    }
    return reads.of(call).read(new TenantsSpec(collection, limit, cursor, read.options(call)));
  }

  /** Checksums of all replicas of a collection at one stamp. */
  public ChecksumAnswer checksums(Call call, String collection, ReadParams read) {
    call.permit().check(collection);
    return reads.of(call).read(new ChecksumRequestSpec(collection, read.options(call)));
  }

  public CollectionDescription describe(Call call, String collection) {
    call.permit().check(collection);
    CollectionDescription description =
        reads.of(call).read(new Read.Describe(collection, call.deadline()));
    var unused = call.permit().readScope().guard().check(collection, description.state());
    return shown(call, description);
  }

  /** The collections that the caller may read. */
  public List<CollectionDescription> list(Call call) {
    Predicate<String> visible = call.permit().visible();
    return reads.of(call).read(new Read.DescribeAll(call.deadline())).stream()
        .filter(d -> visible.test(d.state().getDefinition().getName()))
        .map(d -> shown(call, d))
        .toList();
  }

  /** The counts cover all records, so a caller who may read only some does not get them. */
  private CollectionDescription shown(Call call, CollectionDescription description) {
    CollectionDefinition definition = description.state().getDefinition();
    if (definition.getTenancy() && call.permit().seesItsTenantOf(definition)) {
      CountAnswer own =
          reads
              .of(call)
              .read(
                  new CountRequestSpec(
                      definition.getName(), Optional.empty(), new ReadParams().options(call)));
      return new CollectionDescription(
              withOwnQuota(description.state(), call.permit().tenant()),
              own.count(),
              List.of(),
              own.warnings())
          .withPending(ownPending(call, description));
    }
    if (call.permit().seesAllOf(definition)) {
      return description;
    }
    var hidden =
        new Warning(
            COUNTS_HIDDEN,
            "records",
            "the caller may read only a part of collection %s, so its counts are not shown; use count"
                .formatted(definition.getName()));
    return new CollectionDescription(
            withOwnQuota(description.state(), Optional.empty()), 0, List.of(), List.of(hidden))
        .withPending(StandbyProgress.getDefaultInstance());
  }

  /** The other entries would name other tenants. */
  private static CollectionState withOwnQuota(CollectionState state, Optional<String> tenant) {
    CollectionDefinition all = state.getDefinition();
    String entry = tenant.filter(all::containsTenantQuotas).orElse(TenantQuotas.OTHERS);
    return state.toBuilder()
        .setDefinition(
            all.toBuilder()
                .clearTenantQuotas()
                .putAllTenantQuotas(Maps.filterKeys(all.getTenantQuotasMap(), entry::equals)))
        .build();
  }

  private StandbyProgress ownPending(Call call, CollectionDescription all) {
    if (all.pending().getMissing() == 0) {
      return all.pending();
    }
    CollectionDefinition definition = all.state().getDefinition();
    Filter waits =
        new Filter.HasVector(Embedding.pendingName(Embedding.serving(definition).name()));
    return StandbyProgress.newBuilder()
        .setMissing(
            reads
                .of(call)
                .read(
                    new CountRequestSpec(
                        definition.getName(), Optional.of(waits), new ReadParams().options(call)))
                .count())
        .build();
  }
}
