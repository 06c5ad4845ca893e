/** What the objects of all components are made of: Pods, workloads, Services and monitors. */
@NullMarked
package io.vecraft.operator.cluster.pods;

import org.jspecify.annotations.NullMarked;
