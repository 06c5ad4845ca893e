/** The calls about the journal and the audit log. */
@NullMarked
package io.vecraft.edge.lineage;

import org.jspecify.annotations.NullMarked;
