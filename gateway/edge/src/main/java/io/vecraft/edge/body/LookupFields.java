package io.vecraft.edge.body;

import io.vecraft.edge.json.JsonIn;
import io.vecraft.edge.search.QueryParams;
import io.vecraft.proto.query.NearestSource;
import io.vecraft.proto.query.Recommend;
import java.util.List;
import java.util.Optional;

/** The field {@code lookup} of one node: where the records of its ids are. For one thread. */
final class LookupFields {
  static final String ABOUT = "Reads the vectors of ids from another collection or vector";

  static final Table<LookupFields> TABLE =
      new Table<LookupFields>("Lookup")
          .field(
              "collection",
              Types.COLLECTION,
              (lookup, name) -> lookup.collection = Optional.of(name),
              "Has the records; the caller must be allowed to read them")
          .needs("collection")
          .field(
              "using",
              Types.STRING,
              (lookup, name) -> lookup.using = Optional.of(name),
              "The name of their vector; when absent, that of the node");

  private final QueryParams params;
  private final String path;
  private Optional<String> collection = Optional.empty();
  private Optional<String> using = Optional.empty();

  /** For the {@code nearest} or {@code recommend} at that path. */
  LookupFields(QueryParams params, String path) {
    this.params = params;
    this.path = path;
  }

  void read(JsonIn in, Bodies bodies) {
    TABLE.read(in, bodies, this);
  }

  /** Follows the other fields of the node. */
  void applyTo(NearestSource.Builder nearest) {
    if (collection.isPresent() && nearest.hasId()) {
      String vector = using.orElse(nearest.getUsing());
      params.lookUp(collection.get(), vector, nearest.getId(), nearest::setVector, path + ".id");
    }
  }

  /** Follows the other fields of the node. */
  void applyTo(Recommend.Builder recommend) {
    if (collection.isPresent()) {
      String vector = using.orElse(recommend.getUsing());
      lookUp(recommend.getPositiveBuilderList(), vector, path + ".positive");
      lookUp(recommend.getNegativeBuilderList(), vector, path + ".negative");
    }
  }

  private void lookUp(List<Recommend.Example.Builder> examples, String vector, String list) {
    for (int i = 0; i < examples.size(); i++) {
      Recommend.Example.Builder example = examples.get(i);
      if (example.hasId()) {
        String at = list + "[" + i + "]";
        params.lookUp(collection.orElseThrow(), vector, example.getId(), example::setVector, at);
      }
    }
  }
}
