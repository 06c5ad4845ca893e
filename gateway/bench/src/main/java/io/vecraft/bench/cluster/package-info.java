/** What a request costs in a cluster, beside a single server and OpenSearch. */
@NullMarked
package io.vecraft.bench.cluster;

import org.jspecify.annotations.NullMarked;
