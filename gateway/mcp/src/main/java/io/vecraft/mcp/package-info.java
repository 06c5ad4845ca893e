/** The tools of agents, translated into the call services of the edge. */
@NullMarked
package io.vecraft.mcp;

import org.jspecify.annotations.NullMarked;
