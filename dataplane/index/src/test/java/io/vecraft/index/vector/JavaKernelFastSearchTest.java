package io.vecraft.index.vector;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;

/** All searches by estimates, with the Java kernel. */
@Tag("last_tier")
class JavaKernelFastSearchTest extends FastSearchTest {
  @AutoClose final AutoCloseable kernel = TestKernels.useJava();
}
