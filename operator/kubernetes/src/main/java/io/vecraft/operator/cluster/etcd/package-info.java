/** The etcd of a cluster: its objects, how processes reach it, and lost members. */
@NullMarked
package io.vecraft.operator.cluster.etcd;

import org.jspecify.annotations.NullMarked;
