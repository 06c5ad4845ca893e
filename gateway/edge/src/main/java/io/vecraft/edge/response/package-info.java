/**
 * The bodies of responses: one table of fields for each, which gives its JSON, its gRPC message and
 * its schema in the OpenAPI document.
 */
@NullMarked
package io.vecraft.edge.response;

import org.jspecify.annotations.NullMarked;
