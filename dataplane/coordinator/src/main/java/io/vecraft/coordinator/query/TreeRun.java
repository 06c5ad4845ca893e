package io.vecraft.coordinator.query;

import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.Warning;
import io.vecraft.coordinator.NamedField;
import io.vecraft.index.filter.FieldPath;
import io.vecraft.index.filter.Filter;
import io.vecraft.proto.journal.CollectionState;
import io.vecraft.proto.query.QueryNode;
import io.vecraft.proto.query.QueryPage;
import io.vecraft.proto.query.QueryTree;
import io.vecraft.storage.read.AnswerSize;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/** One tree on its way through the steps: sources, fusion, order, groups, offset, k. */
final class TreeRun {
  private final QueryTree asked;
  private final QueryTree request;
  private final Place place;
  private final TreeState tree;
  private final int end;
  private final Order order;
  private final Optional<Filter> filter;
  private final FacetCounter facets;
  private final Optional<Groups> groups;
  private final Optional<Node> root;
  private final List<Source> sources;
  private final List<Node> leaves;
  private final PageHits hits;
  private Optional<String> nextId = Optional.empty();

  /** Checks the tree at that place; no shard is asked. */
  TreeRun(QueryTree asked, CollectionState collection, Place place, Rounds rounds) {
    this.asked = asked;
    this.request =
        asked.hasByPassage()
            ? PassageRanking.ofRecords(asked, collection.getDefinition(), place)
            : asked;
    this.place = place;
    this.tree = new TreeState(rounds);
    this.end = checkedEnd(request, place);
    this.order = order(request, place, tree);
    this.facets = new FacetCounter(request, place.at("facets"), tree);
    this.groups =
        request.hasGroupBy()
            ? Optional.of(new Groups(request, place.at("group_by"), rounds))
            : Optional.empty();
    var nodes = new NodeReader(request, collection, tree);
    this.filter = nodes.filter(request.hasFilter(), request.getFilter(), place);
    this.root =
        request.hasQuery()
            ? Optional.of(nodes.root(place.at("query"), defaultCandidates(), filter))
            : Optional.empty();
    this.sources = nodes.sources();
    this.leaves = nodes.leaves();
    this.hits = new PageHits(request, sources, collection.getDefinition(), place, tree);
  }

  private static Order order(QueryTree request, Place place, TreeState tree) {
    if (!isById(request) && (request.getNumericIds() || request.hasFromId())) {
      String option = request.hasFromId() ? "from_id" : "numeric_ids";
      throw place
          .at(option)
          .invalid(option + " belongs to records by id; leave out query and order_by");
    }
    return new Order(
        request.getOrderByList(),
        request.getNumericIds(),
        request.hasFromId() ? Optional.of(request.getFromId()) : Optional.empty(),
        place.at("order_by"),
        tree);
  }

  private static boolean isFirstPage(QueryTree request) {
    return request.getK() > 0 && request.getOffset() == 0 && !request.hasGroupBy();
  }

  private static boolean isById(QueryTree request) {
    return !request.hasQuery() && request.getOrderByCount() == 0;
  }

  private static int checkedEnd(QueryTree request, Place place) {
    int k = place.at("k").atMost(request.getK(), QueryLimits.CANDIDATES_MAX, "k");
    if (k == 0 && request.getFacetsCount() == 0 && !request.getTotal()) {
      throw place.at("k").invalid("k must be 1 or more, unless the query has facets or total");
    }
    long end = Integer.toUnsignedLong(request.getOffset()) + k;
    if (end > QueryLimits.CANDIDATES_MAX) {
      throw place
          .at("offset")
          .error(
              ErrorCode.LIMIT_EXCEEDED,
              "offset + k is %d, the limit is %d; narrow the query with a filter, or read all records with a scroll"
                  .formatted(end, QueryLimits.CANDIDATES_MAX));
    }
    return (int) end;
  }

  /** It never depends on the offset, so that all pages are cut from the same list. */
  private int defaultCandidates() {
    // Words alone are sorted and counted over all matches; a threshold comes as near as it can.
    return wantsAllMatches()
        ? QueryLimits.CANDIDATES_MAX
        : Math.max(QueryLimits.CANDIDATES_DEFAULT, asked.getK());
  }

  private boolean wantsAllMatches() {
    return request.getQuery().hasText() && (isSorted() || facets.countsMatches());
  }

  private boolean isSorted() {
    return request.getOrderByCount() > 0;
  }

  /** About how many records the tree asks its sources for. */
  int candidates() {
    if (leaves.isEmpty() || allMatches().isPresent()) {
      return end;
    }
    return Math.max(end, leaves.stream().mapToInt(s -> s.options().candidates()).sum());
  }

