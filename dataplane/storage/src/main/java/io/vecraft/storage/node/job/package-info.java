/**
 * Maintenance of replicas. Each kind asks the supervisor for a {@code Job}, and stops when that is
 * cancelled. Until the job ends, nobody frees its replica or takes the files away.
 */
@NullMarked
package io.vecraft.storage.node.job;

import org.jspecify.annotations.NullMarked;
