package io.vecraft.edge.auth;

import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The rights of one credential, kept until the directory changes. Safe for concurrent use. */
final class Derived {
  private volatile @Nullable Known known;

  /** It does not refer to the directory, so an idle credential keeps no old one in memory. */
  private record Known(long version, Access access) {}

  Access at(long version, Supplier<Access> derive) {
    Known last = known;
    if (last == null || last.version != version) {
      last = new Known(version, derive.get());
      known = last;
    }
    return last.access;
  }
}
