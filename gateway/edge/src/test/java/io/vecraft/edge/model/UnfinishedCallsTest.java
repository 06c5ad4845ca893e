package io.vecraft.edge.model;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.atomic.AtomicReferenceArray;
import org.junit.jupiter.api.Test;

class UnfinishedCallsTest {
  private static final ModelOptions MEAN = new ModelOptions(Pooling.MEAN, true, 16, "", "");
  private static final ModelOptions CLS = new ModelOptions(Pooling.CLS, true, 16, "", "");

  private static Tokenizer.Tokens[] texts() {
    return new Tokenizer.Tokens[] {
      new Tokenizer.Tokens(new long[] {1, 2}, false), new Tokenizer.Tokens(new long[] {3}, false)
    };
  }

  @Test
  void aRepeatedCallEmbedsOnlyWhatIsLeftUnlessItsOptionsDiffer() {
    var calls = new UnfinishedCalls();
    var first = new AtomicReferenceArray<>(new float[][] {null, {7}});
    assertThat(calls.keep(texts(), MEAN, first)).isEqualTo(1);

    var second = new AtomicReferenceArray<float[]>(2);
    assertThat(calls.resume(texts(), CLS, second)).containsExactly(0, 1);
    assertThat(calls.resume(texts(), MEAN, second)).containsExactly(0);
    assertThat(second.get(1)).containsExactly(7);
  }
}
