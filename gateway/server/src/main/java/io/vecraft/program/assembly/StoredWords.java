package io.vecraft.program.assembly;

import io.vecraft.index.filter.FieldPath;
import io.vecraft.index.metadata.FieldTexts;
import io.vecraft.proto.journal.CollectionState;
import io.vecraft.storage.read.Include;
import io.vecraft.storage.read.RecordView;
import io.vecraft.storage.read.ShardReader;
import io.vecraft.storage.read.VersionPage;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Random;
import java.util.StringJoiner;
import java.util.regex.Pattern;

/**
 * The words of the first records of a shard, from which warming makes queries.
 *
 * @param collectionId that they belong to
 * @param records how many the shard had
 * @param words distinct, so that frequent ones are as rare in queries as in those of people
 */
public record StoredWords(long collectionId, long records, List<String> words) {
  public static final StoredWords NONE = new StoredWords(-1, 0, List.of());

  private static final int SAMPLE_BYTES = 64 << 10;
  private static final int QUERY_WORDS_MAX = 4;

  /** Such a word needs no escapes in JSON. The bound cuts scripts without spaces. */
  private static final Pattern WORD = Pattern.compile("[\\p{L}\\p{M}\\p{N}]{1,16}");

  /** These words, or new ones if the shard is of another collection or has grown much. */
  public StoredWords renewed(CollectionState collection, ShardReader shard, long recordsNow) {
    if (collection.getId() == collectionId && recordsNow <= 2 * records) {
      return this;
    }
    int partition = collection.getPlacements(shard.shard().shard()).getPartition();
    var page = new VersionPage(partition, 1, 0, SAMPLE_BYTES, Include.METADATA);
    var found = new LinkedHashSet<String>();
    for (RecordView record : shard.byVersion(page, shard.frontier())) {
      for (String field : collection.getDefinition().getTextFieldsMap().keySet()) {
        for (String text : FieldTexts.of(record.metadata(), FieldPath.parse(field)).texts()) {
          WORD.matcher(text).results().forEach(word -> found.add(word.group()));
        }
      }
    }
    return new StoredWords(collection.getId(), recordsNow, List.copyOf(found));
  }

  /** Some of the words; there must be at least one. */
  public String query(Random random) {
    var query = new StringJoiner(" ");
    for (int i = random.nextInt(QUERY_WORDS_MAX); i >= 0; i--) {
      query.add(words.get(random.nextInt(words.size())));
    }
    return query.toString();
  }
}
