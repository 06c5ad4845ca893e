package io.vecraft.client;

import com.fasterxml.jackson.databind.JsonNode;
import java.math.BigDecimal;
import java.util.AbstractList;
import java.util.AbstractMap;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.RandomAccess;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Holds what released records have gained. A further component would break the record patterns of
 * their callers, so these parts travel in the map or the list of a released component.
 */
final class LaterParts {
  private LaterParts() {}

  /** What a hit has besides its record, score and distance. */
  record OfHit(
      Map<String, Double> scores,
      Map<String, List<Passage>> highlights,
      Optional<Object> group,
      Optional<BigDecimal> orderValue,
      List<HitPassage> passages) {
    static final OfHit NONE =
        new OfHit(Map.of(), Map.of(), Optional.empty(), Optional.empty(), List.of());
  }

  /** The metadata of a record, with its named vectors, its passages and the parts of its hit. */
  private static final class Metadata extends AbstractMap<String, @Nullable Object> {
    private final Map<String, @Nullable Object> fields;
    private final Map<String, VectorValue> vectors;
    private final List<PassageVector> passages;
    private final OfHit hit;

    Metadata(
        Map<String, @Nullable Object> fields,
        Map<String, VectorValue> vectors,
        List<PassageVector> passages,
        OfHit hit) {
      this.passages = passages;
      this.fields = fields;
      this.vectors = vectors;
      this.hit = hit;
    }

    @Override
    public Set<Map.Entry<String, @Nullable Object>> entrySet() {
      return fields.entrySet();
    }

    @Override
    public @Nullable Object get(@Nullable Object key) {
      return fields.get(key);
    }
  }

  /** The hits of a response, with its facets, total, corrections and the id of its next page. */
  private static final class Hits extends AbstractList<SearchHit> implements RandomAccess {
    private final List<SearchHit> hits;
    private final Map<String, Facet> facets;
    private final Optional<String> nextId;
    private final Optional<Total> total;
    private final Map<String, String> corrections;

    Hits(
        List<SearchHit> hits,
        Map<String, Facet> facets,
        Optional<String> nextId,
        Optional<Total> total,
        Map<String, String> corrections) {
      this.corrections = corrections;
      this.total = total;
      this.nextId = nextId;
      this.hits = hits;
      this.facets = facets;
    }

    @Override
    public SearchHit get(int index) {
      return hits.get(index);
    }

    @Override
    public int size() {
      return hits.size();
    }
  }

  static Map<String, @Nullable Object> with(
      Map<String, @Nullable Object> metadata, Map<String, VectorValue> vectors, OfHit hit) {
    Map<String, @Nullable Object> plain = metadata instanceof Metadata all ? all.fields : metadata;
    return vectors.isEmpty() && hit.equals(OfHit.NONE)
        ? plain
        : new Metadata(plain, vectors, List.of(), hit);
  }

  static StoredRecord with(StoredRecord record, List<PassageVector> passages) {
    if (passages.isEmpty()) {
      return record;
    }
    var metadata =
        new Metadata(
            with(record.metadata(), Map.of(), OfHit.NONE), record.vectors(), passages, OfHit.NONE);
    return new StoredRecord(record.id(), record.version(), metadata, record.vector());
  }

  static List<PassageVector> passages(StoredRecord record) {
    return record.metadata() instanceof Metadata all ? all.passages : List.of();
  }

  static List<SearchHit> with(
      List<SearchHit> hits,
      Map<String, Facet> facets,
      Optional<String> nextId,
      Optional<Total> total,
      Map<String, String> corrections) {
    List<SearchHit> plain = hits instanceof Hits all ? all.hits : hits;
    return facets.isEmpty() && nextId.isEmpty() && total.isEmpty() && corrections.isEmpty()
        ? plain
        : new Hits(plain, facets, nextId, total, corrections);
  }

  static Map<String, VectorValue> vectors(StoredRecord record) {
    return record.metadata() instanceof Metadata all ? all.vectors : Map.of();
  }

  static OfHit of(SearchHit hit) {
    return hit.metadata() instanceof Metadata all ? all.hit : OfHit.NONE;
  }

  static Map<String, Facet> facets(SearchResponse response) {
    return response.hits() instanceof Hits all ? all.facets : Map.of();
  }

  static Map<String, String> corrections(List<SearchHit> hits) {
    return hits instanceof Hits all ? all.corrections : Map.of();
  }

  static Map<String, String> correctionsOf(JsonNode page) {
    Map<String, String> words = new LinkedHashMap<>();
    page.path("corrections")
        .properties()
        .forEach(e -> words.put(e.getKey(), e.getValue().asText()));
    return Collections.unmodifiableMap(words);
  }

  static Optional<Total> total(List<SearchHit> hits) {
    return hits instanceof Hits all ? all.total : Optional.empty();
  }

  static Optional<String> nextId(SearchResponse response) {
    return response.hits() instanceof Hits all ? all.nextId : Optional.empty();
  }

  /** The ranges of a passage, with its heading and the header of its table. */
  private static final class Ranges extends AbstractList<Passage.Range> {
    private final List<Passage.Range> ranges;
    private final String heading;
    private final String header;

    Ranges(List<Passage.Range> ranges, String heading, String header) {
      this.header = header;
      this.ranges = ranges;
      this.heading = heading;
    }

    @Override
    public Passage.Range get(int index) {
      return ranges.get(index);
    }

    @Override
    public int size() {
      return ranges.size();
    }
  }

  static Passage withContext(Passage passage, String heading, String header) {
    return heading.isEmpty() && header.isEmpty()
        ? passage
        : new Passage(
            passage.text(),
            new Ranges(passage.ranges(), heading, header),
            passage.startCodePoint(),
            passage.element());
  }

  static Optional<String> heading(Passage passage) {
    return passage.ranges() instanceof Ranges all && !all.heading.isEmpty()
        ? Optional.of(all.heading)
        : Optional.empty();
  }

  static Optional<String> header(Passage passage) {
    return passage.ranges() instanceof Ranges all && !all.header.isEmpty()
        ? Optional.of(all.header)
        : Optional.empty();
  }
}