  /** The records of the query, if a shard can tell for each one alone whether it is among them. */
  private Optional<SortedListing> allMatches() {
    if (root.isEmpty()) {
      return Optional.of(new SortedListing(filter, Optional.empty(), order, tree.rounds()));
    }
    if (root.get() instanceof Source source
        && source.search() instanceof TextSearch text
        && !source.options().bounded()
        && !request.getQuery().hasMinScore()) {
      return Optional.of(
          new SortedListing(
              source.options().filter(), Optional.of(text.query()), order, tree.rounds()));
    }
    return Optional.empty();
  }

  /**
   * Asks for the first round; the others follow from its results.
   *
   * @param alone whether the call has no other tree
   */
  void start(boolean alone) {
    // Counts and orders of all matches must see the corrected words too.
    if (sources.size() == 1
        && sources.getFirst().search() instanceof TextSearch text
        && (isSorted() || facets.countsMatches())) {
      text.correct(() -> search(alone));
    } else {
      search(alone);
    }
  }

  private void search(boolean alone) {
    facets.countFilter(filter);
    Optional<SortedListing> matches = allMatches();
    // One more record names the next page.
    int depth = groups.map(Groups::firstDepth).orElse(isById(request) ? end + 1 : end);
    if (matches.isPresent()) {
      facets.countMatches(matches.get().filter(), matches.get().text());
      Listing listing = root.isEmpty() || isSorted() ? matches.get() : sources.getFirst();
      if (request.getK() > 0) {
        if (listing instanceof Source && isFirstPage(request)) {
          hits.beginsSource(false);
        }
        listing.read(depth, Optional.empty(), list -> cutPage(list, depth, Optional.of(listing)));
      }
    } else if (root.orElseThrow() instanceof Source source
        && !source.options().bounded()
        && !isSorted()) {
      // Only a walk of a graph finds better records by looking for more.
      boolean needsNoMore =
          request.getShortFirstPage() || (!source.hasDistances() && !asked.hasByPassage());
      if (needsNoMore && isFirstPage(request) && !facets.countsMatches()) {
        hits.beginsSource(alone && source.hasDistances());
        source.read(end, Optional.empty(), list -> cutPage(list, end, Optional.empty()));
      } else {
        readSource(source, Math.max(depth, source.options().candidates()));
      }
    } else {
      root.orElseThrow().rank(this::arrange);
    }
  }

  /** A source alone can be read beyond its candidates, as no score depends on them. */
  private void readSource(Source source, int depth) {
    int candidates = source.options().candidates();
    QueryNode node = request.getQuery();
    // A shard that is scanned for many records may be walked for few.
    boolean mayWalk =
        source.hasDistances() && !node.getNearest().getExact() && !node.getRecommend().getExact();
    if (!mayWalk || groups.isPresent()) {
      source.read(
          depth,
          Optional.empty(),
          list -> {
            countCandidates(list.first(candidates));
            cutPage(list, depth, Optional.of(source));
          });
      return;
    }
    source.read(
        candidates,
        Optional.empty(),
        list -> {
          countCandidates(list);
          int k = request.getK();
          if (request.getShortFirstPage() && k > 0 && k < candidates) {
            source.read(
                k, Optional.empty(), first -> readOn(source, list.after(first), candidates));
          } else {
            readOn(source, list, candidates);
          }
        });
  }

  /**
   * A longer walk may find a record that a shorter one has missed, which would shift all ranks. So
   * every page reads to the same depths in turn, and each of these only adds records at the end.
   */
  private void readOn(Source source, Ranking known, int depth) {
    if (depth >= end || !known.cut()) {
      cutPage(known.sorted(request.getOffset(), end), depth, Optional.empty());
    } else {
      int next = Math.min(2 * depth, QueryLimits.CANDIDATES_MAX);
      source.read(next, Optional.empty(), list -> readOn(source, list.after(known), next));
    }
  }

  /** The words below a boost at the root, if nothing narrows their matches. */
  private Optional<TextSearch> boostedWords() {
    QueryNode node = request.getQuery();
    if (node.getBoost().getFromCount() != 1 || node.hasMinScore()) {
      return Optional.empty();
    }
    QueryNode from = node.getBoost().getFrom(0);
    return from.hasText() && !from.hasMinScore() && !sources.getFirst().options().bounded()
        ? Optional.of((TextSearch) sources.getFirst().search())
        : Optional.empty();
  }

  private void countCandidates(Ranking candidates) {
    Optional<TextSearch> boosted = boostedWords();
    if (boosted.isPresent()) {
      facets.countMatches(
          sources.getFirst().options().filter(), Optional.of(boosted.get().query()));
      if (isSorted() && candidates.cut()) {
        tree.warn(
            Warning.BEYOND_CANDIDATES,
            place.at("order_by"),
            "order_by covers only the %d candidates of the boost; leave the boost out to sort all matches"
                .formatted(candidates.hits().size()));
      }
      return;
    }
    facets.countCandidates(candidates);
    if (candidates.cut() && wantsAllMatches() && !sources.getFirst().options().bounded()) {
      tree.warn(
          Warning.BEYOND_CANDIDATES,
          place.at("query").at("min_score"),
          ("order_by, facets and total cover only the best %d records, and more may reach min_score;"
                  + " raise it, or leave it out to cover all matches")
              .formatted(candidates.hits().size()));
    }
  }

