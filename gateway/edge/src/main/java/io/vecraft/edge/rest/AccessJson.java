package io.vecraft.edge.rest;

import io.vecraft.edge.call.Checks;
import io.vecraft.edge.json.JsonOut;
import java.time.Instant;
import java.util.List;

/** What the routes of keys and identities share. */
final class AccessJson {
  private AccessJson() {}

  static void texts(JsonOut out, String name, List<String> texts) {
    out.array(name);
    texts.forEach(out::text);
    out.endArray();
  }

  static void textIfAny(JsonOut out, String name, String text) {
    if (!text.isEmpty()) {
      out.text(name, text);
    }
  }

  static void time(JsonOut out, String name, long ms) {
    out.text(name, Instant.ofEpochMilli(ms).toString());
  }

  static void timeIfAny(JsonOut out, String name, long ms) {
    if (ms != 0) {
      time(out, name, ms);
    }
  }

  /** A query parameter that is true or false; false if it is missing. */
  static boolean flag(Exchange x, String name) {
    return switch (x.queryText(name).orElse("false")) {
      case "true" -> true;
      case "false" -> false;
      default -> throw Checks.invalid("true or false is needed", name);
    };
  }
}
