/**
 * Makes a new state from one that is still in use: a compaction, or the child of a split. It
 * decides which rows are kept; {@code RowCopier} writes them.
 */
@NullMarked
package io.vecraft.storage.shard.rewrite;

import org.jspecify.annotations.NullMarked;
