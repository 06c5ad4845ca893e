package io.vecraft.client;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The request that changes aliases, and the answer that lists them. */
final class Aliases {
  static final String PATH = "/v1/aliases";

  private Aliases() {}

  static Call<Answer> change(Map<String, String> set, Collection<String> remove) {
    List<Map<String, String>> actions = new ArrayList<>();
    remove.forEach(alias -> actions.add(Map.of("remove", Checks.collection(alias))));
    set.forEach((alias, name) ->
        actions.add(
            Map.of("set", Checks.collection(alias), "collection", Checks.collection(name))));
    return Call.of(
        Call.Kind.WRITE,
        RestRequest.of("POST", PATH).json(Map.of("actions", actions)),
        answer -> answer);
  }

  static Map<String, String> of(Answer answer) {
    Map<String, String> aliases = new TreeMap<>();
    answer
        .body()
        .path("aliases")
        .forEach(one -> aliases.put(Answer.text(one, "alias"), Answer.text(one, "collection")));
    return Collections.unmodifiableMap(aliases);
  }
}
