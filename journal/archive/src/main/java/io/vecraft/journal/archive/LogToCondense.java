package io.vecraft.journal.archive;

import io.vecraft.journal.archive.format.LogName;
import java.util.List;

/**
 * The part of a DATA partition's log that is condensed, and the transactions that write to the same
 * records.
 *
 * @param objects of {@code data}, from its first on
 * @param transactionObjects all objects of {@code transactions}
 */
record LogToCondense(
    ArchivedPartition data,
    List<LogName> objects,
    ArchivedPartition transactions,
    List<LogName> transactionObjects) {}
