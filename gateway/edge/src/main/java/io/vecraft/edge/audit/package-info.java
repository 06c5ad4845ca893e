/**
 * The audit log: how a gateway writes its events, how they are found, and how a copy is verified.
 */
@NullMarked
package io.vecraft.edge.audit;

import org.jspecify.annotations.NullMarked;
