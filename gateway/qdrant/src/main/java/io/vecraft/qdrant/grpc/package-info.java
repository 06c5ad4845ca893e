/** Qdrant's gRPC services. */
@NullMarked
package io.vecraft.qdrant.grpc;

import org.jspecify.annotations.NullMarked;
