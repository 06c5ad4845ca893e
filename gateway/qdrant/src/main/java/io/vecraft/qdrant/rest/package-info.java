/** Qdrant's REST API: its routes, its JSON as protobuf messages, and its answers. */
@NullMarked
package io.vecraft.qdrant.rest;

import org.jspecify.annotations.NullMarked;
