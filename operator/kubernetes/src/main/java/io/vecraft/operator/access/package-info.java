/** Reconciles the resources {@code ApiKey} and {@code AccessPolicy}. */
@NullMarked
package io.vecraft.operator.access;

import org.jspecify.annotations.NullMarked;
