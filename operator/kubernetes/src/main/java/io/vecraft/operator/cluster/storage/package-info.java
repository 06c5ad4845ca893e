/** The storage nodes of a cluster: their sets, their number, and drains. */
@NullMarked
package io.vecraft.operator.cluster.storage;

import org.jspecify.annotations.NullMarked;
