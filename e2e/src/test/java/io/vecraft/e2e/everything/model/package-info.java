/** What the database must answer. It takes only the order of the writes from the product. */
@NullMarked
package io.vecraft.e2e.everything.model;

import org.jspecify.annotations.NullMarked;
