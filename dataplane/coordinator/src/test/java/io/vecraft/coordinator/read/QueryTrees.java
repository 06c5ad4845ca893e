package io.vecraft.coordinator.read;

import io.vecraft.index.filter.FilterParser;
import io.vecraft.proto.journal.NamedVector;
import io.vecraft.proto.query.FacetRequest;
import io.vecraft.proto.query.Fuse;
import io.vecraft.proto.query.GroupBy;
import io.vecraft.proto.query.Mmr;
import io.vecraft.proto.query.NearestSource;
import io.vecraft.proto.query.QueryNode;
import io.vecraft.proto.query.QueryPage;
import io.vecraft.proto.query.QueryTree;
import io.vecraft.proto.query.Recommend;
import io.vecraft.proto.query.Rescore;
import io.vecraft.proto.query.TextSource;
import io.vecraft.proto.storage.FilterNode;
import io.vecraft.proto.storage.SortKey;
import io.vecraft.storage.read.Include;
import io.vecraft.storage.read.WireFilters;
import io.vecraft.storage.rpc.WireBytes;
import java.util.List;
import java.util.stream.Stream;

/** Short forms of the messages of query trees. */
final class QueryTrees {
  private QueryTrees() {}

  static QueryTree.Builder tree(QueryNode.Builder node) {
    return all().setQuery(node);
  }

  /** The first ten records with their metadata. */
  static QueryTree.Builder all() {
    return QueryTree.newBuilder().setK(10).setInclude(Include.METADATA.message());
  }

  static QueryNode.Builder text(String words) {
    return QueryNode.newBuilder().setText(TextSource.newBuilder().setWords(words));
  }

  static NamedVector dense(float... values) {
    return NamedVector.newBuilder().setDense(WireBytes.of(values)).build();
  }

  /** An exact search, so that a model can predict it. */
  static NearestSource.Builder by(String using, NamedVector vector) {
    return NearestSource.newBuilder().setUsing(using).setVector(vector).setExact(true);
  }

  static QueryNode.Builder nearest(float... vector) {
    return nearest(by("", dense(vector)));
  }

  static QueryNode.Builder nearest(NearestSource.Builder source) {
    return QueryNode.newBuilder().setNearest(source);
  }

  static QueryNode.Builder fuse(QueryNode.Builder... nodes) {
    return fuse(Fuse.newBuilder(), nodes);
  }

  static QueryNode.Builder fuse(Fuse.Builder how, QueryNode.Builder... nodes) {
    Stream.of(nodes).forEach(how::addNodes);
    return QueryNode.newBuilder().setFuse(how);
  }

  static QueryNode.Builder rescore(QueryNode.Builder from, NearestSource.Builder by) {
    return QueryNode.newBuilder().setRescore(Rescore.newBuilder().setFrom(from).setBy(by));
  }

  static QueryNode.Builder mmr(QueryNode.Builder from, float diversity) {
    return QueryNode.newBuilder().setMmr(Mmr.newBuilder().setFrom(from).setDiversity(diversity));
  }

  static QueryNode.Builder recommend(String using, List<String> positive, List<String> negative) {
    var recommend = Recommend.newBuilder().setUsing(using);
    positive.forEach(id -> recommend.addPositiveBuilder().setId(id));
    negative.forEach(id -> recommend.addNegativeBuilder().setId(id));
    return QueryNode.newBuilder().setRecommend(recommend);
  }

  static FilterNode where(String sql) {
    return WireFilters.toWire(FilterParser.fromSql(sql));
  }

  static SortKey.Builder descending(String field) {
    return SortKey.newBuilder().addField(field).setDescending(true);
  }

  static FacetRequest.Builder facet(String field) {
    return FacetRequest.newBuilder().setField(field);
  }

  static GroupBy.Builder groups(String field, int size) {
    return GroupBy.newBuilder().setField(field).setSize(size);
  }

  static List<String> ids(QueryPage page) {
    return page.getHitsList().stream().map(hit -> hit.getRecord().getId()).toList();
  }
}
