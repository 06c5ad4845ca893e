/**
 * The operations other than searches, upserts and streams, each declared once for REST, gRPC and
 * the OpenAPI document.
 */
@NullMarked
package io.vecraft.edge.operation;

import org.jspecify.annotations.NullMarked;
