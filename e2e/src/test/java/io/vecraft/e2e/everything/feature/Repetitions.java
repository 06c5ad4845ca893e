package io.vecraft.e2e.everything.feature;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vecraft.e2e.everything.Client;
import io.vecraft.e2e.everything.Feature;
import io.vecraft.e2e.everything.Moment;
import io.vecraft.e2e.everything.model.Change;
import io.vecraft.e2e.everything.model.Write;
import java.util.List;
import java.util.Set;

/** A write that is sent again under its request id gets its first answer, and changes nothing. */
public final class Repetitions implements Feature {
  private static final String WARNINGS = "warnings";

  @Override
  public void use(Client client) {
    if (client.dice().oneIn(4)) {
      Records.upsert(client, List.of(client.change(Change.UPSERT, client.id())));
    }
    client
        .repeatLastWrite()
        .filter(both -> both.getLast().isCertain())
        .ifPresent(both -> compare(client, both.getFirst(), both.getLast()));
  }

  private static void compare(Client client, Write first, Write again) {
    assertThat(essence(again)).as("the repetition of %s", first).isEqualTo(essence(first));
    JsonNode answer = first.reply().body();
    if (answer.has("id") && !answer.path(WARNINGS).equals(again.reply().body().path(WARNINGS))) {
      // A warning is about the stored record, so only a later change or the expiry explains this.
      client.aim(first.changes().getFirst().name(), first.tenant());
      assertThat(Records.get(client, List.of(answer.get("id").asText()), Moment.STRONG))
          .as("the warnings of %s and of its repetition, %s", first, again)
          .noneMatch(record -> record.path("version").equals(answer.path("version")));
    }
  }

  private static List<Object> essence(Write write) {
    ObjectNode counts = write.reply().body().deepCopy();
    return List.of(
        write.reply().code(),
        write.results().stream()
            .map(each -> each.<ObjectNode>deepCopy().without(WARNINGS))
            .toList(),
        counts.retain("as_of", "updated", "deleted", "skipped"));
  }

  @Override
  public Set<String> evidence() {
    return Set.of("Repetitions written");
  }
}
