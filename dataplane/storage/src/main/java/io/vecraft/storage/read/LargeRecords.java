package io.vecraft.storage.read;

import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.index.metadata.MetadataJson;

/**
 * Bounds an answer by its records with more than 64 KiB of metadata, and by named vectors. The rest
 * does not count: the first releases answer with any amount of it, and their clients rely on full
 * pages. For one thread.
 */
public final class LargeRecords {
  /** A page of a scroll or a history ends with the record that reaches it. */
  private static final int PAGE_BYTES = 16 << 20;

  private long bytes;

  /** Counts the metadata of a record of the answer. */
  public void add(byte[] metadata) {
    if (metadata.length > MetadataJson.BYTES_MAX) {
      bytes += metadata.length;
    }
  }

  /** Counts a record of the answer. */
  public void add(RecordView record) {
    add(record.metadata());
    for (int i = 0; i < record.vectors().size(); i++) {
      bytes += record.vectors().get(i).getSerializedSize();
    }
  }

  /** Whether a page ends here, though it may have fewer records than were asked for. */
  public boolean fillPage() {
    return bytes >= PAGE_BYTES;
  }

  /**
   * Counts a record of an answer that has no next page, and returns it.
   *
   * @param field of the request that says how many records are wanted
   * @throws VecraftException {@code limit_exceeded}
   */
  public RecordView admit(RecordView record, String field) {
    add(record);
    if (bytes > AnswerSize.BYTES_MAX) {
      throw new VecraftException(
          ErrorCode.LIMIT_EXCEEDED,
          ("the answer has more than %d MiB of metadata and named vectors, which is the limit; ask"
                  + " for fewer records, or leave these out")
              .formatted(AnswerSize.BYTES_MAX >> 20),
          field);
    }
    return record;
  }
}
