package io.vecraft.edge.body;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.MapEntry;
import com.google.protobuf.Message;
import io.vecraft.edge.json.JsonOut;
import io.vecraft.proto.api.Boost;
import io.vecraft.proto.api.DenseVector;
import io.vecraft.proto.api.FieldValue;
import io.vecraft.proto.api.MultiVector;
import io.vecraft.proto.api.Query;
import io.vecraft.proto.api.Recommend;
import io.vecraft.proto.api.SparseVector;
import io.vecraft.proto.api.Synonyms;
import io.vecraft.proto.api.VectorValue;
import java.util.List;
import java.util.function.Predicate;

/**
 * Writes the messages of a query as the JSON of the same fields. One reader then checks both
 * protocols, so that a tree has the same rules, limits and errors in each.
 */
public final class MessageJson {
  private MessageJson() {}

  /** An object with those fields of a message that are set and wanted. */
  public static byte[] of(Message message, Predicate<String> wanted) {
    var out = new JsonOut().object();
    fields(out, message, wanted);
    return out.endObject().bytes();
  }

  private static void fields(JsonOut out, Message message, Predicate<String> wanted) {
    message
        .getAllFields()
        .forEach((field, value) -> {
          if (wanted.test(field.getName())) {
            field(out, field, value);
          }
        });
  }

  private static void field(JsonOut out, FieldDescriptor field, Object value) {
    out.name(field.getName().equals("filter") ? "filters" : field.getName());
    if (field.isMapField()) {
      out.object();
      for (Object element : (List<?>) value) {
        var entry = (MapEntry<?, ?>) element;
        value(out.name((String) entry.getKey()), entry.getValue());
      }
      out.endObject();
    } else {
      value(out, value);
    }
  }

  private static void value(JsonOut out, Object value) {
    switch (value) {
      case String text -> out.text(text);
      case Boolean flag -> out.bool(flag);
      case Integer whole -> out.number(whole.longValue());
      case Long whole -> out.number(whole.longValue());
      case Double number -> out.number(number.doubleValue());
      case Float number -> out.number(number.floatValue());
      case List<?> list -> {
        out.array();
        list.forEach(element -> value(out, element));
        out.endArray();
      }
      case DenseVector dense -> value(out, dense.getValuesList());
      case Synonyms synonyms -> value(out, synonyms.getRulesList());
      case Synonyms.Rule rule -> value(out, rule.getWordsList());
      case MultiVector multi -> value(out, multi.getRowsList());
      case SparseVector sparse -> {
        out.object().array("indices");
        sparse.getIndicesList().forEach(index -> out.number(Integer.toUnsignedLong(index)));
        value(out.endArray().name("values"), sparse.getValuesList());
        out.endObject();
      }
      case VectorValue vector -> chosen(out, vector);
      case Recommend.Example example -> chosen(out, example);
      case Boost.Value one -> chosen(out, one);
      case FieldValue start -> chosen(out, start);
      case Query query -> query(out, query);
      case Message message -> {
        fields(out.object(), message, name -> true);
        out.endObject();
      }
      default -> throw new IllegalArgumentException("no JSON for " + value.getClass());
    }
  }

  /** The one field of a message that is a choice. */
  private static void chosen(JsonOut out, Message choice) {
    choice.getAllFields().values().stream()
        .findFirst()
        .ifPresentOrElse(value -> value(out, value), out::nothing);
  }

  private static void query(JsonOut out, Query query) {
    fields(out.object(), query, name -> !name.matches("include_vector|exclude_metadata"));
    out.array("include");
    if (!query.getExcludeMetadata()) {
      out.text("metadata");
    }
    if (query.getIncludeVector()) {
      out.text("vector");
    }
    out.endArray().endObject();
  }
}
