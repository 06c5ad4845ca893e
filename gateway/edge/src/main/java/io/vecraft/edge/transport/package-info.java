/** What REST and gRPC share of a connection: bodies that arrive, and clients that stall or go. */
@NullMarked
package io.vecraft.edge.transport;

import org.jspecify.annotations.NullMarked;
