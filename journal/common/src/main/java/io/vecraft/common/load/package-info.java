/** Admission of requests: the memory that they may use, and when they may compute. */
@NullMarked
package io.vecraft.common.load;

import org.jspecify.annotations.NullMarked;
