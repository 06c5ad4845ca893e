/** Where the state of a shard comes from, and what the journal must keep for that. */
@NullMarked
package io.vecraft.storage.node.fetch;

import org.jspecify.annotations.NullMarked;
