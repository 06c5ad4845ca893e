package io.vecraft.program.imports.engine;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ShardAdviceTest {
  private static Optional<String> advice(String collection, long rows) throws IOException {
    return ShardAdvice.of(new ObjectMapper().readTree(collection.replace('\'', '"')), rows);
  }

  @Test
  void rowsThatFitTheShardsGetNoAdvice() throws IOException {
    assertThat(advice("{}", 9_999_999)).isEmpty();
    assertThat(advice("{'shards':4}", 25_000_000)).isEmpty();
    assertThat(advice("{'shards':1,'shard_states':[{},{},{}]}", 25_000_000)).isEmpty();
  }

  @Test
  void storedRecordsCountWithTheRows() throws IOException {
    assertThat(advice("{'records':9000000}", 16_000_000).orElseThrow())
        .contains("25,000,000 records", "--shards 3 ")
        .doesNotContain("--max-shards");
  }

  @Test
  void moreShardsThanAServerAllowsByDefaultNameItsOption() throws IOException {
    assertThat(advice("{}", 1_000_000_000).orElseThrow()).contains("--shards 103 ", "--max-shards");
  }
}
