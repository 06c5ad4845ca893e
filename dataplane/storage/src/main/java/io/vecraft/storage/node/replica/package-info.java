/**
 * A replica as readers and jobs see it. Its memory is reached only through a {@code Lease}, and
 * only the supervisor may change what it consists of.
 */
@NullMarked
package io.vecraft.storage.node.replica;

import org.jspecify.annotations.NullMarked;
