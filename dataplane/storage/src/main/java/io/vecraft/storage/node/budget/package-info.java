/** How much memory, disk and processor time a node has, and what its work may take of them. */
@NullMarked
package io.vecraft.storage.node.budget;

import org.jspecify.annotations.NullMarked;
