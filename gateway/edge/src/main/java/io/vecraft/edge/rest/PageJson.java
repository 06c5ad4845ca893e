package io.vecraft.edge.rest;

import com.fasterxml.jackson.core.io.SerializedString;
import io.vecraft.edge.json.JsonOut;
import io.vecraft.edge.read.Pages;
import io.vecraft.index.filter.Filter;
import io.vecraft.proto.journal.NamedVector;
import io.vecraft.proto.query.FacetResult;
import io.vecraft.proto.query.Passage;
import io.vecraft.proto.query.QueryHit;
import io.vecraft.proto.query.QueryPage;
import io.vecraft.proto.query.SourceScore;
import io.vecraft.proto.storage.FacetCounts;
import io.vecraft.proto.storage.FilterValue;
import io.vecraft.proto.storage.FoundPassage;
import io.vecraft.proto.storage.StoredRecord;
import io.vecraft.storage.read.Include;
import io.vecraft.storage.read.WireFilters;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;

/** The page of a query tree as JSON. */
final class PageJson {
  private static final int ANSWER_BYTES = 768;
  private static final int HIT_BYTES = 128;
  private static final int FLOAT_CHARS = 14;

  /** A number with more digits than these keeps its exponent. */
  private static final int PLAIN_DIGITS = 40;

  // The names that every hit has are encoded once.
  private static final SerializedString ID = new SerializedString("id");
  private static final SerializedString SCORE = new SerializedString("score");
  private static final SerializedString DISTANCE = new SerializedString("distance");
  private static final SerializedString VERSION = new SerializedString("version");
  private static final SerializedString METADATA = new SerializedString("metadata");

  private PageJson() {}

  /** A buffer of about the size that the pages need: one that grows holds them three times. */
  static JsonOut buffer(List<QueryPage> pages) {
    long size = ANSWER_BYTES;
    for (QueryPage page : pages) {
      for (QueryHit hit : page.getHitsList()) {
        StoredRecord record = hit.getRecord();
        size += HIT_BYTES + record.getId().length() + record.getMetadata().size();
        size += (long) FLOAT_CHARS * record.getVector().size() / Float.BYTES;
      }
    }
    return JsonOut.ofAnswer(size);
  }

  /** The fields {@code results}, {@code facets}, {@code total} and {@code next_id}. */
  static void page(JsonOut out, QueryPage page, Include include, Pages.Shape shape) {
    out.array("results");
    for (QueryHit hit : page.getHitsList()) {
      StoredRecord record = hit.getRecord();
      out.object().name(ID).text(record.getId());
      if (hit.hasScore()) {
        out.name(SCORE).number(hit.getScore());
      }
      if (shape != Pages.Shape.QUERY) {
        distance(out.name(DISTANCE), hit);
      }
      if (shape != Pages.Shape.PLAIN_SEARCH) {
        scores(out.name("scores"), hit);
      }
      out.name(VERSION).stamp(record.getVersion());
      if (hit.hasGroup()) {
        value(out.name("group"), hit.getGroup());
      }
      if (hit.hasOrderValue()) {
        value(out.name("order_value"), hit.getOrderValue());
      }
      if (include.metadata()) {
        out.name(METADATA).raw(record.getMetadata());
      }
      if (hit.getHighlightsCount() > 0) {
        highlights(out.name("highlights"), hit);
      }
      if (record.getPassagesCount() > 0) {
        passages(out.name("passages"), record);
      }
      if (include.vector()) {
        if (!record.getVector().isEmpty()) {
          out.name("vector").floats(record.getVector());
        }
        Writers.vectors(out, record.getVectorsList());
      }
      out.endObject();
    }
    out.endArray();
    facets(out, page);
    total(out, page);
    corrections(out, page);
    if (page.hasNextId()) {
      out.text("next_id", page.getNextId());
    }
  }

  /** The page as an object with a list for each field of its hits, as a batch has it. */
  static void columns(JsonOut out, QueryPage page, Include include, Pages.Shape shape) {
    List<QueryHit> hits = page.getHitsList();
    out.object();
    column(out, "ids", hits, hit -> out.text(hit.getRecord().getId()));
    column(out, "scores", hits, hit -> out.number(hit.getScore()));
    column(out, "distances", hits, hit -> distance(out, hit));
    if (shape != Pages.Shape.PLAIN_SEARCH) {
      column(out, "source_scores", hits, hit -> scores(out, hit));
    }
    column(
        out,
        "versions",
        hits,
        hit -> out.text(Long.toUnsignedString(hit.getRecord().getVersion())));
    if (hits.stream().anyMatch(QueryHit::hasGroup)) {
      column(out, "groups", hits, hit -> value(out, hit.getGroup()));
    }
    if (hits.stream().anyMatch(QueryHit::hasOrderValue)) {
      column(out, "order_values", hits, hit -> value(out, hit.getOrderValue()));
    }
    if (include.metadata()) {
      column(out, "metadata", hits, hit -> out.raw(hit.getRecord().getMetadata()));
    }
    if (hits.stream().anyMatch(hit -> hit.getHighlightsCount() > 0)) {
      column(out, "highlights", hits, hit -> highlights(out, hit));
    }
    if (hits.stream().anyMatch(hit -> hit.getRecord().getPassagesCount() > 0)) {
      column(out, "passages", hits, hit -> passages(out, hit.getRecord()));
    }
    if (include.vector()) {
      column(out, "vectors", hits, hit -> vector(out, hit.getRecord()));
      namedVectors(out, hits.stream().map(hit -> hit.getRecord().getVectorsList()).toList());
    }
    facets(out, page);
    total(out, page);
    corrections(out, page);
    out.endObject();
  }

