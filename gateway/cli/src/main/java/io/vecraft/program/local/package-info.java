/** A cluster of real processes on this machine, for development and for tests of faults. */
@NullMarked
package io.vecraft.program.local;

import org.jspecify.annotations.NullMarked;
