package io.vecraft.edge.write;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TextRuleTest {
  @ParameterizedTest
  @CsvSource({
    "NONE,NONE,ADDED,EMBED,EMBED",
    "NONE,NONE,CHANGED,EMBED,KEEP",
    "TEXT,NONE,SAME,EMBED,KEEP",
    "TEXT,NONE,CHANGED,EMBED,EMBED",
    "TEXT,NONE,REMOVED,EMBED,MARK",
    "TEXT,NONE,ADDED,EMBED,EMBED",
    "PASSAGES,NONE,REMOVED,EMBED,REMOVE",
    "TEXT,COPY,SAME,KEEP,KEEP",
    "TEXT,COPY,CHANGED,EMBED,EMBED",
    "TEXT,COPY,REMOVED,STORE_GIVEN,STORE_GIVEN",
    "TEXT,OTHER,CHANGED,STORE_GIVEN,STORE_GIVEN",
    "CALLER,NONE,CHANGED,EMBED,KEEP",
    "CALLER,COPY,CHANGED,STORE_GIVEN,KEEP",
    "UNKNOWN,NONE,CHANGED,EMBED,VERIFY",
    "UNKNOWN,COPY,CHANGED,VERIFY,VERIFY",
    "UNKNOWN,COPY,SAME,STORE_GIVEN,KEEP"
  })
  void aVectorFollowsItsTextUnlessItIsTheCallers(
      TextRule.Origin origin,
      TextRule.Given given,
      TextRule.Text text,
      TextRule.Action upsert,
      TextRule.Action patch) {
    assertThat(TextRule.ofUpsert(origin, given, text)).isEqualTo(upsert);
    assertThat(TextRule.ofPatch(origin, given, text)).isEqualTo(patch);
  }
}
