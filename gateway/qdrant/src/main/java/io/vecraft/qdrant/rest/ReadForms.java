package io.vecraft.qdrant.rest;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.qdrant.client.grpc.Points.CountPoints;
import io.qdrant.client.grpc.Points.FacetCounts;
import io.qdrant.client.grpc.Points.GetPoints;
import io.qdrant.client.grpc.Points.LookupLocation;
import io.qdrant.client.grpc.Points.Mmr;
import io.qdrant.client.grpc.Points.OrderBy;
import io.qdrant.client.grpc.Points.PayloadExcludeSelector;
import io.qdrant.client.grpc.Points.PayloadIncludeSelector;
import io.qdrant.client.grpc.Points.Query;
import io.qdrant.client.grpc.Points.QueryBatchPoints;
import io.qdrant.client.grpc.Points.QueryPointGroups;
import io.qdrant.client.grpc.Points.QueryPoints;
import io.qdrant.client.grpc.Points.RecommendBatchPoints;
import io.qdrant.client.grpc.Points.RecommendPointGroups;
import io.qdrant.client.grpc.Points.RecommendPoints;
import io.qdrant.client.grpc.Points.ScrollPoints;
import io.qdrant.client.grpc.Points.SearchBatchPoints;
import io.qdrant.client.grpc.Points.SearchParams;
import io.qdrant.client.grpc.Points.SearchPointGroups;
import io.qdrant.client.grpc.Points.SearchPoints;
import io.qdrant.client.grpc.Points.SparseIndices;
import io.qdrant.client.grpc.Points.SparseVector;
import io.qdrant.client.grpc.Points.StartFrom;
import io.qdrant.client.grpc.Points.VectorInput;
import io.qdrant.client.grpc.Points.VectorsSelector;
import io.qdrant.client.grpc.Points.WithLookup;
import io.qdrant.client.grpc.Points.WithPayloadSelector;
import io.qdrant.client.grpc.Points.WithVectorsSelector;
import io.vecraft.edge.json.JsonIn;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads queries, searches and the other reads. */
final class ReadForms {
  static final Form<GetPoints.Builder> GET = Form.request(GetPoints::newBuilder).required("ids");
  static final Form<ScrollPoints.Builder> SCROLL = Form.request(ScrollPoints::newBuilder);
  static final Form<CountPoints.Builder> COUNT = Form.request(CountPoints::newBuilder);
  static final Form<FacetCounts.Builder> FACET = Form.request(FacetCounts::newBuilder);

  static final Form<QueryPoints.Builder> QUERY = Form.request(QueryPoints::newBuilder);
  static final Form<QueryBatchPoints.Builder> QUERY_BATCH = batch(QueryBatchPoints::newBuilder);
  static final Form<QueryPointGroups.Builder> QUERY_GROUPS =
      Form.request(QueryPointGroups::newBuilder);

  static final Form<SearchPoints.Builder> SEARCH =
      search(SearchPoints::newBuilder, SearchPoints.Builder::addVector);
  static final Form<SearchBatchPoints.Builder> SEARCH_BATCH = batch(SearchBatchPoints::newBuilder);
  static final Form<SearchPointGroups.Builder> SEARCH_GROUPS =
      search(SearchPointGroups::newBuilder, SearchPointGroups.Builder::addVector);

  static final Form<RecommendPoints.Builder> RECOMMEND = recommend(RecommendPoints::newBuilder);
  static final Form<RecommendBatchPoints.Builder> RECOMMEND_BATCH =
      batch(RecommendBatchPoints::newBuilder);
  static final Form<RecommendPointGroups.Builder> RECOMMEND_GROUPS =
      recommend(RecommendPointGroups::newBuilder);

