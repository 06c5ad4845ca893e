package io.vecraft.edge.grpc;

import com.google.protobuf.UnknownFieldSet;
import io.vecraft.common.load.CurrentRequest;
import io.vecraft.edge.body.VectorMessages;
import io.vecraft.edge.read.Pages;
import io.vecraft.index.filter.Filter;
import io.vecraft.proto.api.FacetResult;
import io.vecraft.proto.api.FieldValue;
import io.vecraft.proto.api.HitPassage;
import io.vecraft.proto.api.Passage;
import io.vecraft.proto.api.ScoredVector;
import io.vecraft.proto.api.Total;
import io.vecraft.proto.query.QueryHit;
import io.vecraft.proto.query.QueryPage;
import io.vecraft.proto.storage.FacetCounts;
import io.vecraft.proto.storage.FilterValue;
import io.vecraft.proto.storage.FoundPassage;
import io.vecraft.proto.storage.StoredRecord;
import io.vecraft.storage.read.Include;
import io.vecraft.storage.read.RecordView;
import io.vecraft.storage.read.WireFilters;
import io.vecraft.storage.rpc.WireReads;
import java.math.BigDecimal;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/** The page of a query tree as messages of the API. */
final class PageMessages {
  private PageMessages() {}

  static List<ScoredVector> hits(
      QueryPage page, Include include, Pages.Shape shape, boolean metadataAsJson) {
    var hits = new ArrayList<ScoredVector>(page.getHitsCount());
    for (QueryHit hit : page.getHitsList()) {
      hits.add(hit(hit, record(hit.getRecord(), include, metadataAsJson), shape));
    }
    return hits;
  }

  private static ScoredVector.Builder record(
      StoredRecord stored, Include include, boolean metadataAsJson) {
    RecordView record = WireReads.fromWire(stored);
    // A struct as bytes may be twice as long as its JSON.
    CurrentRequest.reserveForAnswer(
        record.heapBytes() + (metadataAsJson ? 0 : record.metadata().length));
    ScoredVector.Builder scored =
        ScoredVector.newBuilder().setId(record.id()).setVersion(record.version());
    if (include.metadata() && metadataAsJson) {
      scored.setMetadataJsonBytes(Convert.json(record.metadata()));
    } else if (include.metadata()) {
      // The client reads these bytes as the field; a getter in this process would not.
      scored.setUnknownFields(
          UnknownFieldSet.newBuilder()
              .mergeLengthDelimitedField(
                  ScoredVector.METADATA_FIELD_NUMBER, StructBytes.of(record.metadata()))
              .build());
    }
    if (include.vector()) {
      for (float value : record.vector()) {
        scored.addVector(value);
      }
      scored.putAllVectors(VectorMessages.of(record.vectors()));
    }
    return scored;
  }

  private static ScoredVector hit(QueryHit hit, ScoredVector.Builder scored, Pages.Shape shape) {
    scored.setScore(hit.hasScore() ? hit.getScore() : Float.NaN);
    scored.setDistance(shape == Pages.Shape.QUERY ? Float.NaN : Pages.distance(hit));
    if (shape != Pages.Shape.PLAIN_SEARCH) {
      hit.getScoresList().forEach(score -> scored.putScores(score.getSource(), score.getScore()));
    }
    hit.getHighlightsList().forEach(passage -> scored.addHighlights(passage(passage)));
    hit.getRecord().getPassagesList().forEach(passage -> scored.addPassages(passage(passage)));
    if (hit.hasGroup()) {
      scored.setGroup(value(hit.getGroup()));
    }
    if (hit.hasOrderValue()) {
      scored.setOrderValue(value(hit.getOrderValue()));
    }
    return scored.build();
  }

  private static Passage.Builder passage(io.vecraft.proto.query.Passage found) {
    Passage.Builder passage =
        Passage.newBuilder()
            .setField(found.getField())
            .setText(found.getText())
            .setStart(found.getStart());
    for (int i = 0; i < found.getRangesCount(); i += 2) {
      passage.addRangesBuilder().setStart(found.getRanges(i)).setEnd(found.getRanges(i + 1));
    }
    return found.hasElement() ? passage.setElement(found.getElement()) : passage;
  }

  private static HitPassage.Builder passage(FoundPassage found) {
    var passage =
        HitPassage.newBuilder()
            .setHeading(found.getHeading())
            .setHeader(found.getHeader())
            .setText(found.getText())
            .setStart(found.getStart())
            .setEnd(found.getEnd())
            .setLine(found.getLine());
    for (int i = 0; i < found.getRangesCount(); i += 2) {
      passage.addRangesBuilder().setStart(found.getRanges(i)).setEnd(found.getRanges(i + 1));
    }
    if (found.getPage() > 0) {
      passage.setPage(found.getPage());
    }
    return found.hasScore() ? passage.setScore(found.getScore()) : passage;
  }

  static Map<String, FacetResult> facets(QueryPage page) {
    var facets = new LinkedHashMap<String, FacetResult>();
    for (io.vecraft.proto.query.FacetResult found : page.getFacetsList()) {
      FacetCounts counts = found.getCounts();
      FacetResult.Builder facet =
          FacetResult.newBuilder()
              .setScope(found.getScope().name().toLowerCase(Locale.ROOT))
              .setExact(counts.getExact());
      for (int i = 0; i < counts.getValuesCount(); i++) {
        facet.addValuesBuilder().setValue(value(counts.getValues(i))).setCount(counts.getCounts(i));
      }
      facets.put(found.getField(), facet.build());
    }
    return facets;
  }

  static Optional<Total> total(QueryPage page) {
    String scope = page.getTotal().getScope().name().toLowerCase(Locale.ROOT);
    return page.hasTotal()
        ? Optional.of(
            Total.newBuilder().setCount(page.getTotal().getCount()).setScope(scope).build())
        : Optional.empty();
  }

  private static FieldValue.Builder value(FilterValue wire) {
    FieldValue.Builder value = FieldValue.newBuilder();
    return switch (WireFilters.fromWire(wire)) {
      case Filter.Value.Text(String text) -> value.setText(text);
      case Filter.Value.Time(String text, Instant _) -> value.setText(text);
      case Filter.Value.Moment(Instant instant) -> value.setText(instant.toString());
      case Filter.Value.Bool(boolean bool) -> value.setBool(bool);
      case Filter.Value.Num(BigDecimal number) -> {
        try {
          yield value.setInteger(number.longValueExact());
        } catch (ArithmeticException e) {
          yield value.setNumber(number.doubleValue());
        }
      }
    };
  }
}
