package io.vecraft.edge.search;

import com.google.common.base.CharMatcher;
import com.google.common.base.Splitter;
import io.vecraft.common.error.VecraftException;
import io.vecraft.coordinator.read.QueryAnswer;
import io.vecraft.coordinator.read.QueryProcessor;
import io.vecraft.coordinator.read.QuerySpec;
import io.vecraft.edge.call.BatchLimits;
import io.vecraft.edge.call.Call;
import io.vecraft.edge.call.ReadParams;
import io.vecraft.edge.read.Pages;
import io.vecraft.edge.read.ReadPath;
import io.vecraft.edge.read.Reads;
import io.vecraft.edge.search.QueryParams.Unembedded;
import io.vecraft.edge.text.TextEmbedder;
import io.vecraft.proto.journal.NamedVector;
import io.vecraft.proto.query.QueryTree;
import io.vecraft.storage.rpc.WireBytes;
import java.util.List;
import java.util.Optional;

/** Query trees, for REST and gRPC alike. Safe for concurrent use. */
public final class Queries {
  private static final String STRATEGY = "query";

  /** The fields that each query of a list has by itself. */
  private static final List<String> OF_A_TREE =
      List.of(
          "query",
          "filters",
          "k",
          "offset",
          "fields",
          "facets",
          "order_by",
          "rerank",
          "group_by",
          "highlight",
          "passages",
          "from_id",
          "numeric_ids");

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

    keepTextsToRerank(params);
    return texts.preparing(call, () -> answer(call, collection, params, read));
  }

  private Pages answer(Call call, String collection, QueryParams params, ReadParams read) {
    embed(call, collection, read, params.unembedded);
    Lookups.resolve(new Reads(reads), call, params.lookups, read);
    QuerySpec spec = spec(call, collection, params, read);
    return pages(RequestFields.read(reads.of(call), spec, place -> field(place, params)));
  }

  /**
   * The same for one tree that {@link QueryProcessor#atOnce} answers. It is empty otherwise, also
   * after an error, and then has counted nothing.
   */
  public Optional<Pages> atOnce(Call call, String collection, QueryParams params, ReadParams read) {
    if (params.trees.size() > 1 || !params.unembedded.isEmpty() || !params.lookups.isEmpty()) {
      return Optional.empty();
    }
    try {
      admit(call, collection, params);
      return reads
          .of(call)
          .atOnce(spec(call, collection, params, read))
          .map(answer -> pages(RequestFields.named(answer, place -> field(place, params))));
    } catch (VecraftException e) {
      return Optional.empty();
    }
  }

  private static Pages pages(QueryAnswer answer) {
    return Pages.of(answer, Pages.Shape.QUERY, Optional.of(STRATEGY));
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

  private void embed(Call call, String collection, ReadParams read, List<Unembedded> missing) {
    if (missing.isEmpty()) {
      return;
    }
    float[][] vectors =
        texts.embedQueries(
            call,
            collection,
            read,
            missing.stream().map(Unembedded::text).toList(),
            i -> missing.get(i).path() + ".text");
    for (int i = 0; i < vectors.length; i++) {
      missing.get(i).source().setVector(dense(vectors[i]));
    }
  }

  /** A tree has only the vector of a text that is embedded, and a reranker needs the text. */
  private static void keepTextsToRerank(QueryParams params) {
    for (int i = 0; i < params.trees.size(); i++) {
      QueryTree.Builder tree = params.trees.get(i);
      if (tree.hasRerank()) {
        String place = params.isList() ? "queries[" + i + "]" : "";
        params.unembedded.stream()
            .filter(text -> text.path().startsWith(place))
            .findFirst()
            .ifPresent(text -> tree.getRerankBuilder().setQuery(text.text()));
      }
    }
  }

  public static NamedVector dense(float[] vector) {
    return NamedVector.newBuilder().setDense(WireBytes.of(vector)).build();
  }

  /** The coordinator numbers only several trees, and sees vectors in place of texts and lookups. */
  private static String field(String place, QueryParams params) {
    var fields = new RequestFields();
    for (Unembedded text : params.unembedded) {
      fields.made(text.path() + ".vector", text.path() + ".text");
    }
    for (QueryParams.Lookup lookup : params.lookups) {
      if (lookup.path().endsWith(".id")) {
        fields.made(
            lookup.path().substring(0, lookup.path().lastIndexOf('.')) + ".vector", lookup.path());
      }
    }
    String key = Splitter.on(CharMatcher.anyOf(".[")).split(place).iterator().next();
    return fields.of(params.isList() && OF_A_TREE.contains(key) ? "queries[0]." + place : place);
  }
}
