package io.vecraft.edge.response;

import static io.vecraft.edge.response.Formats.BOOL;
import static io.vecraft.edge.response.Formats.COLLECTION;
import static io.vecraft.edge.response.Formats.COUNT;
import static io.vecraft.edge.response.Formats.STAMP;
import static io.vecraft.edge.response.Formats.TEXT;
import static io.vecraft.edge.response.Formats.TEXTS;
import static io.vecraft.edge.response.Formats.TIME;
import static io.vecraft.edge.response.Formats.choice;
import static io.vecraft.edge.response.Formats.list;

import io.vecraft.coordinator.erasure.ErasureRequest;
import io.vecraft.coordinator.erasure.ErasureStatus;
import io.vecraft.coordinator.erasure.ErasureStatus.Place;
import io.vecraft.edge.admin.ErasureService;
import io.vecraft.edge.admin.ErasureService.Page;
import io.vecraft.edge.admin.ErasureService.Preview;
import io.vecraft.edge.admin.ErasureService.Shown;
import io.vecraft.journal.clock.Stamp;
import io.vecraft.proto.journal.Erase;
import java.util.List;

/** The responses about erasures. */
public final class ErasureResponses {

  private static final Format<List<String>> OUTSIDE =
      TEXTS.about("Copies that the server knows of and that no erasure reaches");

  private static final ResponseTable<Erase> TARGET =
      new ResponseTable<Erase>()
          .field("collection", COLLECTION, Erase::getCollection)
          .field("collection_id", COUNT, Erase::getCollectionId)
          .field("scope", choice("records", "tenant", "collection"), ErasureService::scope)
          .ifAny("tenant", TEXT, Erase::getTenant)
          .field(
              "records",
              COUNT.about("Those that existed at the time; deleted ones are erased too"),
              Erase::getRecords);

  private static final ResponseTable<Place> PLACE =
      new ResponseTable<Place>("ErasurePlace")
          .field("place", TEXT.about("reads, shards, journal or archive"), Place::name)
          .field("state", choice("waiting", "blocked", "clean"), Place::state)
          .ifAny("until", TIME.about("It is not clean before"), Place::untilMs)
          .ifAny(
              "detail", TEXT.about("What holds the contents, or what is awaited"), Place::detail);

  private static final ResponseTable<ErasureStatus> STATUS =
      new ResponseTable<ErasureStatus>()
          .field("id", TEXT, s -> s.erase().getId())
          .field("state", choice("running", "blocked", "done"), ErasureStatus::state)
          .include(TARGET, ErasureStatus::erase)
          .ifAny("reason", TEXT, s -> s.erase().getReason())
          .ifAny("principal", TEXT, ErasureStatus::principal)
          .field("hlc", STAMP.about("It covers the writes up to here"), ErasureStatus::stamp)
          .field("created", TIME, s -> Stamp.millis(s.stamp()))
          .ifAny("finished", TIME, s -> Stamp.millis(s.finishedStamp()))
          .field("places", list(PLACE), ErasureStatus::places);

  public static final ResponseTable<Shown> ERASURE =
      new ResponseTable<Shown>("Erasure")
          .include(STATUS, Shown::status)
          .field("outside", OUTSIDE, Shown::outside)
          .ifAny("warnings", Found.WARNINGS, Shown::warnings);

  public static final ResponseTable<Page> ERASURES =
      new ResponseTable<Page>("ErasureList")
          .field("erasures", list(ERASURE), Page::erasures)
          .optional("cursor", TEXT, Page::cursor);

  public static final ResponseTable<Preview> PREVIEW =
      new ResponseTable<Preview>("ErasurePreview")
          .include(TARGET, Preview::erase)
          .field("ids", TEXTS.about("The first of the ids that are named or match"), Preview::ids)
          .field(
              "ids_hash",
              TEXT.about("Stands for all those ids"),
              p -> ErasureRequest.hashOfIds(p.erase()))
          .field(
              "archived",
              BOOL.about("False: the older journal records of all collections are lost"),
              Preview::archived)
          .field("outside", OUTSIDE, Preview::outside)
          .ifAny("warnings", Found.WARNINGS, Preview::warnings);

  private ErasureResponses() {}
}