  private static final Form<Query.Builder> KINDS =
      Form.of(Query::newBuilder)
          .without("nearest_with_mmr")
          .field("nearest", ReadForms::nearest)
          .field("mmr", ReadForms::mmr)
          .field(
              "formula",
              (in, query) -> query.getFormulaBuilder().setExpression(FormulaForms.expression(in)))
          .field(
              "defaults",
              (in, query) -> query.getFormulaBuilder().putAllDefaults(ValueForms.payload(in)))
          .unsupported("discover", "context", "relevance_feedback")
          .oneOf("nearest", "recommend", "order_by", "fusion", "rrf", "sample", "formula")
          .atMostOneOf("mmr", "recommend", "order_by", "fusion", "rrf", "sample", "formula")
          .atMostOneOf("defaults", "nearest", "recommend", "order_by", "fusion", "rrf", "sample");

  private static final List<String> QUERY_FIELDS =
      Stream.concat(KINDS.names().stream(), VectorForms.FIELDS.stream()).toList();
  private static final Form<OrderBy.Builder> ORDER = Form.of(OrderBy::newBuilder);
  private static final Form<WithLookup.Builder> LOOKUP = Form.of(WithLookup::newBuilder);
  private static final Form<WithPayloadSelector.Builder> PAYLOAD_KEYS =
      Form.of(WithPayloadSelector::newBuilder).without("enable").oneOf("include", "exclude");

  private static final Form<Target> NAMED_TARGET =
      new Form<>(Target::new)
          .field("name", (in, target) -> target.name = in.json().text())
          .field("vector", (in, target) -> target.read(in))
          .required("name", "vector");

  /** The vector of a search. */
  private static final class Target {
    private @Nullable String name;
    private float[] dense = {};
    private @Nullable SparseVector sparse;

    Target read(Body in) {
      if (in.json().isObject()) {
        sparse = VectorForms.sparse(in);
      } else {
        dense = in.dense();
      }
      return this;
    }
  }

  /** Adds a number to a list of floats without boxing it. */
  @FunctionalInterface
  private interface FloatSink<B> {
    void add(B builder, float value);
  }

  private ReadForms() {}

  static void addTo(Forms forms) {
    forms.add(QUERY);
    forms.add(SEARCH);
    forms.add(RECOMMEND);
    forms.add(Query.getDefaultInstance(), ReadForms::query);
    forms.add(Form.of(SearchParams::newBuilder).field("idf", (in, _) -> globalIdf(in)));
    forms.add(
        Form.of(LookupLocation::newBuilder)
            .alias("collection", "collection_name")
            .alias("vector", "vector_name")
            .without("collection_name", "vector_name")
            .required("collection"));
    forms.add(OrderBy.getDefaultInstance(), ReadForms::order);
    forms.add(StartFrom.getDefaultInstance(), ReadForms::start);
    forms.add(WithLookup.getDefaultInstance(), ReadForms::lookup);
    forms.add(WithPayloadSelector.getDefaultInstance(), ReadForms::withPayload);
    forms.add(WithVectorsSelector.getDefaultInstance(), ReadForms::withVectors);
    forms.addBare(
        PayloadIncludeSelector.getDefaultInstance(),
        PayloadExcludeSelector.getDefaultInstance(),
        VectorsSelector.getDefaultInstance());
  }

  private static <B extends Message.Builder> Form<B> batch(Supplier<B> builders) {
    return Form.request(builders).required("searches");
  }

  private static <B extends Message.Builder> Form<B> search(
      Supplier<B> builders, FloatSink<B> vector) {
    Descriptor type = builders.get().getDescriptorForType();
    FieldDescriptor name = type.findFieldByName("vector_name");
    FieldDescriptor indices = type.findFieldByName("sparse_indices");
    return Form.request(builders)
        .without("vector_name", "sparse_indices")
        .alias("top", "limit")
        .field(
            "vector",
            (in, search) -> {
              Target target = in.json().isObject() ? NAMED_TARGET.read(in) : new Target().read(in);
              if (target.name != null) {
                search.setField(name, target.name);
              }
              for (float value : target.dense) {
                vector.add(search, value);
              }
              SparseVector sparse = target.sparse;
              if (sparse != null) {
                sparse.getValuesList().forEach(value -> vector.add(search, value));
                search.setField(
                    indices,
                    SparseIndices.newBuilder().addAllData(sparse.getIndicesList()).build());
              }
            })
        .required("vector");
  }

