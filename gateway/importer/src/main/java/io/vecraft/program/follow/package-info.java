/**
 * Keeps a collection equal to a table of PostgreSQL. The replication stream names the keys that
 * have changed, a snapshot supplies their rows, and what differs from the collection is written.
 */
@NullMarked
package io.vecraft.program.follow;

import org.jspecify.annotations.NullMarked;
