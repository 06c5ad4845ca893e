package io.vecraft.edge.operation;

import com.google.protobuf.Message;
import io.vecraft.common.error.Warning;
import io.vecraft.coordinator.read.ConsistencyInfo;
import io.vecraft.edge.auth.Endpoint;
import io.vecraft.edge.body.Bodies;
import io.vecraft.edge.call.Call;
import io.vecraft.edge.call.Checks;
import io.vecraft.edge.call.ReadParams;
import io.vecraft.edge.response.Found;
import io.vecraft.edge.response.Written;
import io.vecraft.edge.service.Services;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.BinaryOperator;
import java.util.function.Supplier;

/** The request of an {@link Operation}, in whichever protocol it came. For one thread. */
public interface Arguments {
  Call call();

  Services services();

  /** A segment of the path, which is this field of a message. */
  default String path(int position, String field) {
    return path(position, field, (value, _) -> value);
  }

  /**
   * @param check gets the value, and its name in the request
   */
  String path(int position, String field, BinaryOperator<String> check);

  /** A query parameter, or the field of that name. */
  Optional<String> text(String name);

  /** The collection of the path. A message that names none means the default collection. */
  String collectionOrDefault();

  /** The number of the partition of the path. */
  int partition();

  /** Whether the query has this parameter, or the message a value in this field. */
  boolean has(String name);

  /** A query parameter or a field that is a whole number; 0 if it is absent. */
  long number(String name);

  /** How fresh a read has to be. */
  default ReadParams read() {
    return read(new ReadParams());
  }

  /** Completes what a body says about freshness from the rest of the request; returns it. */
  ReadParams read(ReadParams ofBody);

  /** Finds a call by the name that it has in the protocol of this request. */
  Optional<Endpoint> endpointNamed(String name);

  boolean flag(String name);

  int limit();

  /** Reads the body. A message is read as the JSON of its fields, with the same errors. */
  <T> T body(BiFunction<Bodies, byte[], T> json);

  /** Reads the body, or a message whose fields have other names or types. */
  <M extends Message, T> T body(
      BiFunction<Bodies, byte[], T> json, Class<M> type, BiFunction<M, Checks, T> message);

  /** The result of a write, whose session continues at its stamp. */
  default <T> Written<T> written(T value, long stamp) {
    return written(value, stamp, Math.max(stamp, call().sessionStamp()));
  }

  default <T> Written<T> written(T value, long stamp, long sessionStamp) {
    return new Written<>(value, call(), stamp, services().common().tokens().encode(sessionStamp));
  }

  /** Adds the warnings of the engine about a write to those of the call. */
  void warn(List<Warning> warnings);

  /** The result of a read, with the token that continues its session. */
  default <T> Found<T> found(T value, ConsistencyInfo info, List<Warning> warnings) {
    return new Found<>(
        value, info, named(warnings), services().common().tokens().encode(info.sessionStamp()));
  }

  /** Runs work whose errors about a filter are to name the field that has it in this request. */
  default <T> T filtered(Supplier<T> work) {
    return work.get();
  }

  /** The warnings, of which those about a filter name the field that has it in this request. */
  default List<Warning> named(List<Warning> warnings) {
    return warnings;
  }
}
