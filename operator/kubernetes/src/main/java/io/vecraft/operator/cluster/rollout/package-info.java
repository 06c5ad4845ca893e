/** Changes to Pods that have data: new images, new revisions and larger volumes. */
@NullMarked
package io.vecraft.operator.cluster.rollout;

import org.jspecify.annotations.NullMarked;
