/** What the commands that call a server share: its address and key, consistency, paging. */
@NullMarked
package io.vecraft.program.cli.connection;

import org.jspecify.annotations.NullMarked;