  /** JSON has ids and vectors in one list of examples, the messages in two. */
  private static <B extends Message.Builder> Form<B> recommend(Supplier<B> builders) {
    Descriptor type = builders.get().getDescriptorForType();
    Form<B> form = Form.request(builders).alias("top", "limit");
    for (String side : List.of("positive", "negative")) {
      FieldDescriptor ids = type.findFieldByName(side);
      FieldDescriptor vectors = type.findFieldByName(side + "_vectors");
      form.without(vectors.getName())
          .field(
              side,
              (in, request) -> {
                JsonIn json = in.json();
                in.items(() ->
                    json.isArray() || json.isObject()
                        ? request.addRepeatedField(vectors, VectorForms.vector(in))
                        : request.addRepeatedField(ids, ValueForms.id(in)));
              });
    }
    return form;
  }

  /** A vector or an id alone is short for the nearest points. */
  private static Query query(Body in) {
    if (!in.json().isObject()) {
      return Query.newBuilder().setNearest(VectorForms.input(in)).build();
    }
    boolean any = in.firstField(QUERY_FIELDS);
    return any && VectorForms.FIELDS.contains(in.name())
        ? Query.newBuilder().setNearest(VectorForms.restOfInput(in, true)).build()
        : KINDS.readRest(in, any).build();
  }

  private static void nearest(Body in, Query.Builder query) {
    VectorInput target = VectorForms.input(in);
    if (query.hasNearestWithMmr()) {
      query.getNearestWithMmrBuilder().setNearest(target);
    } else {
      query.setNearest(target);
    }
  }

  private static void mmr(Body in, Query.Builder query) {
    VectorInput target = query.getNearest();
    query
        .getNearestWithMmrBuilder()
        .setNearest(target)
        .setMmr(in.message(Mmr.getDefaultInstance()));
  }

  /** The statistics of the whole collection are the default, and the only ones. */
  private static void globalIdf(Body in) {
    if (!in.json().isText() || !in.json().text().equals("global")) {
      throw in.unsupported();
    }
  }

  private static OrderBy order(Body in) {
    return in.json().isText()
        ? OrderBy.newBuilder().setKey(in.json().text()).build()
        : ORDER.read(in).build();
  }

  private static StartFrom start(Body in) {
    if (in.json().isText()) {
      return StartFrom.newBuilder().setTimestamp(ValueForms.time(in)).build();
    }
    Number number = in.json().anyNumber();
    return number instanceof Integer || number instanceof Long
        ? StartFrom.newBuilder().setInteger(number.longValue()).build()
        : StartFrom.newBuilder().setFloat(number.doubleValue()).build();
  }

  private static WithLookup lookup(Body in) {
    return in.json().isText()
        ? WithLookup.newBuilder().setCollection(in.json().text()).build()
        : LOOKUP.read(in).build();
  }

  private static WithPayloadSelector withPayload(Body in) {
    if (in.json().isObject()) {
      return PAYLOAD_KEYS.read(in).build();
    }
    WithPayloadSelector.Builder with = WithPayloadSelector.newBuilder();
    return in.json().isArray()
        ? with.setInclude(in.message(PayloadIncludeSelector.getDefaultInstance())).build()
        : with.setEnable(in.json().bool()).build();
  }

  private static WithVectorsSelector withVectors(Body in) {
    WithVectorsSelector.Builder with = WithVectorsSelector.newBuilder();
    return in.json().isArray()
        ? with.setInclude(in.message(VectorsSelector.getDefaultInstance())).build()
        : with.setEnable(in.json().bool()).build();
  }
}
