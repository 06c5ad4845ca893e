package io.vecraft.coordinator.read.rpc;

import io.vecraft.common.Deadline;
import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.coordinator.AliasGuard;
import io.vecraft.coordinator.Allowance;
import io.vecraft.coordinator.Share;
import io.vecraft.coordinator.read.ChecksumRequestSpec;
import io.vecraft.coordinator.read.ConsistencyLevel;
import io.vecraft.coordinator.read.CountRequestSpec;
import io.vecraft.coordinator.read.GetRequestSpec;
import io.vecraft.coordinator.read.HistoryRequestSpec;
import io.vecraft.coordinator.read.QuerySpec;
import io.vecraft.coordinator.read.Read;
import io.vecraft.coordinator.read.ReadOptions;
import io.vecraft.coordinator.read.ScrollRequestSpec;
import io.vecraft.coordinator.read.TenantsSpec;
import io.vecraft.index.filter.Filter;
import io.vecraft.journal.api.Tenants;
import io.vecraft.proto.query.CollectionChecksums;
import io.vecraft.proto.query.CollectionCount;
import io.vecraft.proto.query.CollectionGet;
import io.vecraft.proto.query.CollectionQuery;
import io.vecraft.proto.query.CollectionScroll;
import io.vecraft.proto.query.CollectionTenants;
import io.vecraft.proto.query.DescribeRequest;
import io.vecraft.proto.query.Granted;
import io.vecraft.proto.query.Level;
import io.vecraft.proto.query.ListRequest;
import io.vecraft.proto.query.Options;
import io.vecraft.proto.query.QueryForm;
import io.vecraft.proto.query.QueryTree;
import io.vecraft.proto.query.ReadRequest;
import io.vecraft.proto.query.RecordHistory;
import io.vecraft.proto.storage.FilterNode;
import io.vecraft.storage.read.Include;
import io.vecraft.storage.read.OlderProcess;
import io.vecraft.storage.read.WireFilters;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** Requests of reads as messages. The deadline is the call's, not a field. */
final class WireQueries {
  static final String PROCESS = "a query processor";

  private WireQueries() {}

  static ReadRequest toWire(Read<?> read) {
    var wire = ReadRequest.newBuilder();
    return (switch (read) {
          case QuerySpec query -> wire.setQuery(toWire(query));
          case GetRequestSpec get -> wire.setGet(toWire(get));
          case ScrollRequestSpec scroll -> wire.setScroll(toWire(scroll));
          case CountRequestSpec count -> wire.setCount(toWire(count));
          case HistoryRequestSpec history -> wire.setHistory(toWire(history));
          case TenantsSpec tenants -> wire.setTenants(toWire(tenants));
          case ChecksumRequestSpec sums ->
              wire.setChecksums(
                  CollectionChecksums.newBuilder()
                      .setCollection(sums.collection())
                      .setOptions(toWire(sums.options())));
          case Read.Describe one ->
              wire.setDescribe(DescribeRequest.newBuilder().setCollection(one.collection()));
          case Read.DescribeAll _ -> wire.setList(ListRequest.getDefaultInstance());
        })
        .build();
  }

  static Read<?> fromWire(ReadRequest request, Deadline deadline) {
    OlderProcess.refuseAnythingUnknown(PROCESS, request);
    return switch (request.getKindCase()) {
      case QUERY -> fromWire(request.getQuery(), deadline);
      case GET -> fromWire(request.getGet(), deadline);
      case SCROLL -> fromWire(request.getScroll(), deadline);
      case COUNT -> fromWire(request.getCount(), deadline);
      case HISTORY -> fromWire(request.getHistory(), deadline);
      case TENANTS -> fromWire(request.getTenants(), deadline);
      case CHECKSUMS ->
          new ChecksumRequestSpec(
              request.getChecksums().getCollection(),
              fromWire(request.getChecksums().getOptions(), deadline));
      case DESCRIBE -> new Read.Describe(request.getDescribe().getCollection(), deadline);
      case LIST -> new Read.DescribeAll(deadline);
      case KIND_NOT_SET -> throw invalid("a read has no kind", "kind");
    };
  }

