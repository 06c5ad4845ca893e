/** The commands for an archive and its snapshots. */
@NullMarked
package io.vecraft.program.cli.archive;

import org.jspecify.annotations.NullMarked;
