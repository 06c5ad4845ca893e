/**
 * What the log means for one shard. It knows no journal and starts no thread. Each package uses
 * only those before it:
 *
 * <ol>
 *   <li>{@code format}: what a shard's files hold. Released data depends on it.
 *   <li>{@code state}: the tables and indexes in memory, and all code that writes them.
 *   <li>{@code read}: records, filters and the search at a timestamp. It changes nothing.
 *   <li>{@code task}: a shard's part of a query. It changes nothing.
 *   <li>{@code rewrite}: makes a new state from an old one, which it only reads.
 * </ol>
 */
@NullMarked
package io.vecraft.storage.shard;

import org.jspecify.annotations.NullMarked;
