/** Puts Qdrant's REST and gRPC API on ports of the gateway. */
@NullMarked
package io.vecraft.qdrant.face;

import org.jspecify.annotations.NullMarked;
