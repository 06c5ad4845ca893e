package io.vecraft.edge.search;

import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.common.error.Warning;
import io.vecraft.coordinator.read.GetAnswer;
import io.vecraft.edge.call.Call;
import io.vecraft.edge.call.Checks;
import io.vecraft.edge.call.ReadParams;
import io.vecraft.edge.read.Reads;
import io.vecraft.edge.search.QueryParams.Lookup;
import io.vecraft.proto.journal.NamedVector;
import io.vecraft.storage.read.Include;
import io.vecraft.storage.read.NamedVectors;
import io.vecraft.storage.read.RecordView;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Puts the vectors of records in other collections into query trees. They are ordinary reads of the
 * caller, so a record that its roles hide does not exist.
 */
final class Lookups {
  private static final Include VECTORS = new Include(false, true);

  private Lookups() {}

  /** Blocks. */
  static void resolve(Reads reads, Call call, List<Lookup> lookups, ReadParams read) {
    lookups.stream()
        .collect(Collectors.groupingBy(Lookup::collection, LinkedHashMap::new, Collectors.toList()))
        .forEach((collection, own) -> {
          List<String> ids = own.stream().map(Lookup::id).distinct().toList();
          fill(own, reads.get(call, collection, ids, VECTORS, read));
        });
  }

  private static void fill(List<Lookup> lookups, GetAnswer answer) {
    var records = new HashMap<String, RecordView>();
    answer.records().forEach(record -> records.put(record.id(), record));
    for (Lookup lookup : lookups) {
      RecordView record = records.get(lookup.id());
      if (record == null) {
        String missing =
            "collection %s has no record %s".formatted(lookup.collection(), lookup.id());
        throw new VecraftException(
            ErrorCode.RECORD_NOT_FOUND,
            Warning.appended(missing, answer.warnings()),
            lookup.path());
      }
      lookup.target().accept(vector(record, lookup.using()).orElseThrow(() -> noVector(lookup)));
    }
  }

  private static Optional<NamedVector> vector(RecordView record, String name) {
    if (name.isEmpty()) {
      return record.vector().length == 0
          ? Optional.empty()
          : Optional.of(Queries.dense(record.vector()));
    }
    return NamedVectors.find(record.vectors(), name).map(v -> v.toBuilder().clearName().build());
  }

  private static VecraftException noVector(Lookup lookup) {
    String missing = lookup.using().isEmpty() ? "default vector" : "vector " + lookup.using();
    return Checks.invalid(
        "record %s of collection %s has no %s".formatted(lookup.id(), lookup.collection(), missing),
        lookup.path());
  }
}
