/** The commands that run a server: the single node, and each role of a cluster. */
@NullMarked
package io.vecraft.program.cli.serve;

import org.jspecify.annotations.NullMarked;
