/** What all calls have in common: their caller, deadline, session, limits and warnings. */
@NullMarked
package io.vecraft.edge.call;

import org.jspecify.annotations.NullMarked;
