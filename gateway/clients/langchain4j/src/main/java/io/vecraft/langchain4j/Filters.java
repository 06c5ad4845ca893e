package io.vecraft.langchain4j;

import dev.langchain4j.exception.UnsupportedFeatureException;
import dev.langchain4j.store.embedding.filter.Filter;
import dev.langchain4j.store.embedding.filter.comparison.ContainsString;
import dev.langchain4j.store.embedding.filter.comparison.IsEqualTo;
import dev.langchain4j.store.embedding.filter.comparison.IsGreaterThan;
import dev.langchain4j.store.embedding.filter.comparison.IsGreaterThanOrEqualTo;
import dev.langchain4j.store.embedding.filter.comparison.IsIn;
import dev.langchain4j.store.embedding.filter.comparison.IsLessThan;
import dev.langchain4j.store.embedding.filter.comparison.IsLessThanOrEqualTo;
import dev.langchain4j.store.embedding.filter.comparison.IsNotEqualTo;
import dev.langchain4j.store.embedding.filter.comparison.IsNotIn;
import dev.langchain4j.store.embedding.filter.logical.And;
import dev.langchain4j.store.embedding.filter.logical.Not;
import dev.langchain4j.store.embedding.filter.logical.Or;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/** Translates the filters of LangChain4j. */
final class Filters {
  private Filters() {}

  static io.vecraft.client.Filter of(Filter filter) {
    if (filter instanceof IsEqualTo is) {
      return io.vecraft.client.Filter.eq(path(is.key()), is.comparisonValue());
    } else if (filter instanceof IsNotEqualTo is) {
      return io.vecraft.client.Filter.ne(path(is.key()), is.comparisonValue());
    } else if (filter instanceof IsGreaterThan is) {
      return io.vecraft.client.Filter.gt(path(is.key()), is.comparisonValue());
    } else if (filter instanceof IsGreaterThanOrEqualTo is) {
      return io.vecraft.client.Filter.gte(path(is.key()), is.comparisonValue());
    } else if (filter instanceof IsLessThan is) {
      return io.vecraft.client.Filter.lt(path(is.key()), is.comparisonValue());
    } else if (filter instanceof IsLessThanOrEqualTo is) {
      return io.vecraft.client.Filter.lte(path(is.key()), is.comparisonValue());
    } else if (filter instanceof IsIn is) {
      return io.vecraft.client.Filter.in(path(is.key()), is.comparisonValues());
    } else if (filter instanceof IsNotIn is) {
      return io.vecraft.client.Filter.notIn(path(is.key()), is.comparisonValues());
    } else if (filter instanceof ContainsString is) {
      return io.vecraft.client.Filter.contains(path(is.key()), is.comparisonValue());
    } else if (filter instanceof And) {
      return io.vecraft.client.Filter.and(operands(filter));
    } else if (filter instanceof Or) {
      return io.vecraft.client.Filter.or(operands(filter));
    } else if (filter instanceof Not not) {
      return io.vecraft.client.Filter.not(of(not.expression()));
    }
    throw new UnsupportedFeatureException(
        "Vecraft cannot apply a filter of "
            + filter.getClass().getName()
            + "; build it with MetadataFilterBuilder");
  }

  /** A chain such as {@code a.or(b).or(c)} becomes one level, because a server limits the depth. */
  private static io.vecraft.client.Filter[] operands(Filter chain) {
    var operands = new ArrayList<io.vecraft.client.Filter>();
    var pending = new ArrayDeque<>(List.of(chain));
    while (!pending.isEmpty()) {
      Filter next = pending.pop();
      if (chain instanceof And && next instanceof And and) {
        pending.push(and.right());
        pending.push(and.left());
      } else if (chain instanceof Or && next instanceof Or or) {
        pending.push(or.right());
        pending.push(or.left());
      } else {
        operands.add(of(next));
      }
    }
    return operands.toArray(io.vecraft.client.Filter[]::new);
  }

  private static String path(String key) {
    return io.vecraft.client.Filter.path(Segments.storedKey(key));
  }
}
