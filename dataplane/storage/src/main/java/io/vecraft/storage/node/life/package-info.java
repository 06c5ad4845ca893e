/**
 * The rules of a replica's life, as a pure function. It knows no shard, file, thread or clock, so
 * the simulation runs the same code as a node.
 */
@NullMarked
package io.vecraft.storage.node.life;

import org.jspecify.annotations.NullMarked;
