package io.vecraft.program.cli.connection;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import io.vecraft.program.rest.RestClient;
import java.io.IOException;
import java.util.Optional;

/** The answer to a scroll, read without building its records. */
public final class ScrollPage {
  private ScrollPage() {}

  /** Takes one record. */
  public interface RecordReader {
    /** The parser is at the start of the record, and has to be at its end afterwards. */
    void read(JsonParser json) throws IOException;
  }

  /** Passes on the records of a page; returns the cursor of the next one, if there is one. */
  public static Optional<String> read(byte[] answer, RecordReader records) throws IOException {
    Optional<String> cursor = Optional.empty();
    try (JsonParser json = RestClient.JSON.createParser(answer)) {
      json.nextToken();
      for (String field = json.nextFieldName(); field != null; field = json.nextFieldName()) {
        JsonToken value = json.nextToken();
        if (field.equals("cursor") && value == JsonToken.VALUE_STRING) {
          cursor = Optional.of(json.getText()).filter(text -> !text.isEmpty());
        } else if (!field.equals("vectors")) {
          json.skipChildren();
        } else {
          while (json.nextToken() == JsonToken.START_OBJECT) {
            records.read(json);
          }
        }
      }
    }
    return cursor;
  }
}
