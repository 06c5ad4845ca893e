/** The settings of a storage node, and what it needs of other nodes. */
@NullMarked
package io.vecraft.storage.node.config;

import org.jspecify.annotations.NullMarked;