  /** The column of a batch with the named vectors of each hit, if any hit has some. */
  private static void namedVectors(JsonOut out, List<List<NamedVector>> ofHits) {
    if (ofHits.stream().allMatch(List::isEmpty)) {
      return;
    }
    out.array("named_vectors");
    ofHits.forEach(vectors -> Writers.vectorsByName(out, vectors));
    out.endArray();
  }

  private static void vector(JsonOut out, StoredRecord record) {
    if (record.getVector().isEmpty()) {
      out.nothing();
    } else {
      out.floats(record.getVector());
    }
  }

  private static void column(
      JsonOut out, String name, List<QueryHit> hits, Consumer<QueryHit> cell) {
    out.array(name);
    hits.forEach(cell);
    out.endArray();
  }

  private static void distance(JsonOut out, QueryHit hit) {
    float distance = Pages.distance(hit);
    if (Float.isNaN(distance)) {
      out.nothing();
    } else {
      out.number(distance);
    }
  }

  private static void scores(JsonOut out, QueryHit hit) {
    out.object();
    for (SourceScore score : hit.getScoresList()) {
      out.number(score.getSource(), score.getScore());
    }
    out.endObject();
  }

  /** The passages of one field follow each other. */
  private static void highlights(JsonOut out, QueryHit hit) {
    out.object();
    List<Passage> passages = hit.getHighlightsList();
    for (int i = 0; i < passages.size(); ) {
      String field = passages.get(i).getField();
      out.array(field);
      for (; i < passages.size() && passages.get(i).getField().equals(field); i++) {
        passage(out, passages.get(i));
      }
      out.endArray();
    }
    out.endObject();
  }

  private static void passage(JsonOut out, Passage passage) {
    ranges(out.object().text("text", passage.getText()), passage.getRangesList());
    out.number("start", passage.getStart());
    if (passage.hasElement()) {
      out.number("element", passage.getElement());
    }
    out.endObject();
  }

  private static void ranges(JsonOut out, List<Integer> offsets) {
    out.array("ranges");
    for (int i = 0; i < offsets.size(); i += 2) {
      out.array()
          .number(offsets.get(i).longValue())
          .number(offsets.get(i + 1).longValue())
          .endArray();
    }
    out.endArray();
  }

  private static void passages(JsonOut out, StoredRecord record) {
    out.array();
    for (FoundPassage passage : record.getPassagesList()) {
      out.object().text("text", passage.getText()).number("start", passage.getStart());
      out.number("end", passage.getEnd()).number("line", passage.getLine());
      if (!passage.getHeading().isEmpty()) {
        out.text("heading", passage.getHeading());
      }
      if (!passage.getHeader().isEmpty()) {
        out.text("header", passage.getHeader());
      }
      if (passage.getPage() > 0) {
        out.number("page", passage.getPage());
      }
      ranges(out, passage.getRangesList());
      if (passage.hasScore()) {
        out.number("score", passage.getScore());
      }
      out.endObject();
    }
    out.endArray();
  }

  private static void facets(JsonOut out, QueryPage page) {
    if (page.getFacetsCount() == 0) {
      return;
    }
    out.object("facets");
    for (FacetResult facet : page.getFacetsList()) {
      FacetCounts counts = facet.getCounts();
      out.object(facet.getField()).array("values");
      for (int i = 0; i < counts.getValuesCount(); i++) {
        value(out.object().name("value"), counts.getValues(i));
        out.number("count", counts.getCounts(i)).endObject();
      }
      out.endArray().text("scope", facet.getScope().name().toLowerCase(Locale.ROOT));
      out.bool("exact", counts.getExact()).endObject();
    }
    out.endObject();
  }

  private static void corrections(JsonOut out, QueryPage page) {
    if (page.getCorrectionsCount() > 0) {
      out.object("corrections");
      page.getCorrectionsMap().forEach(out::text);
      out.endObject();
    }
  }

  private static void total(JsonOut out, QueryPage page) {
    if (page.hasTotal()) {
      out.object("total").number("count", page.getTotal().getCount());
      out.text("scope", page.getTotal().getScope().name().toLowerCase(Locale.ROOT)).endObject();
    }
  }

  private static void value(JsonOut out, FilterValue value) {
    if (value.getValueCase() == FilterValue.ValueCase.VALUE_NOT_SET) {
      out.nothing();
      return;
    }
    switch (WireFilters.fromWire(value)) {
      case Filter.Value.Text(String text) -> out.text(text);
      case Filter.Value.Time(String text, Instant _) -> out.text(text);
      case Filter.Value.Moment(Instant instant) -> out.text(instant.toString());
      case Filter.Value.Bool(boolean bool) -> out.bool(bool);
      case Filter.Value.Num(BigDecimal number) -> {
        boolean plain = Math.abs(number.scale()) <= PLAIN_DIGITS;
        String digits = plain ? number.toPlainString() : number.toString();
        out.raw(digits.getBytes(StandardCharsets.US_ASCII));
      }
    }
  }
}