  static Level toWire(ConsistencyLevel level) {
    return switch (level) {
      case EVENTUAL -> Level.EVENTUAL;
      case BOUNDED -> Level.BOUNDED;
      case READ_YOUR_WRITES -> Level.READ_YOUR_WRITES;
      case STRONG -> Level.STRONG;
    };
  }

  static ConsistencyLevel fromWire(Level level) {
    return switch (level) {
      case EVENTUAL -> ConsistencyLevel.EVENTUAL;
      case BOUNDED -> ConsistencyLevel.BOUNDED;
      case READ_YOUR_WRITES -> ConsistencyLevel.READ_YOUR_WRITES;
      case STRONG -> ConsistencyLevel.STRONG;
      case LEVEL_UNSPECIFIED, UNRECOGNIZED -> throw invalid("an unknown level", "level");
    };
  }

  static Options toWire(ReadOptions options) {
    var wire =
        Options.newBuilder()
            .setLevel(toWire(options.level()))
            .setMaxStalenessMs(options.maxStalenessMs())
            .setMinRequiredStamp(options.minRequiredStamp())
            .setSessionStamp(options.sessionStamp())
            .setAllowPartial(options.allowPartial())
            .setStandby(options.standby());
    options.asOf().ifPresent(wire::setAsOf);
    options.aliases().granted().ifPresent(allowances -> wire.setGranted(toWire(allowances)));
    wire.putAllEmbeddings(options.aliases().embeddings());
    options.tenant().ifPresent(wire::setTenant);
    return wire.build();
  }

  static ReadOptions fromWire(Options options, Deadline deadline) {

    if (options.getMaxStalenessMs() < 0
        || options.getMinRequiredStamp() < 0
        || options.getSessionStamp() < 0
        || options.getAsOf() < 0) {
      throw invalid("an option is negative", "options");
    }
    return new ReadOptions(
        fromWire(options.getLevel()),
        options.getMaxStalenessMs(),
        options.getMinRequiredStamp(),
        options.getSessionStamp(),
        options.hasAsOf() ? OptionalLong.of(options.getAsOf()) : OptionalLong.empty(),
        options.getAllowPartial(),
        deadline,
        new AliasGuard(
            options.hasGranted() ? Optional.of(fromWire(options.getGranted())) : Optional.empty(),
            options.getEmbeddingsMap()),
        options.hasTenant()
            ? Optional.of(Tenants.check(options.getTenant(), "tenant"))
            : Optional.empty(),
        options.getStandby());
  }

  private static Granted toWire(List<Allowance> allowances) {
    var wire = Granted.newBuilder();
    for (Allowance allowance : allowances) {
      Granted.Allowance.Builder one =
          wire.addAllowancesBuilder()
              .setCollections(allowance.collections())
              .setTenant(allowance.tenant());
      allowance.filter().map(WireFilters::toWire).ifPresent(one::setFilter);
    }
    return wire.build();
  }

  private static List<Allowance> fromWire(Granted granted) {

    var allowances = new ArrayList<Allowance>(granted.getAllowancesCount());
    for (Granted.Allowance one : granted.getAllowancesList()) {

      if (one.getCollections().isEmpty()) {
        throw invalid("an allowance names no collection", "options");
      }
      allowances.add(
          new Allowance(
              one.getCollections(), one.getTenant(), filter(one.hasFilter(), one.getFilter())));
    }
    return allowances;
  }

  private static CollectionQuery toWire(QuerySpec request) {
    var wire =
        CollectionQuery.newBuilder()
            .setCollection(request.collection())
            .setOptions(toWire(request.options()))
            .setForm(request.form());
    List<QueryTree> trees = request.trees();
    if (request.form() == QueryForm.PLAIN_BATCH
        && !trees.isEmpty()
        && trees.stream()
            .allMatch(t -> t.hasFilter() && t.getFilter().equals(trees.getFirst().getFilter()))) {
      trees.forEach(tree -> wire.addTrees(tree.toBuilder().clearFilter()));
      return wire.setFilter(trees.getFirst().getFilter()).build();
    }
    return wire.addAllTrees(trees).build();
  }

  private static QuerySpec fromWire(CollectionQuery request, Deadline deadline) {
    List<QueryTree> trees = request.getTreesList();
    if (request.hasFilter()) {
      trees =
          trees.stream()
              .map(tree -> tree.toBuilder().setFilter(request.getFilter()).build())
              .toList();
    }
    return new QuerySpec(
        request.getCollection(),
        trees,
        fromWire(request.getOptions(), deadline),
        request.getForm());
  }

