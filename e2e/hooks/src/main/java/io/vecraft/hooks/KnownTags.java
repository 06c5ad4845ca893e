package io.vecraft.hooks;

import java.util.List;
import org.junit.platform.engine.FilterResult;
import org.junit.platform.engine.TestDescriptor;
import org.junit.platform.engine.TestTag;
import org.junit.platform.launcher.PostDiscoveryFilter;

/** Refuses a misspelt tag, with which a test would run in the first tier. */
public final class KnownTags implements PostDiscoveryFilter {
  private static final List<String> TAGS =
      List.of("ci_tier", "last_tier", "soak", "disk", "etcd", "kubernetes", "volumes");

  @Override
  public FilterResult apply(TestDescriptor test) {
    for (TestTag tag : test.getTags()) {
      if (!TAGS.contains(tag.getName())) {
        throw new IllegalArgumentException(
            "%s has the unknown tag \"%s\"; use one of %s"
                .formatted(test.getLegacyReportingName(), tag.getName(), TAGS));
      }
    }
    return FilterResult.included("its tags are known");
  }
}
