package io.vecraft.edge.text;

import com.google.common.collect.Lists;
import io.vecraft.common.Deadline;
import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.common.load.CurrentRequest;
import io.vecraft.coordinator.read.ConsistencyLevel;
import io.vecraft.coordinator.read.GetRequestSpec;
import io.vecraft.coordinator.read.QueryProcessor;
import io.vecraft.coordinator.request.RecordText;
import io.vecraft.edge.call.Call;
import io.vecraft.edge.call.ReadParams;
import io.vecraft.storage.read.Include;
import io.vecraft.storage.read.RecordView;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Finds out whether the vectors of records are those of their texts. Nothing stores where a vector
 * came from, so the text is embedded and the two are compared. Safe for concurrent use.
 */
public final class StoredTexts {
  /** The part of a call's time that one comparison may take; the write needs the rest. */
  private static final int TIME_PART = 3;

  /** A vector is that of a text from here on; a provider need not repeat itself exactly. */
  private static final double SAME = 0.99;

  /** A copy of a vector may have lost its last digits in a file of text. */
  private static final double ROUNDING = 1e-6;

  private static final int IDS_PER_READ = 1_000;

  private final QueryProcessor query;
  private final TextEmbedder texts;

  public StoredTexts(QueryProcessor query, TextEmbedder texts) {
    this.query = query;
    this.texts = texts;
  }

  /** The text in metadata, unless it is blank. */
  public static Optional<String> textIn(byte[] metadata) {
    return RecordText.in(metadata).filter(text -> !text.isBlank());
  }

  /** Those of the records that exist, by id. Blocks. */
  private Map<String, RecordView> read(Call call, String collection, List<String> ids) {
    var read = new ReadParams();
    read.level(ConsistencyLevel.STRONG);
    var found = new HashMap<String, RecordView>();
    query
        .read(new GetRequestSpec(collection, ids, Include.ALL, read.options(call)))
        .records()
        .forEach(record -> found.put(record.id(), record));
    return found;
  }

  /** The same for any number and size of records, in as many reads as that takes. */
  public void readEach(Call call, String collection, List<String> ids, Consumer<RecordView> then) {
    for (List<String> some : Lists.partition(ids, IDS_PER_READ)) {
      Collection<RecordView> found = List.of();
      try {
        found = CurrentRequest.temporarily(() -> read(call, collection, some)).values();
      } catch (VecraftException e) {
        if (e.code() != ErrorCode.LIMIT_EXCEEDED || some.size() == 1) {
          throw e;
        }
        readEach(call, collection, some.subList(0, some.size() / 2), then);
        readEach(call, collection, some.subList(some.size() / 2, some.size()), then);
      }
      found.forEach(then);
    }
  }

  /** A vector, and the text that it may have been made of. */
  public record Pair(String id, String text, float[] vector) {}

  /** The ids of the pairs whose vector is the one that the collection makes. Blocks. */
  public Set<String> belonging(Call call, String collection, Collection<Pair> pairs) {
    List<String> distinct = pairs.stream().map(Pair::text).distinct().toList();
    float[][] made = texts.embedDocuments(call, collection, distinct, _ -> List.of());
    var byText = new HashMap<String, float[]>();
    for (int i = 0; i < made.length; i++) {
      byText.put(distinct.get(i), made[i]);
    }
    var ids = new HashSet<String>();
    for (Pair pair : pairs) {
      if (same(pair.vector(), Objects.requireNonNull(byText.get(pair.text())))) {
        ids.add(pair.id());
      }
    }
    return ids;
  }

  /** Whether a client has sent back the vector that it has read. */
  public static boolean isCopy(float[] given, float[] stored) {
    if (given.length != stored.length) {
      return false;
    }
    for (int i = 0; i < given.length; i++) {
      if (!(Math.abs(given[i] - stored[i]) <= ROUNDING * Math.max(1, Math.abs(stored[i])))) {
        return false;
      }
    }
    return true;
  }

  public static boolean same(float[] a, float[] b) {
    if (a.length != b.length) {
      return false;
    }
    double dot = 0;
    double aa = 0;
    double bb = 0;
    for (int i = 0; i < a.length; i++) {
      dot += (double) a[i] * b[i];
      aa += (double) a[i] * a[i];
      bb += (double) b[i] * b[i];
    }
    return dot > 0 && dot >= SAME * Math.sqrt(aa * bb);
  }

  public static Call briefly(Call call) {
    return call.until(
        new Deadline(System.nanoTime() + call.deadline().remainingNanos() / TIME_PART));
  }
}
