/** The components of a cluster and their groups of Pods, with names, labels and ports. */
@NullMarked
package io.vecraft.operator.cluster.layout;

import org.jspecify.annotations.NullMarked;
