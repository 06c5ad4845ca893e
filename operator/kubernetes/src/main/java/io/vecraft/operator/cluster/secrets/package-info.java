/** The keys, certificates and authority of a cluster, and their renewal. */
@NullMarked
package io.vecraft.operator.cluster.secrets;

import org.jspecify.annotations.NullMarked;