  private static CollectionGet toWire(GetRequestSpec request) {
    return CollectionGet.newBuilder()
        .setCollection(request.collection())
        .addAllIds(request.ids())
        .setInclude(request.include().message())
        .setOptions(toWire(request.options()))
        .build();
  }

  private static GetRequestSpec fromWire(CollectionGet request, Deadline deadline) {
    return new GetRequestSpec(
        request.getCollection(),
        request.getIdsList(),
        Include.of(request.getInclude()),
        fromWire(request.getOptions(), deadline));
  }

  private static CollectionScroll toWire(ScrollRequestSpec request) {
    var wire =
        CollectionScroll.newBuilder()
            .setCollection(request.collection())
            .setLimit(request.limit())
            .setInclude(request.include().message())
            .setCaller(request.share().caller())
            .setCustomer(request.share().customer())
            .setOptions(toWire(request.options()));
    request.filter().ifPresent(filter -> wire.setFilter(WireFilters.toWire(filter)));
    request.cursor().ifPresent(wire::setCursor);
    return wire.build();
  }

  private static ScrollRequestSpec fromWire(CollectionScroll request, Deadline deadline) {
    return new ScrollRequestSpec(
        request.getCollection(),
        filter(request.hasFilter(), request.getFilter()),
        positive(request.getLimit(), "limit"),
        request.hasCursor() ? Optional.of(request.getCursor()) : Optional.empty(),
        Include.of(request.getInclude()),
        fromWire(request.getOptions(), deadline),
        new Share(request.getCaller(), request.getCustomer()));
  }

  private static CollectionCount toWire(CountRequestSpec request) {
    var wire =
        CollectionCount.newBuilder()
            .setDeleteTimes(request.deleteTimes())
            .setCollection(request.collection())
            .setOptions(toWire(request.options()));
    request.filter().ifPresent(filter -> wire.setFilter(WireFilters.toWire(filter)));
    return wire.build();
  }

  private static CountRequestSpec fromWire(CollectionCount request, Deadline deadline) {
    return new CountRequestSpec(
        request.getCollection(),
        filter(request.hasFilter(), request.getFilter()),
        fromWire(request.getOptions(), deadline),
        request.getDeleteTimes());
  }

  private static RecordHistory toWire(HistoryRequestSpec request) {
    var wire =
        RecordHistory.newBuilder()
            .setCollection(request.collection())
            .setId(request.id())
            .setLimit(request.limit())
            .setOptions(toWire(request.options()));
    request.cursor().ifPresent(wire::setCursor);
    return wire.build();
  }

  private static HistoryRequestSpec fromWire(RecordHistory request, Deadline deadline) {
    return new HistoryRequestSpec(
        request.getCollection(),
        request.getId(),
        positive(request.getLimit(), "limit"),
        request.hasCursor() ? Optional.of(request.getCursor()) : Optional.empty(),
        fromWire(request.getOptions(), deadline));
  }

  private static CollectionTenants toWire(TenantsSpec request) {
    var wire =
        CollectionTenants.newBuilder()
            .setCollection(request.collection())
            .setOptions(toWire(request.options()));
    request.after().ifPresent(wire.getPageBuilder().setLimit(request.limit())::setAfter);
    return wire.build();
  }

  private static TenantsSpec fromWire(CollectionTenants request, Deadline deadline) {
    return new TenantsSpec(
        request.getCollection(),
        positive(request.getPage().getLimit(), "limit"),
        request.getPage().hasAfter() ? Optional.of(request.getPage().getAfter()) : Optional.empty(),
        fromWire(request.getOptions(), deadline));
  }

  private static Optional<Filter> filter(boolean present, FilterNode filter) {
    return present ? Optional.of(WireFilters.fromWire(filter)) : Optional.empty();
  }

  private static int positive(int number, String field) {
    if (number < 1) {
      throw invalid(field + " must be 1 or more", field);
    }
    return number;
  }

  private static VecraftException invalid(String what, String field) {
    return new VecraftException(ErrorCode.INVALID_ARGUMENT, what, field);
  }
}
