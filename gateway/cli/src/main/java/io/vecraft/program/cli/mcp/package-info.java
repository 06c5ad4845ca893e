/** {@code vecraft mcp}: a server's tools for agents, over standard input and output. */
@NullMarked
package io.vecraft.program.cli.mcp;

import org.jspecify.annotations.NullMarked;
