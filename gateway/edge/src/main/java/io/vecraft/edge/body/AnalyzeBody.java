package io.vecraft.edge.body;

import io.vecraft.edge.call.Checks;
import java.util.Optional;

/** The body of a request for the terms of a text. */
public final class AnalyzeBody {
  private final Bodies bodies;

  public AnalyzeBody(Bodies bodies) {
    this.bodies = bodies;
  }

  /** A text, and whose analysis it gets. */
  public record Request(String text, Optional<String> field, Optional<String> language) {}

  /** The fields, and their values while they are read. */
  public static final class Parts {
    public static final Table<Parts> TABLE =
        new Table<Parts>("AnalyzeRequest")
            .about("field and language exclude each other")
            .example("{\"text\": \"parseHttpRequest in running code\"}")
            .field("text", Types.TEXT, (p, v) -> p.text = v, "The text to analyse")
            .needs("text")
            .field(
                "field",
                PageFields.PATH,
                (p, v) -> p.field = Optional.of(v),
                "The text field whose analysis applies; needed if the fields differ in it")
            .field(
                "language",
                Types.STRING,
                (p, v) -> p.language = Optional.of(v),
                "Tries this language in place of that of a field");

    private String text = "";
    private Optional<String> field = Optional.empty();
    private Optional<String> language = Optional.empty();
  }

  public Request read(byte[] body) {
    Parts p = bodies.read(body, Parts.TABLE, new Parts());
    if (p.field.isPresent() && p.language.isPresent()) {
      throw Checks.invalid("field and language exclude each other", "language");
    }
    return new Request(p.text, p.field, p.language);
  }
}
