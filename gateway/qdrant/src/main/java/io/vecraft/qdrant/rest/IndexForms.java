package io.vecraft.qdrant.rest;

import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.qdrant.client.grpc.Collections.DisabledStemmer;
import io.qdrant.client.grpc.Collections.KeywordIndexParams;
import io.qdrant.client.grpc.Collections.KeywordPrefixParams;
import io.qdrant.client.grpc.Collections.PayloadIndexParams;
import io.qdrant.client.grpc.Collections.StopwordsSet;
import io.qdrant.client.grpc.Collections.TextIndexParams;
import io.qdrant.client.grpc.Points.CreateFieldIndexCollection;
import io.qdrant.client.grpc.Points.FieldType;
import io.vecraft.edge.call.Checks;
import java.util.function.Supplier;

/** Reads the definitions of payload indexes. */
final class IndexForms {
  /** A field of {@link PayloadIndexParams} is named by the type of the index and this. */
  static final String PARAMS = "_index_params";

  static final Form<CreateFieldIndexCollection.Builder> CREATE =
      Form.request(CreateFieldIndexCollection::newBuilder)
          .without("field_type", "field_index_params")
          .field("field_schema", IndexForms::schema)
          .alias("field_type", "field_schema");

  private static final Form<StopwordsSet.Builder> STOP_WORDS = Form.of(StopwordsSet::newBuilder);
  private static final Form<Stemmer> STEMMER =
      new Form<>(Stemmer::new)
          .field("type", (in, stemmer) -> stemmer.type = in.json().text())
          .field("language", (in, stemmer) -> stemmer.language = in.json().text())
          .required("type");

  private static final class Stemmer {
    private String type = "";
    private String language = "";
  }

  private IndexForms() {}

  static void addTo(Forms forms) {
    PayloadIndexParams.Builder any = PayloadIndexParams.newBuilder();
    for (FieldDescriptor kind : PayloadIndexParams.getDescriptor().getFields()) {
      forms.add(params(any.newBuilderForField(kind).build()::newBuilderForType));
    }
    forms.add(params(KeywordIndexParams::newBuilder).field("prefix", IndexForms::prefix));
    forms.add(
        params(TextIndexParams::newBuilder)
            .optional("tokenizer")
            .field("stemmer", IndexForms::stemmer)
            .unsupported("scoring"));
    forms.add(
        StopwordsSet.getDefaultInstance(),
        in ->
            in.json().isText()
                ? StopwordsSet.newBuilder().addLanguages(in.json().text()).build()
                : STOP_WORDS.read(in).build());
  }

  /** The type is read before the other fields. */
  private static <B extends Message.Builder> Form<B> params(Supplier<B> builders) {
    return Form.of(builders).ignored("type").unsupported("nested");
  }

  private static void schema(Body in, CreateFieldIndexCollection.Builder index) {
    if (in.json().isText()) {
      index.setFieldTypeValue(FieldValues.choice(in, FieldType.getDescriptor()).getNumber());
      return;
    }
    // The type may follow the fields that depend on it, so the object is read twice.
    String path = in.json().path();
    byte[] schema = in.json().rawObject();
    EnumValueDescriptor type = in.again(schema, path, IndexForms::type);
    FieldDescriptor kind =
        PayloadIndexParams.getDescriptor()
            .findFieldByName(JsonNames.of(type).orElseThrow() + PARAMS);
    PayloadIndexParams.Builder params =
        index.setFieldTypeValue(type.getNumber()).getFieldIndexParamsBuilder();
    Message prototype = params.newBuilderForField(kind).getDefaultInstanceForType();
    params.setField(kind, in.again(schema, path, again -> again.message(prototype)));
  }

  private static EnumValueDescriptor type(Body in) {
    EnumValueDescriptor type = null;
    for (boolean more = in.firstField(); more; more = in.nextField()) {
      if (in.name().equals("type")) {
        type = FieldValues.choice(in, FieldType.getDescriptor());
      } else {
        in.json().raw();
      }
    }
    if (type == null) {
      throw Checks.invalid("missing field `type`", "");
    }
    return type;
  }

  private static void prefix(Body in, KeywordIndexParams.Builder keyword) {
    if (in.json().bool()) {
      keyword.setPrefix(KeywordPrefixParams.getDefaultInstance());
    }
  }

  private static void stemmer(Body in, TextIndexParams.Builder text) {
    Stemmer stemmer = STEMMER.read(in);
    if (stemmer.type.equals("snowball") && !stemmer.language.isEmpty()) {
      text.getStemmerBuilder().getSnowballBuilder().setLanguage(stemmer.language);
    } else if (stemmer.type.equals("none")) {
      text.getStemmerBuilder().setDisabled(DisabledStemmer.getDefaultInstance());
    } else {
      throw in.invalid("the type snowball with a language, or the type none, is required");
    }
  }
}
