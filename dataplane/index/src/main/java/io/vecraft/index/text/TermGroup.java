package io.vecraft.index.text;

import java.util.List;

/**
 * Alternatives for some words of a query, which are scored as one term. A record's frequency is the
 * sum over the members and the completions.
 *
 * @param members the terms of each; a member has the least of their frequencies
 * @param prefix unless it is empty, the spellings that begin with it are completions
 * @param start of the words in the query, in UTF-16 units
 * @param end exclusive
 */
public record TermGroup(List<List<String>> members, String prefix, int start, int end) {
  boolean covers(int offset) {
    return start <= offset && offset < end;
  }

  boolean isCompletedBy(String spelling) {
    return !prefix.isEmpty() && spelling.startsWith(prefix);
  }
}
