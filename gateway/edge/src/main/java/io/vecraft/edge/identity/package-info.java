/** The calls about roles, identities, keys and tokens. */
@NullMarked
package io.vecraft.edge.identity;

import org.jspecify.annotations.NullMarked;
