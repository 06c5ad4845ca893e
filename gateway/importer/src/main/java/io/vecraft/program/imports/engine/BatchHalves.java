package io.vecraft.program.imports.engine;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import io.vecraft.program.imports.engine.ImportWriter.Batch;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;

/** Cuts a batch in two, without changing a byte of its records. */
final class BatchHalves {
  private static final int MAX = Integer.MAX_VALUE;
  private static final JsonFactory JSON =
      JsonFactory.builder()
          .streamReadConstraints(
              StreamReadConstraints.builder().maxNameLength(MAX).maxNumberLength(MAX).build())
          .build();

  private BatchHalves() {}

  /** Where a record lies in a body. */
  private record Span(int from, int to) {}

  /** Empty if it has only one record. The request ids follow from that of the whole. */
  static List<Batch> of(Batch batch) {
    int count = records(batch.body()).size();
    return count < 2
        ? List.of()
        : List.of(part(batch, "a", 0, count / 2), part(batch, "b", count / 2, count));
  }

  private static Batch part(Batch whole, String name, int from, int to) {
    return new Batch(
        whole.requestId() + name,
        body(whole.body(), from, to),
        whole.withNumbers().map(numbers -> () -> body(numbers.get(), from, to)),
        to - from,
        whole.end(),
        whole.ids().isEmpty() ? List.of() : whole.ids().subList(from, to),
        whole.places().isEmpty() ? List.of() : whole.places().subList(from, to));
  }

  private static byte[] body(byte[] whole, int from, int to) {
    List<Span> records = records(whole);
    int start = records.get(from).from;
    int end = records.getLast().to;
    var body = new ByteArrayOutputStream();
    body.write(whole, 0, records.getFirst().from);
    body.write(whole, start, records.get(to - 1).to - start);
    body.write(whole, end, whole.length - end);
    return body.toByteArray();
  }

  /** They are the elements of the first array. */
  private static List<Span> records(byte[] body) {
    var records = new ArrayList<Span>();
    try (JsonParser parser = JSON.createParser(body)) {
      while (parser.nextToken() != null && !parser.hasToken(JsonToken.START_ARRAY)) {
        // The fields before it stay in both halves.
      }
      while (parser.nextToken() == JsonToken.START_OBJECT) {
        int from = (int) parser.currentTokenLocation().getByteOffset();
        parser.skipChildren();
        records.add(new Span(from, (int) parser.currentLocation().getByteOffset()));
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return records;
  }
}
