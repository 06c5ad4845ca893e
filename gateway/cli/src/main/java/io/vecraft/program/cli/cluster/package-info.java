/** The commands for a local cluster, and for the nodes of any cluster. */
@NullMarked
package io.vecraft.program.cli.cluster;

import org.jspecify.annotations.NullMarked;
