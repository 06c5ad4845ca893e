package io.vecraft.index.text;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/** Rules of synonyms, as each analysis reads them. Safe for many threads. */
public final class Thesaurus {
  public static final Thesaurus EMPTY = new Thesaurus(List.of());

  /**
   * Words of a query that are a member of some rules.
   *
   * @param members of all those rules
   */
  record Match(List<Piece> pieces, List<List<String>> members) {}

  /** A node of the trie of all members; it has synonyms if a member ends here. */
  private record Node(Map<String, Node> next, List<List<List<String>>> rules) {
    Node() {
      this(new HashMap<>(), new ArrayList<>());
    }
  }

  private final List<? extends List<String>> rules;
  private final Map<Analysis, Node> tries = new ConcurrentHashMap<>();

  /** Each rule lists texts that mean the same. */
  public Thesaurus(List<? extends List<String>> rules) {
    this.rules = rules;
  }

  /** The matches among the pieces of a query, from left to right, each as long as possible. */
  List<Match> matches(Analysis analysis, List<Piece> pieces) {
    if (rules.isEmpty()) {
      return List.of();
    }
    Node root = tries.computeIfAbsent(analysis, this::trie);
    List<List<Piece>> words = words(pieces);
    List<Match> matches = new ArrayList<>();
    for (int from = 0; from < words.size(); ) {
      Optional<Match> match = longest(root, words.subList(from, words.size()));
      match.ifPresent(matches::add);
      from += match.map(found -> found.pieces.size()).orElse(1);
    }
    return matches;
  }

  private static Optional<Match> longest(Node root, List<List<Piece>> words) {
    Optional<Match> longest = Optional.empty();
    List<Piece> way = new ArrayList<>();
    Node node = root;
    for (List<Piece> forms : words) {
      Map<String, Node> next = node.next;
      Optional<Piece> form = forms.stream().filter(f -> next.containsKey(f.term())).findFirst();
      if (form.isEmpty()) {
        break;
      }
      way.add(form.get());
      node = Objects.requireNonNull(next.get(form.get().term()));
      if (!node.rules.isEmpty()) {
        var members = node.rules.stream().flatMap(List::stream).distinct().toList();
        longest = Optional.of(new Match(List.copyOf(way), members));
      }
    }
    return longest;
  }

  private Node trie(Analysis analysis) {
    var root = new Node();
    for (List<String> rule : rules) {
      List<List<String>> members =
          rule.stream()
              .map(text -> words(analysis.queryPieces(text)))
              .filter(words -> !words.isEmpty())
              .map(words -> words.stream().map(forms -> forms.getFirst().term()).toList())
              .toList();
      for (List<String> member : members) {
        Node node = root;
        for (String term : member) {
          node = node.next.computeIfAbsent(term, _ -> new Node());
        }
        node.rules.add(members);
      }
    }
    return root;
  }

  /** The forms of each word without its parts. In scripts without spaces a pair is a word. */
  private static List<List<Piece>> words(List<Piece> pieces) {
    List<List<Piece>> words = new ArrayList<>();
    for (Piece piece : Words.withoutPairedCharacters(pieces, false)) {
      if (piece.kind() != Piece.Kind.PART || words.isEmpty()) {
        words.add(new ArrayList<>(List.of(piece)));
      } else if (piece.isFormOf(words.getLast().getFirst())) {
        words.getLast().add(piece);
      }
    }
    return words;
  }
}
