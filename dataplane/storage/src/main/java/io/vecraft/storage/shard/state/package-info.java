/**
 * The memory of a shard, and all code that writes it. It must be a pure function of the log.
 *
 * <p>Rows come in through {@code ShardState}, from the one thread that replays, or through {@code
 * RowCopier} into a state without readers. {@code ShardCut} saves and opens a state. The tables are
 * public for reading only: keep every method that writes one package-private.
 */
@NullMarked
package io.vecraft.storage.shard.state;

import org.jspecify.annotations.NullMarked;
