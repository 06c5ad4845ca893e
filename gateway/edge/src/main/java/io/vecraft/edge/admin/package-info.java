/** The calls that manage collections, nodes, erasures and the archive. */
@NullMarked
package io.vecraft.edge.admin;

import org.jspecify.annotations.NullMarked;
