package io.vecraft.edge.call;

import io.vecraft.common.error.VecraftException;
import io.vecraft.coordinator.read.QueryProcessor;
import io.vecraft.coordinator.read.QuerySpec;
import io.vecraft.edge.call.QueryParams.Unembedded;
import io.vecraft.proto.journal.NamedVector;
import io.vecraft.proto.query.QueryTree;
import io.vecraft.storage.rpc.WireBytes;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** Query trees, for REST and gRPC alike. Safe for concurrent use. */
public final class Queries {
  private static final String STRATEGY = "query";
  private static final Pattern OF_A_TREE =
      Pattern.compile(
          "(query|filters|k|offset|fields|facets|order_by|group_by|highlight|from_id|numeric_ids)\\b.*");

  private final ReadPath reads;
  private final TextEmbedder texts;
  private final BatchLimits limits;

  Queries(ReadPath reads, TextEmbedder texts, BatchLimits limits) {
    this.reads = reads;
    this.texts = texts;
    this.limits = limits;
  }

  /** Embeds the texts of the trees and runs them at one timestamp. Blocks. */
  public Pages run(Call call, String collection, QueryParams params, ReadParams read) {
    admit(call, collection, params);
    embed(call, collection, params.unembedded);
    Lookups.resolve(new Reads(reads), call, params.lookups, read);
    QuerySpec spec = spec(call, collection, params, read);
    return TreeRuns.run(reads.of(call), spec, STRATEGY, place -> field(place, params));
  }

  /**
   * The same for one tree that {@link QueryProcessor#queryAtOnce} answers. It is empty otherwise,
   * also after an error, and then has counted nothing.
   */
  public Optional<Pages> atOnce(Call call, String collection, QueryParams params, ReadParams read) {
    if (params.trees.size() > 1 || !params.unembedded.isEmpty() || !params.lookups.isEmpty()) {
      return Optional.empty();
    }
    try {
      admit(call, collection, params);
      return reads
          .of(call)
          .queryAtOnce(spec(call, collection, params, read))
          .map(answer -> TreeRuns.pages(answer, STRATEGY, place -> field(place, params)));
    } catch (VecraftException e) {
      return Optional.empty();
    }
  }

  private void admit(Call call, String collection, QueryParams params) {
    long hits = 0;
    for (QueryTree.Builder tree : params.trees) {
      hits += BatchLimits.hits(tree.getK(), tree);
    }
    limits.admit(call, collection, params.trees.size(), hits, params.isList() ? "queries" : "k");
  }

  private static QuerySpec spec(Call call, String collection, QueryParams params, ReadParams read) {
    List<QueryTree> trees = params.trees.stream().map(QueryTree.Builder::build).toList();
    return new QuerySpec(collection, trees, read.options(call));
  }

  private void embed(Call call, String collection, List<Unembedded> missing) {
    if (missing.isEmpty()) {
      return;
    }
    float[][] vectors =
        texts.embedQueries(
            call,
            collection,
            missing.stream().map(Unembedded::text).toList(),
            i -> missing.get(i).path() + ".text");
    for (int i = 0; i < vectors.length; i++) {
      missing.get(i).source().setVector(dense(vectors[i]));
    }
  }

  static NamedVector dense(float[] vector) {
    return NamedVector.newBuilder().setDense(WireBytes.of(vector)).build();
  }

  /** The coordinator numbers only several trees, and sees a vector where the client sent a text. */
  private static String field(String place, QueryParams params) {
    boolean unnumbered = params.isList() && OF_A_TREE.matcher(place).matches();
    String field = unnumbered ? "queries[0]." + place : place;
    for (Unembedded text : params.unembedded) {
      if (field.equals(text.path() + ".vector")) {
        return text.path() + ".text";
      }
    }
    String asId = field.replaceFirst("\\.vector$", ".id");
    return params.lookups.stream().anyMatch(lookup -> lookup.path().equals(asId)) ? asId : field;
  }
}
