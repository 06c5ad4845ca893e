/**
 * The test of everything: clients use a random subset of the features of data while maintenance
 * runs, and a model judges every answer. {@code Run} is the place to start reading.
 */
@NullMarked
package io.vecraft.e2e.everything;

import org.jspecify.annotations.NullMarked;
