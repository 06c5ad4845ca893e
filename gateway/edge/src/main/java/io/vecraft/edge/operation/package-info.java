/**
 * The operations on everything but records, each declared once for REST, gRPC and the OpenAPI
 * document.
 */
@NullMarked
package io.vecraft.edge.operation;

import org.jspecify.annotations.NullMarked;
