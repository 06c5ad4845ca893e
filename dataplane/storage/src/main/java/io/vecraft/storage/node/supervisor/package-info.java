/**
 * The owner of all replicas of a node. It alone creates, feeds, swaps, frees and deletes them, as
 * {@code ReplicaLife} decides.
 */
@NullMarked
package io.vecraft.storage.node.supervisor;

import org.jspecify.annotations.NullMarked;
