/** What a write asks for and answers, and how a retry is recognised. */
@NullMarked
package io.vecraft.coordinator.request;

import org.jspecify.annotations.NullMarked;
