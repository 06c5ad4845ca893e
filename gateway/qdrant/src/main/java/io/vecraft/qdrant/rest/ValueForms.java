package io.vecraft.qdrant.rest;

import com.google.protobuf.Timestamp;
import io.qdrant.client.grpc.Collections.ShardKey;
import io.qdrant.client.grpc.Common.PointId;
import io.qdrant.client.grpc.JsonWithInt.ListValue;
import io.qdrant.client.grpc.JsonWithInt.NullValue;
import io.qdrant.client.grpc.JsonWithInt.Struct;
import io.qdrant.client.grpc.JsonWithInt.Value;
import io.qdrant.client.grpc.Points.ShardKeySelector;
import io.vecraft.edge.json.JsonIn;
import io.vecraft.edge.limits.Limit;
import io.vecraft.qdrant.Payloads;
import io.vecraft.qdrant.Times;
import java.math.BigInteger;
import java.util.LinkedHashMap;
import java.util.Map;

/** Reads ids, payloads, times and shard keys. */
final class ValueForms {
  private static final Value NULL = Value.newBuilder().setNullValue(NullValue.NULL_VALUE).build();

  private static final Form<ShardKeySelector.Builder> WITH_FALLBACK =
      Form.of(ShardKeySelector::newBuilder)
          .without("shard_keys")
          .field("target", (in, keys) -> keys.addShardKeys(shardKey(in)));

  private ValueForms() {}

  static void addTo(Forms forms) {
    forms.add(PointId.getDefaultInstance(), ValueForms::id);
    forms.add(ShardKey.getDefaultInstance(), ValueForms::shardKey);
    forms.add(ShardKeySelector.getDefaultInstance(), ValueForms::shardKeys);
  }

  static PointId id(Body in) {
    JsonIn json = in.json();
    if (json.isText()) {
      return PointId.newBuilder().setUuid(json.text()).build();
    }
    if (!json.isNumber()) {
      throw json.wrongType("an unsigned integer or a string");
    }
    return PointId.newBuilder().setNum(in.unsigned()).build();
  }

  static Timestamp time(Body in) {
    return Times.parse(in.json().text(), in.json().path());
  }

  /** Of a key that occurs twice the last value holds, as in Qdrant. */
  static Map<String, Value> payload(Body in) {
    return in.within(Limit.METADATA_BYTES, () -> object(in));
  }

  private static Map<String, Value> object(Body in) {
    var values = new LinkedHashMap<String, Value>();
    for (boolean more = in.firstKey(); more; more = in.nextKey()) {
      values.put(in.name(), value(in));
    }
    return values;
  }

  private static Value value(Body in) {
    JsonIn json = in.json();
    Value.Builder value = Value.newBuilder();
    if (json.isText()) {
      return value.setStringValue(json.text()).build();
    }
    if (json.isNumber()) {
      return switch (json.anyNumber()) {
        case Double real -> value.setDoubleValue(real).build();
        case BigInteger large -> Payloads.largeInteger(large);
        case Number whole -> value.setIntegerValue(whole.longValue()).build();
      };
    }
    if (json.isObject()) {
      return value.setStructValue(Struct.newBuilder().putAllFields(object(in))).build();
    }
    if (json.isArray()) {
      ListValue.Builder list = ListValue.newBuilder();
      in.each(() -> list.addValues(value(in)));
      return value.setListValue(list).build();
    }
    return json.isNull() ? NULL : value.setBoolValue(json.bool()).build();
  }

  private static ShardKey shardKey(Body in) {
    return in.json().isText()
        ? ShardKey.newBuilder().setKeyword(in.json().text()).build()
        : ShardKey.newBuilder().setNumber(in.unsigned()).build();
  }

  private static ShardKeySelector shardKeys(Body in) {
    if (in.json().isObject()) {
      return WITH_FALLBACK.read(in).build();
    }
    return in.json().isArray()
        ? ShardKeySelector.newBuilder().addAllShardKeys(in.items(() -> shardKey(in))).build()
        : ShardKeySelector.newBuilder().addShardKeys(shardKey(in)).build();
  }
}
