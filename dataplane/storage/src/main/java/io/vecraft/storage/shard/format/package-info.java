/**
 * What the files of a shard hold: immutable descriptions, names and codes. Released checkpoints
 * depend on them, so add to them and change none.
 */
@NullMarked
package io.vecraft.storage.shard.format;

import org.jspecify.annotations.NullMarked;
