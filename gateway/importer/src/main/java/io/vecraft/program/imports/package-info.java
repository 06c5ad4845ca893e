/** Readers of the files that {@code vecraft import} takes, one class per format. */
@NullMarked
package io.vecraft.program.imports;

import org.jspecify.annotations.NullMarked;
