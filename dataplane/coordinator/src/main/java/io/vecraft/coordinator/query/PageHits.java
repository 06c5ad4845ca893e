package io.vecraft.coordinator.query;

import com.google.common.collect.Iterables;
import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.coordinator.ServedRecords;
import io.vecraft.index.filter.FieldPath;
import io.vecraft.index.filter.Filter;
import io.vecraft.index.metadata.Projection;
import io.vecraft.journal.api.TextFields;
import io.vecraft.proto.journal.CollectionDefinition;
import io.vecraft.proto.query.QueryHit;
import io.vecraft.proto.query.QueryPage;
import io.vecraft.proto.query.QueryTree;
import io.vecraft.proto.query.SourceScore;
import io.vecraft.proto.storage.FetchTask;
import io.vecraft.proto.storage.FilterValue;
import io.vecraft.proto.storage.StoredRecord;
import io.vecraft.storage.read.AnswerSize;
import io.vecraft.storage.read.VectorKind;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/** Reads the records of one page, and gives the hits what the tree asks for. */
final class PageHits {
  private record Row(Candidate hit, FilterValue group) {}

  private final QueryTree request;
  private final TreeState tree;
  private final Rounds rounds;
  private final List<FieldPath> fields = new ArrayList<>();
  private final Projection projection;
  private final Optional<Highlights> highlights;
  private final Optional<QueryVector> distanceTo;
  private final List<Source> sources;
  private final CollectionDefinition collection;
  private final Optional<HitPassages> passages;
  private final List<Row> rows = new ArrayList<>();
  private final Map<String, Float> distances = new HashMap<>();
  private final Map<String, StoredRecord> records = new HashMap<>();
  private Map<String, Candidate> lateScores = Map.of();
  private boolean readsAhead;
  private boolean onlyLargeCount;

  /** Checks the options of the tree at that place. */
  PageHits(
      QueryTree request,
      List<Source> sources,
      CollectionDefinition collection,
      Place place,
      TreeState tree) {
    this.request = request;
    this.tree = tree;
    this.rounds = tree.rounds();
    this.sources = sources;
    Place list = place.at("fields");
    list.atMost(request.getFieldsCount(), QueryLimits.FIELDS_MAX, "the number of fields");
    if (request.getFieldsCount() > 0 && !request.getInclude().getMetadata()) {
      throw list.invalid("fields chooses parts of the metadata, which this query leaves out");
    }
    for (String name : request.getFieldsList()) {
      Place own = list.at(fields.size());
      fields.add(tree.names(own.field(name), own));
    }
    this.projection = Projection.of(fields);
    this.highlights =
        request.hasHighlight()
            ? Optional.of(
                new Highlights(request.getHighlight(), texts(), collection, place.at("highlight")))
            : Optional.empty();
    for (int i = 0; i < request.getHighlight().getFieldsCount(); i++) {
      tree.names(
          highlights.orElseThrow().paths().get(i).asTextField().getLast(),
          place.at("highlight").at("fields").at(i));
    }
    this.distanceTo =
        request.hasDistanceTo()
            ? Optional.of(QueryVector.of(request.getDistanceTo(), collection, place, tree))
                // A search cannot know that its vector is the one row of a multivector.
                .filter(vector -> vector.kind() != VectorKind.MULTI)
            : Optional.empty();
    if (distanceTo.filter(vector -> vector.kind() != VectorKind.DENSE).isPresent()) {
      throw place.at("using").invalid("only a dense vector has distances");
    }
    this.collection = collection;
    this.passages =
        request.hasPassages()
                || TextFields.showsPassages(
                    collection, request.getInclude().getMetadata() && fields.isEmpty())
            ? HitPassages.of(request, texts(), collection, place.at("passages"), tree)
            : Optional.empty();
  }

  private List<TextSearch> texts() {
    return sources.stream()
        .map(Source::search)
        .filter(TextSearch.class::isInstance)
        .map(TextSearch.class::cast)
        .toList();
  }

  /**
   * Notes that the page is the beginning of the list of a source that is yet to be asked. Its
   * records then come with that list, if that saves a call or reads no record in vain.
   *
   * @param nearest whether the source compares dense vectors, and the call has no other tree
   */
  void beginsSource(boolean nearest) {
    // Programs rely on such pages of any size, as on those of a read by ids.
    onlyLargeCount = nearest && fields.isEmpty() && highlights.isEmpty() && passages.isEmpty();
    readsAhead =
        distanceTo.isEmpty()
            && passages.isEmpty()
            && (rounds.hasOneShard() || (onlyLargeCount && rounds.areRemote()));
    if (readsAhead) {
      tree.afterRanking(() -> rounds.fetchRanked(fetchTask(), records));
    }
  }

  /**
   * Asks for the records of the page.
   *
   * @param groups the hits by their group; all under {@link Groups#NO_VALUE} without groups
   */
  void read(Map<FilterValue, List<Candidate>> groups) {
    read(groups, _ -> {});
  }

