/** Changes of collections, aliases, access and the cluster. */
@NullMarked
package io.vecraft.coordinator.admin;

import org.jspecify.annotations.NullMarked;
