/** The journal of a cluster: its pools of nodes, its partitions and its archive. */
@NullMarked
package io.vecraft.operator.cluster.journal;

import org.jspecify.annotations.NullMarked;
