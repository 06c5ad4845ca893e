/** The kinds of server under test, and what they may leave behind. */
@NullMarked
package io.vecraft.e2e.everything.server;

import org.jspecify.annotations.NullMarked;
