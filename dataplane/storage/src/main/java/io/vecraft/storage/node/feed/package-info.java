/** What keeps replicas up to date: the replays of the journal, and the threads that index. */
@NullMarked
package io.vecraft.storage.node.feed;

import org.jspecify.annotations.NullMarked;
