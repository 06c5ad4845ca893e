/** Starts servers, sends them requests and reads their processor time. */
@NullMarked
package io.vecraft.bench.driver;

import org.jspecify.annotations.NullMarked;
