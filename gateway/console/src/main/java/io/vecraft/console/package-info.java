/** Serves the console, a page that uses the public REST API. */
@NullMarked
package io.vecraft.console;

import org.jspecify.annotations.NullMarked;
