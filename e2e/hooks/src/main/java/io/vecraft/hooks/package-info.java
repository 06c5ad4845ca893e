/**
 * What JUnit loads in every run of tests, whether Maven, an IDE or {@code e2e/run} starts it, and a
 * simulated disk for the tests of all modules.
 */
@NullMarked
package io.vecraft.hooks;

import org.jspecify.annotations.NullMarked;
