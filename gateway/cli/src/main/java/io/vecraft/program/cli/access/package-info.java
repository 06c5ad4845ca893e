/** Commands for users, groups, roles, keys, logins and tokens. */
@NullMarked
package io.vecraft.program.cli.access;

import org.jspecify.annotations.NullMarked;
