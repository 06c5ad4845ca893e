package io.vecraft.edge.response;

import static io.vecraft.edge.response.Formats.COUNT;
import static io.vecraft.edge.response.Formats.ID;
import static io.vecraft.edge.response.Formats.METADATA;
import static io.vecraft.edge.response.Formats.POSITIVE;
import static io.vecraft.edge.response.Formats.PRINCIPAL_NAMES;
import static io.vecraft.edge.response.Formats.SOME_TEXT;
import static io.vecraft.edge.response.Formats.STAMP;
import static io.vecraft.edge.response.Formats.TEXT;
import static io.vecraft.edge.response.Formats.TEXTS;
import static io.vecraft.edge.response.Formats.list;

import io.vecraft.coordinator.read.HistoryAnswer;
import io.vecraft.coordinator.read.TenantsAnswer;
import io.vecraft.edge.body.Schemas;
import io.vecraft.edge.json.JsonOut;
import io.vecraft.edge.read.Analyses;
import io.vecraft.index.text.Token;
import io.vecraft.proto.journal.NamedVector;
import io.vecraft.proto.journal.PassageVector;
import io.vecraft.proto.journal.TenantQuota;
import io.vecraft.proto.storage.TenantCounts;
import io.vecraft.proto.storage.TenantSizes;
import io.vecraft.storage.read.Include;
import io.vecraft.storage.read.RecordView;
import io.vecraft.storage.read.VersionView;
import io.vecraft.storage.rpc.WireBytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The responses to reads of records, other than searches and queries. */
public final class ReadResponses {
  /** Records as a request asks for them; {@code missing} is of a get, the cursor of a scroll. */
  public record Page(
      List<RecordView> records, Include include, List<String> missing, Optional<String> cursor) {
    private List<Shown> shown() {
      var all = new ArrayList<Shown>(records.size());
      for (RecordView record : records) {
        all.add(new Shown(record, include));
      }
      return all;
    }
  }

  /** A record as a request asks for it. */
  public record Shown(RecordView record, Include include) {}

  /** A number of records, with the times of deletes if the request asks for them. */
  public record Counted(long count, Optional<List<Long>> deleteTimes) {}

  /** A page of the versions of a record, with the names of their principals. */
  public record History(String id, HistoryAnswer page, Map<String, String> names) {}

  private static final int ANSWER_BYTES = 512;
  private static final int RECORD_BYTES = 96;
  private static final int FLOAT_CHARS = 12;

  private static final Format<float[]> VECTOR = Format.of(Schemas.ref("Vector"), JsonOut::floats);
  private static final Format<float[]> VECTOR_OR_NONE =
      VECTOR
          .describedAs(Schemas.of("type", "array"))
          .with("items", Schemas.of("type", "number", "format", "float"))
          .about("Empty if the record has none");
  private static final Format<List<NamedVector>> NAMED_VECTORS =
      Format.of(Schemas.ref("NamedVectors"), VectorJson::byName);

  private static final ResponseTable<PassageVector> PASSAGE =
      new ResponseTable<PassageVector>("StoredPassage")
          .about("A part of the text; offsets count code points, and the end is exclusive")
          .field("start", COUNT, PassageVector::getStart)
          .field("end", COUNT, PassageVector::getEnd)
          .field("vector", VECTOR, passage -> WireBytes.floats(passage.getVector()));

  private static final ResponseTable<RecordView> VECTORS =
      new ResponseTable<RecordView>()
          .field("vector", VECTOR, RecordView::vector)
          .when(record -> record.vector().length > 0)
          .ifAny("vectors", NAMED_VECTORS, RecordView::vectors)
          .ifAny("passages", list(PASSAGE), RecordView::passages)
          .ifAny(
              "embed_later",
              Formats.BOOL.about("It waits for the vectors of its text"),
              RecordView::isPending);

  private static final ResponseTable<Shown> RECORD =
      new ResponseTable<Shown>("StoredRecord")
          .field("id", ID, s -> s.record.id())
          .include(VECTORS, Shown::record)
          .when(s -> s.include.vector())
          .field("metadata", METADATA, s -> s.record.metadata())
          .when(s -> s.include.metadata())
          .field("version", STAMP, s -> s.record.version());

  private static final Format<List<Shown>> RECORDS = list(Formats.object(RECORD).plainAs(s -> s));

  public static final ResponseTable<Found<Shown>> ONE =
      Found.table("GetOneAnswer", RECORD).buffer(found -> buffer(List.of(found.value().record)));

  /** Released clients may rely on the field {@code vector} in this response. */
  public static final ResponseTable<Found<RecordView>> WHOLE =
      Found.table(
              "RecordAnswer",
              new ResponseTable<RecordView>()
                  .field("vector", VECTOR_OR_NONE, RecordView::vector)
                  .when(record -> record.vector().length == 0)
                  .include(RECORD, record -> new Shown(record, Include.ALL))
                  .always("vector", "metadata"))
          .buffer(found -> buffer(List.of(found.value())));

