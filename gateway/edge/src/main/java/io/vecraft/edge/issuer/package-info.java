/** Trusted issuers of signed tokens: their settings, their keys, and the check of a token. */
@NullMarked
package io.vecraft.edge.issuer;

import org.jspecify.annotations.NullMarked;
