/** What happens to a database while its clients work, one class each. {@code Plan} lists them. */
@NullMarked
package io.vecraft.e2e.everything.maintenance;

import org.jspecify.annotations.NullMarked;
