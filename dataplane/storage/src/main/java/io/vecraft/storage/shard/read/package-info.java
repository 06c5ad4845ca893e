/**
 * Reads of a shard at a timestamp: records, filters and the search of a graph. Any number of
 * threads run them beside the replay. They call nothing that changes a record.
 */
@NullMarked
package io.vecraft.storage.shard.read;

import org.jspecify.annotations.NullMarked;
