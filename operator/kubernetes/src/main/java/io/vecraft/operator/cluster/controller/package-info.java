/** Where the controller of a cluster runs: in a Pod, or in the operator. */
@NullMarked
package io.vecraft.operator.cluster.controller;

import org.jspecify.annotations.NullMarked;
