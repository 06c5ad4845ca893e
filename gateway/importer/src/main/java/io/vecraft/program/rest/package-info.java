/** Calls of the REST API with JSON trees, for imports and for the command line. */
@NullMarked
package io.vecraft.program.rest;

import org.jspecify.annotations.NullMarked;
