/** The commands that read the journal, and that move or repair its partitions. */
@NullMarked
package io.vecraft.program.cli.journal;

import org.jspecify.annotations.NullMarked;