  private void arrange(Ranking candidates) {
    countCandidates(candidates);
    int depth = deepestLeaf();
    if (groups.isEmpty()) {
      warnOfEnd(candidates, depth);
    }
    if (isSorted()) {
      SortedListing.sort(
          candidates, order, tree.rounds(), sorted -> cutPage(sorted, depth, Optional.empty()));
      return;
    }
    List<Source> open = groups.isEmpty() ? List.of() : root.orElseThrow().openSources();
    cutPage(
        candidates,
        depth,
        open.isEmpty() ? Optional.empty() : Optional.of(new FusedListing(candidates, open)));
  }

  private int deepestLeaf() {
    int depth = 0;
    for (Node leaf : leaves) {
      depth = Math.max(depth, leaf.options().candidates());
    }
    return depth;
  }

  private void warnOfEnd(Ranking candidates, int depth) {
    int size = candidates.hits().size();
    int offset = request.getOffset();
    if (offset > 0 && end > size && (candidates.cut() || offset >= depth)) {
      tree.warn(
          Warning.BEYOND_CANDIDATES,
          place.at("offset"),
          ("the page ends at %d, but the query has only %d candidates; for later pages raise"
                  + " candidates, to the same number on every page")
              .formatted(end, size));
    }
  }

  /**
   * The last steps.
   *
   * @param listing where groups find more records than the list, read to that depth, has
   */
  private void cutPage(Ranking list, int depth, Optional<Listing> listing) {
    if (request.getK() == 0) {
      return;
    }
    if (asked.hasByPassage()) {
      new PassageRanking(asked, hits, listing, tree, place).read(list, 0, end);
      return;
    }
    if (groups.isEmpty()) {
      if (isById(request) && list.hits().size() > end) {
        nextId = Optional.of(list.hits().get(end).id());
      }
      List<Candidate> first = list.first(end).hits();
      int from = Math.min(request.getOffset(), first.size());
      hits.read(Map.of(Groups.NO_VALUE, first.subList(from, first.size())));
      return;
    }
    Consumer<Groups.Page> found =
        page -> {
          if (page.cut()) {
            warnOfGroups(listing.isPresent(), list);
          }
          if (groups.get().foundNoValue()) {
            tree.warn(
                Warning.FIELD_MISSING,
                place.at("group_by"),
                "none of the best records has a value in the field of group_by, so they "
                    + (request.getGroupBy().getDiscrete() ? "are left out" : "form one group"));
          }
          hits.read(page.groups());
        };
    groups.get().find(list, depth, listing, found);
  }

  private void warnOfGroups(boolean widened, Ranking list) {
    String cause =
        widened
            ? "the search for them ended after %d records, which is the limit; narrow the query with a filter"
                .formatted(QueryLimits.CANDIDATES_MAX)
            : "they were formed from the query's %d candidates; raise candidates"
                .formatted(list.hits().size());
    tree.warn(
        Warning.GROUPS_INCOMPLETE,
        place.at("group_by"),
        "groups or their records may be missing: " + cause);
  }

  /** What may be missing in the records, once all rounds have run. */
  Set<NamedField> fields() {
    for (Source source : sources) {
      // The records may have their text under another name than the definition expects.
      if (!source.hasFound() && source.search() instanceof TextSearch text) {
        text.query()
            .getFieldsList()
            .forEach(field ->
                tree.names(
                    FieldPath.parse(field.getField()).asTextField().getLast(), place.at("query")));
      }
    }
    return tree.fields();
  }

  List<Warning> warnings() {
    long pending = 0;
    for (Source source : sources) {
      pending = Math.max(pending, source.pending());
    }
    if (pending > 0) {
      tree.warn(
          Warning.VECTORS_PENDING,
          place.at("query"),
          pending == 1
              ? "1 record waits for its vectors, and is found only by its words"
              : "%d records wait for their vectors, and are found only by their words"
                  .formatted(pending));
    }
    return tree.warnings();
  }

  /**
   * The page, once all rounds have run.
   *
   * @param bytesBefore of the earlier pages of the call
   */
  QueryPage page(long bytesBefore) {
    QueryPage.Builder builder = tree.newPage();
    hits.addTo(builder, bytesBefore);
    if (asked.hasByPassage()) {
      PassageRanking.cut(builder, asked);
    }
    facets.addTo(builder);
    nextId.ifPresent(builder::setNextId);
    QueryPage page = builder.build();
    if (!hits.onlyLargeCount()) {
      AnswerSize.check(bytesBefore + page.getSerializedSize());
    }
    return page;
  }
}
