/** The commands for the audit log. */
@NullMarked
package io.vecraft.program.cli.audit;

import org.jspecify.annotations.NullMarked;
