/**
 * Maintenance of replicas. Each kind asks the supervisor for a {@code Job}, and stops when that is
 * cancelled. Until the job ends, its replica keeps its memory and its files.
 */
@NullMarked
package io.vecraft.storage.node.job;

import org.jspecify.annotations.NullMarked;
