/** The features of data, one class each. {@code Plan} lists them. */
@NullMarked
package io.vecraft.e2e.everything.feature;

import org.jspecify.annotations.NullMarked;
