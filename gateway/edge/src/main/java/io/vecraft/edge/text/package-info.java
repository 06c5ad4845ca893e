/** Embeds the texts of collections, for a call or in the background. */
@NullMarked
package io.vecraft.edge.text;

import org.jspecify.annotations.NullMarked;
