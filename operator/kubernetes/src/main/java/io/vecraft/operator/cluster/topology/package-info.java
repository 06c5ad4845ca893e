/** Which Pods run the roles of a cluster, and how that changes while it serves. */
@NullMarked
package io.vecraft.operator.cluster.topology;

import org.jspecify.annotations.NullMarked;