  public static final ResponseTable<Found<Page>> BY_IDS =
      Found.table(
              "GetAnswer",
              new ResponseTable<Page>()
                  .field("vectors", RECORDS, Page::shown)
                  .inMessage("records")
                  .field("missing", list(ID), Page::missing))
          .buffer(found -> buffer(found.value().records));

  public static final ResponseTable<Found<Page>> SCROLLED =
      Found.table(
              "ScrollAnswer",
              new ResponseTable<Page>()
                  .field("vectors", RECORDS, Page::shown)
                  .inMessage("records")
                  .optional("cursor", SOME_TEXT.about("Absent on the last page"), Page::cursor))
          .buffer(found -> buffer(found.value().records));

  public static final ResponseTable<Found<Counted>> COUNTED =
      Found.table(
          "CountAnswer",
          new ResponseTable<Counted>()
              .field("count", COUNT, Counted::count)
              .optional(
                  "delete_times",
                  Formats.<Long>list(STAMP)
                      .about(
                          "If asked for: the latest delete in each 500th of the time-travel window,"
                              + " the latest first"),
                  Counted::deleteTimes));

  private static final ResponseTable<VersionView> VERSION =
      new ResponseTable<VersionView>("Version")
          .field("kind", TEXT, VersionView::kind)
          .moment("version", VersionView::version)
          .field("request_id", TEXT, VersionView::requestId)
          .field("principal", TEXT, VersionView::principal)
          .field(
              "metadata",
              METADATA.about("Absent for a delete; empty with the warning contents_hidden"),
              VersionView::metadata)
          .when(version -> version.metadata().length > 0);

  public static final ResponseTable<Found<History>> HISTORY =
      Found.table(
          "HistoryAnswer",
          new ResponseTable<History>()
              .field("id", ID, History::id)
              .field("versions", list(VERSION), h -> h.page.versions())
              .optional("cursor", SOME_TEXT, h -> h.page.cursor())
              .ifAny("principal_names", PRINCIPAL_NAMES, History::names));

  private static final ResponseTable<TenantQuota> QUOTA =
      new ResponseTable<TenantQuota>()
          .ifAny("records", POSITIVE, TenantQuota::getRecords)
          .ifAny("bytes", POSITIVE, TenantQuota::getBytes)
          .ifAny("requests_per_second", POSITIVE, TenantQuota::getRequestsPerSecond);

  private static final ResponseTable<TenantSizes> TENANT_SIZES =
      new ResponseTable<TenantSizes>()
          .field(
              "retained_bytes",
              COUNT.about("Of what only its old versions have; absent if the call names a tenant"),
              TenantSizes::getRetainedBytes)
          .field(
              "used_bytes",
              COUNT.about("Its estimated part of a replica's memory"),
              TenantSizes::getUsedBytes)
          .field(
              "disk_bytes",
              COUNT.about("Its estimated part of a replica's checkpoint"),
              TenantSizes::getDiskBytes);

  private static final ResponseTable<TenantCounts.Entry> TENANT =
      new ResponseTable<TenantCounts.Entry>()
          .field("name", TEXT.as("TenantName"), TenantCounts.Entry::getTenant)
          .field("records", POSITIVE, TenantCounts.Entry::getRecords)
          .ifAny(
              "bytes",
              POSITIVE.about("Of the ids, metadata and vectors of its records"),
              TenantCounts.Entry::getBytes)
          .includeIfAny(
              TENANT_SIZES, tenant -> Optional.of(tenant.getSizes()).filter(_ -> tenant.hasSizes()))
          .optional(
              "quota",
              Formats.object(QUOTA),
              tenant -> Optional.of(tenant.getQuota()).filter(_ -> tenant.hasQuota()));

  public static final ResponseTable<Found<TenantsAnswer>> TENANTS =
      Found.table(
          "TenantList",
          new ResponseTable<TenantsAnswer>()
              .field("tenants", list(TENANT), TenantsAnswer::tenants)
              .optional("cursor", TEXT.about("Absent on the last page"), TenantsAnswer::cursor));

  private static final ResponseTable<Token> TOKEN =
      new ResponseTable<Token>()
          .field("term", TEXT, Token::term)
          .field("position", COUNT, Token::position)
          .field("start", COUNT, Token::start)
          .field("end", COUNT, Token::end);

  public static final ResponseTable<Analyses.Terms> TERMS =
      new ResponseTable<Analyses.Terms>("AnalyzeAnswer")
          .field("language", TEXT, Analyses.Terms::language)
          .field(
              "tokens",
              list(TOKEN)
                  .about(
                      "What the index would hold. Offsets count code points; the end is exclusive"),
              Analyses.Terms::tokens)
          .field(
              "query_terms",
              TEXTS.about("What a query with this text would rank by"),
              Analyses.Terms::queryTerms);

  private ReadResponses() {}

  /** A buffer of about the size that the records need; one that grows copies them several times. */
  private static JsonOut buffer(List<RecordView> records) {
    long size = ANSWER_BYTES;
    for (RecordView record : records) {
      size +=
          RECORD_BYTES
              + record.metadata().length
              + (long) FLOAT_CHARS * record.vector().length * (1 + record.passages().size());
    }
    return JsonOut.ofAnswer(size);
  }
}
