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
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/** Cuts a batch in two, or a record out of it, without changing a byte of its records. */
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
        : List.of(part(batch, "a", i -> i < count / 2), part(batch, "b", i -> i >= count / 2));
  }

  /** Empty if that is its only record. A refused request has not used up its id. */
  static List<Batch> without(Batch batch, int record) {
    return batch.ids().size() < 2 ? List.of() : List.of(part(batch, "", i -> i != record));
  }

  private static Batch part(Batch whole, String name, IntPredicate kept) {
    List<Span> records = records(whole.body());
    return new Batch(
        whole.requestId() + name,
        body(whole.body(), records, kept),
        whole.withNumbers().map(numbers -> () -> body(numbers.get(), kept)),
        select(records, kept).size(),
        whole.end(),
        select(whole.ids(), kept),
        select(whole.places(), kept));
  }

  private static <T> List<T> select(List<T> all, IntPredicate kept) {
    return IntStream.range(0, all.size()).filter(kept).mapToObj(all::get).toList();
  }

  private static byte[] body(byte[] whole, IntPredicate kept) {
    return body(whole, records(whole), kept);
  }

  private static byte[] body(byte[] whole, List<Span> records, IntPredicate kept) {
    var body = new ByteArrayOutputStream(whole.length);
    body.write(whole, 0, records.getFirst().from);
    for (Span record : select(records, kept)) {
      if (body.size() > records.getFirst().from) {
        body.write(',');
      }
      body.write(whole, record.from, record.to - record.from);
    }
    body.write(whole, records.getLast().to, whole.length - records.getLast().to);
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
