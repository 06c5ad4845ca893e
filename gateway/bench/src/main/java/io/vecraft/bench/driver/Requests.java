package io.vecraft.bench.driver;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.StreamWriteFeature;
import com.google.common.primitives.Bytes;
import io.vecraft.bench.data.DataSet;
import io.vecraft.storage.rpc.WireBytes;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.StringJoiner;
import java.util.function.IntFunction;
import java.util.stream.Stream;

/** The bytes of HTTP requests, which are made before a clock runs. */
public final class Requests {
  /** Of the one collection that a measurement uses. */
  public static final String NAME = "bench";

  public static final String COLLECTION = "/v1/collections/" + NAME;
  public static final String SEARCH = COLLECTION + "/search";
  public static final String VECTORS = COLLECTION + "/vectors";

  private static final JsonFactory JSON =
      JsonFactory.builder().enable(StreamWriteFeature.USE_FAST_DOUBLE_WRITER).build();

  private Requests() {}

  public static byte[] post(String path, String json) {
    return post(path, json.getBytes(UTF_8));
  }

  private static byte[] post(String path, byte[] json) {
    String head =
        "POST %s HTTP/1.1\r\nHost: localhost\r\nContent-Type: application/json\r\n".formatted(path);
    head += "Content-Length: " + json.length + "\r\n\r\n";
    return Bytes.concat(head.getBytes(ISO_8859_1), json);
  }

  /** The request with one more header, such as "Name: value". */
  public static byte[] withHeader(byte[] request, String header) {
    int at = Bytes.indexOf(request, (byte) '\n') + 1;
    return Bytes.concat(
        Arrays.copyOf(request, at),
        (header + "\r\n").getBytes(ISO_8859_1),
        Arrays.copyOfRange(request, at, request.length));
  }

  /** Writes the records {@code from} to {@code to - 1}, whose ids are their numbers. */
  public static byte[] write(IntFunction<float[]> vectors, int from, int to) {
    var out = new ByteArrayOutputStream(1 << 16);
    try (JsonGenerator json = JSON.createGenerator(out)) {
      json.writeStartObject();
      json.writeArrayFieldStart("vectors");
      for (int i = from; i < to; i++) {
        json.writeStartObject();
        json.writeStringField("id", Integer.toString(i));
        json.writeArrayFieldStart("vector");
        for (float x : vectors.apply(i)) {
          json.writeNumber(x);
        }
        json.writeEndArray();
        json.writeEndObject();
      }
      json.writeEndArray();
      json.writeEndObject();
    } catch (IOException e) {
      throw new UncheckedIOException("writing to memory", e);
    }
    return post(VECTORS, out.toByteArray());
  }

  /** The same with vectors in base64, which costs both sides less. */
  public static byte[] writePacked(IntFunction<float[]> vectors, int from, int to) {
    var body = new StringJoiner(",", "{\"vectors\":[", "]}");
    for (int i = from; i < to; i++) {
      String packed =
          Base64.getEncoder().encodeToString(WireBytes.of(vectors.apply(i)).toByteArray());
      body.add("{\"id\":\"" + i + "\",\"vector\":\"" + packed + "\"}");
    }
    return post(VECTORS, body.toString());
  }

  /** A vector whose first number has eight decimals, of which a connection varies the last four. */
  public static String vector(float[] query) {
    var out = new StringBuilder(String.format(Locale.ROOT, "[%.8f", query[0]));
    for (int i = 1; i < query.length; i++) {
      out.append(',').append(query[i]);
    }
    return out.append(']').toString();
  }

  /** A search for ids and scores. Each of the further fields begins with a comma. */
  public static byte[] search(float[] query, int ef, String moreFields) {
    String body = "{\"vector\":%s,\"k\":%d,\"ef\":%d,\"include\":[]%s}";
    return post(SEARCH, String.format(Locale.ROOT, body, vector(query), DataSet.K, ef, moreFields));
  }

  public static List<byte[]> searches(float[][] queries, int ef) {
    return Stream.of(queries).map(query -> search(query, ef, "")).toList();
  }
}
