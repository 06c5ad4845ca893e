package io.vecraft.coordinator.query;

import io.vecraft.storage.read.AnswerSize;
import io.vecraft.storage.read.Facets;

/** The limits and defaults of query trees. */
public final class QueryLimits {
  /** Trees in one call. */
  public static final int QUERIES_MAX = 100;

  public static final int NODES_MAX = 16;
  public static final int LEVELS_MAX = 8;

  /** UTF-16 units of the words of a text node that are read. */
  public static final int WORDS_LENGTH_MAX = 65_536;

  /** Different terms by which a text node ranks in one field. */
  public static final int TERMS_MAX = 1_024;

  /** Of a node; also the bound of {@code offset + k}, and of the records that groups look at. */
  public static final int CANDIDATES_MAX = 10_000;

  /** Of a node below another one, unless {@code k} is larger. */
  public static final int CANDIDATES_DEFAULT = 100;

  /** Of a text node directly below a boost. */
  public static final int BOOSTED_TEXT_CANDIDATES = 1_000;

  /** Of one node. */
  public static final int BOOSTS_MAX = 8;

  /** Of all sources of all trees in one call. */
  public static final int CALL_CANDIDATES_MAX = NODES_MAX * CANDIDATES_MAX;

  /** Of a graph search; a gateway has a lower limit unless that is raised. */
  public static final int EF_MAX = 1_000_000;

  /** Positive and negative examples of a recommendation together. */
  public static final int EXAMPLES_MAX = 100;

  /** Records of other collections whose vectors one call uses. */
  public static final int LOOKUPS_MAX = 1_000;

  public static final int RRF_K_DEFAULT = 60;
  public static final float DIVERSITY_DEFAULT = 0.5f;

  /** Paths in {@code fields}, and in those of a highlight. */
  public static final int FIELDS_MAX = 100;

  public static final int FACETS_MAX = 32;
  public static final int FACET_VALUES_MAX = Facets.VALUES_MAX;
  public static final int FACET_VALUES_DEFAULT = 10;
  public static final int SORT_KEYS_MAX = 8;
  public static final int GROUP_SIZE_MAX = 100;

  /** Passages of one field of a hit. */
  public static final int PASSAGES_MAX = 20;

  public static final int PASSAGES_DEFAULT = 3;

  /** Code points of a passage. */
  public static final int PASSAGE_LENGTH_MAX = 10_000;

  public static final int PASSAGE_LENGTH_DEFAULT = 160;

  /** Of the records that one call reads, and of its answer. */
  public static final int ANSWER_BYTES_MAX = AnswerSize.BYTES_MAX;

  /** Passages of its text that a hit shows. */
  public static final int HIT_PASSAGES_MAX = 20;

  private QueryLimits() {}
}
