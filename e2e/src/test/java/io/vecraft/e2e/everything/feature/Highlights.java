package io.vecraft.e2e.everything.feature;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vecraft.e2e.everything.Api;
import io.vecraft.e2e.everything.Client;
import io.vecraft.e2e.everything.Feature;
import io.vecraft.e2e.everything.Filter;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Searches for all of two words, with highlights, facets and an order. */
public final class Highlights implements Feature {
  @Override
  public Set<Class<? extends Feature>> needs() {
    return Set.of(Texts.class, Filters.class);
  }

  @Override
  public void use(Client client) {
    List<String> words = client.dice().shuffled(Texts.PLAIN_WORDS).subList(0, 2);
    ObjectNode body =
        Api.json(
            "{'text':'%s','mode':'text','match':'all','highlight':true,%s}",
            String.join(" ", words), Facets.PAGE);
    client.read(
        "/search",
        body,
        (answer, view) -> {
          Facets.assertPage(
              answer,
              view.records(record -> words.stream().allMatch(word -> has(record, word))),
              view,
              0);
          for (JsonNode hit : answer.get("results")) {
            assertThat(hit.path("highlights")).isNotEmpty();
            hit.get("highlights")
                .forEachEntry((field, passages) ->
                    passages.forEach(
                        passage -> assertPassage(passage, hit.get("metadata").get(field), words)));
          }
        });
  }

  private static boolean has(JsonNode record, String word) {
    return Stream.of("text", "title")
        .flatMap(field -> Filter.values(record, field))
        .anyMatch(text -> Texts.has(text, word));
  }

  /** The texts have no code point that takes two characters. */
  private static void assertPassage(JsonNode passage, JsonNode field, List<String> words) {
    String text = passage.get("text").asText();
    String whole = (field.isArray() ? field.get(passage.get("element").asInt()) : field).asText();
    assertThat(whole.substring(passage.get("start").asInt())).startsWith(text);
    assertThat(passage.get("ranges"))
        .map(range -> List.of(range.get(0).asInt(), range.get(1).asInt()))
        .isNotEmpty()
        .isEqualTo(
            Pattern.compile(String.join("|", words))
                .matcher(text)
                .results()
                .map(word -> List.of(word.start(), word.end()))
                .toList());
  }
}
