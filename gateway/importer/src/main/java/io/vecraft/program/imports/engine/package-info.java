/**
 * Writes the records of a file into a collection: in batches, once, and resumable. It begins at
 * {@link io.vecraft.program.imports.engine.FileImport}.
 */
@NullMarked
package io.vecraft.program.imports.engine;

import org.jspecify.annotations.NullMarked;
