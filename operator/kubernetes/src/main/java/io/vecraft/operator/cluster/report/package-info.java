/** The status and the Events of a cluster. */
@NullMarked
package io.vecraft.operator.cluster.report;

import org.jspecify.annotations.NullMarked;