  /**
   * Asks for further records of the page.
   *
   * @param then is given all records so far, if the hits get passages
   */
  void read(Map<FilterValue, List<Candidate>> groups, Consumer<Collection<StoredRecord>> then) {
    int before = rows.size();
    groups.forEach((group, hits) -> hits.forEach(hit -> rows.add(new Row(hit, group))));
    if (readsAhead) {
      return;
    }
    var distinct = new LinkedHashSet<String>();
    for (Row row : rows.subList(before, rows.size())) {
      distinct.add(row.hit().id());
    }
    List<String> ids = List.copyOf(distinct);
    if (passages.isPresent()) {
      passages
          .get()
          .addTo(
              fetchTask(),
              groups.values(),
              task ->
                  rounds.fetch(
                      ids,
                      task,
                      found -> {
                        records.putAll(found);
                        then.accept(records.values());
                      }));
    } else {
      rounds.fetch(ids, fetchTask(), records::putAll);
    }
    // Words that are ordered by a field have not been scored yet.
    if (!ids.isEmpty() && !sources.isEmpty() && Float.isNaN(rows.getFirst().hit().score())) {
      Optional<Filter> page = Optional.of(new Filter.Ids(ids));
      sources.getFirst().read(ids.size(), page, scored -> lateScores = scored.byId());
    }
    distanceTo.ifPresent(vector -> measure(vector, ids));
  }

  private FetchTask fetchTask() {
    boolean metadata = request.getInclude().getMetadata();
    var task =
        FetchTask.newBuilder()
            .setMetadata(metadata || highlights.isPresent())
            .setVectors(request.getInclude().getVector())
            .setOnlyLargeCount(onlyLargeCount)
            .setWithoutText(request.hasByPassage());
    if (!metadata || !fields.isEmpty()) {
      for (FieldPath field :
          Iterables.concat(fields, highlights.map(Highlights::fetched).orElse(List.of()))) {
        task.addFieldsBuilder().addAllKeys(field.keys());
      }
    }
    return task.build();
  }

  /** Takes the distances that a source has reported, and asks for the others. */
  private void measure(QueryVector vector, List<String> ids) {
    for (Source source : sources) {
      if (source.search() instanceof VectorSearch search && search.vector().isSameValue(vector)) {
        rows.forEach(row -> takeDistance(row.hit(), source.options().name()));
      }
    }
    List<String> others = new ArrayList<>(ids);
    others.removeAll(distances.keySet());
    vector.score(others, "", false, scored -> scored.forEach(hit -> takeDistance(hit, "")));
  }

  private void takeDistance(Candidate hit, String source) {
    for (SourceScore score : hit.scores()) {
      if (score.getSource().equals(source)) {
        distances.put(hit.id(), score.getDistance());
      }
    }
  }

  /**
   * Adds the hits, once all rounds have run.
   *
   * @param bytesBefore of the earlier pages of the call
   */
  void addTo(QueryPage.Builder page, long bytesBefore) {
    long bytes = bytesBefore;
    for (Row row : rows) {
      QueryHit hit = hit(row);
      if (!onlyLargeCount) {
        bytes += hit.getSerializedSize();
        AnswerSize.check(bytes);
      }
      page.addHits(hit);
    }
  }

  /** Whether the shards alone bound the size of the page, by its large records. */
  boolean onlyLargeCount() {
    return onlyLargeCount;
  }

  private QueryHit hit(Row row) {
    String id = row.hit().id();
    Candidate scored = lateScores.getOrDefault(id, row.hit());
    StoredRecord record = records.get(id);
    if (record == null) {
      throw new VecraftException(
          ErrorCode.UNAVAILABLE,
          "record %s was found by one replica and is missing in another; repeat the query"
              .formatted(id));
    }
    var hit =
        QueryHit.newBuilder()
            .setRecord(
                request.getInclude().getVector() ? ServedRecords.of(record, collection) : record);
    for (SourceScore score : scored.scores()) {
      hit.addScores(score);
    }
    if (!Float.isNaN(scored.score())) {
      hit.setScore(scored.score());
    }
    if (row.group().getValueCase() != FilterValue.ValueCase.VALUE_NOT_SET) {
      hit.setGroup(row.group());
    }
    if (row.hit().orderValue().hasNumber()) {
      hit.setOrderValue(row.hit().orderValue());
    }
    Optional.ofNullable(distances.get(id)).ifPresent(hit::setDistance);
    if (highlights.isPresent()) {
      rounds.deadline().check("highlighting the hits");
      byte[] metadata = record.getMetadata().toByteArray();
      hit.addAllHighlights(highlights.get().of(metadata));
      // The shard has also sent the fields that were needed for the highlights alone.
      hit.getRecordBuilder()
          .setMetadata(
              request.getInclude().getMetadata()
                  ? UnsafeByteOperations.unsafeWrap(projection.apply(metadata))
                  : ByteString.EMPTY);
    }
    return hit.build();
  }
}
