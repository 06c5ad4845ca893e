package io.vecraft.e2e.everything.feature;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vecraft.e2e.everything.Client;
import io.vecraft.e2e.everything.Feature;
import io.vecraft.e2e.everything.model.Change;
import io.vecraft.e2e.everything.model.Write;
import java.util.List;
import java.util.Set;

/** A write that is sent again under its request id gets its first answer, and changes nothing. */
public final class Repetitions implements Feature {
  @Override
  public void use(Client client) {
    if (client.dice().oneIn(4)) {
      Records.upsert(client, List.of(client.change(Change.UPSERT, client.id())));
    }
    client
        .repeatLastWrite()
        .filter(both -> both.getLast().isCertain())
        .ifPresent(both ->
            assertThat(essence(both.getLast()))
                .as("the repetition of %s", both.getFirst())
                .isEqualTo(essence(both.getFirst())));
  }

  private static List<Object> essence(Write write) {
    ObjectNode counts = write.reply().body().deepCopy();
    return List.of(
        write.reply().code(),
        write.results(),
        counts.retain("as_of", "updated", "deleted", "skipped"));
  }

  @Override
  public Set<String> evidence() {
    return Set.of("Repetitions written");
  }
}
