/** The bodies of requests: one table of fields for each, by which it is read strictly. */
@NullMarked
package io.vecraft.edge.body;

import org.jspecify.annotations.NullMarked;
