/**
 * A shard's part of one round of a query, with one class for each family of tasks; {@code
 * TaskRunner} is the way in. Like the reads below them, tasks call nothing that changes a record.
 */
@NullMarked
package io.vecraft.storage.shard.task;

import org.jspecify.annotations.NullMarked;
