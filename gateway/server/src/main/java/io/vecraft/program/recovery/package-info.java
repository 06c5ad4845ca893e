/** Reads an archive: its databases, a moment of the past, a restore, the repair of a journal. */
@NullMarked
package io.vecraft.program.recovery;

import org.jspecify.annotations.NullMarked;
