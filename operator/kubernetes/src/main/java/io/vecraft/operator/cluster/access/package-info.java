/** The trusted issuers and the audit settings of a cluster. */
@NullMarked
package io.vecraft.operator.cluster.access;

import org.jspecify.annotations.NullMarked;
