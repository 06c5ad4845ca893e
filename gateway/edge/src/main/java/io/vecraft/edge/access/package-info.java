/** The rules by which roles, identities and keys change. Nothing here reads or writes. */
@NullMarked
package io.vecraft.edge.access;

import org.jspecify.annotations.NullMarked;
