package io.vecraft.coordinator;

import com.google.protobuf.ByteString;
import io.vecraft.journal.api.Embedding;
import io.vecraft.journal.api.Standby;
import io.vecraft.proto.journal.CollectionDefinition;
import io.vecraft.proto.journal.NamedVector;
import io.vecraft.proto.storage.StoredRecord;
import io.vecraft.storage.read.NamedVectors;
import io.vecraft.storage.read.RecordView;
import io.vecraft.storage.rpc.WireReads;
import java.util.List;

/**
 * The records of shards as clients see them: the default vector is that of the serving embedding,
 * and no column is among the named vectors.
 */
public final class ServedRecords {
  private ServedRecords() {}

  public static List<RecordView> of(List<RecordView> records, CollectionDefinition collection) {
    return neverEmbeds(collection)
        ? records
        : records.stream().map(record -> of(record, collection)).toList();
  }

  public static RecordView of(RecordView record, CollectionDefinition collection) {
    return record.vectors().isEmpty() && !Embedding.hasColumns(collection)
        ? record
        : WireReads.fromWire(of(WireReads.toWire(record), collection));
  }

  public static StoredRecord of(StoredRecord record, CollectionDefinition collection) {
    if (neverEmbeds(collection)) {
      return record;
    }
    // A replica may have a column that this definition has not, or no longer.
    StoredRecord.Builder served =
        record.toBuilder()
            .clearVectors()
            .addAllVectors(NamedVectors.listed(record.getVectorsList()));
    if (Embedding.hasColumns(collection)) {
      for (Embedding one : Embedding.all(collection)) {
        served.addEmbeddings(
            NamedVectors.find(record.getVectorsList(), one.name())
                .orElseGet(() -> one.own(one.isColumn() ? ByteString.EMPTY : record.getVector())));
      }
      if (Standby.isFirst(collection)) {
        served.addEmbeddings(0, NamedVector.getDefaultInstance());
      }
      served.setVector(Embedding.firstVector(served.getEmbeddings(0)));
    }
    NamedVectors.find(record.getVectorsList(), Embedding.OUTLIVED_TEXT.getName())
        .ifPresent(served::addEmbeddings);
    return served.build();
  }

  private static boolean neverEmbeds(CollectionDefinition collection) {
    return collection.getEmbeddingJson().isEmpty() && collection.getLastColumn() == 0;
  }
}
