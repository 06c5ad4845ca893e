/*
 * Distances of a query to rows. Unlike the Vector API they are fast before the JVM has compiled
 * anything, and they prefetch.
 *
 * JavaKernels computes the same bits. The order of its additions depends on the lanes of the JVM's
 * vectors, so the functions take those, 8 or 16, as an argument. Lengths are multiples of them.
 */
#include "rows.h"

enum { GROUP = 4 };

/* Prefetches the next rows while it compares GROUP of them, whose additions overlap. */
INLINE void group(enum row_kind kind, int lanes, const float *query, int length,
                  const char *const rows[2 * GROUP], float totals[GROUP]) {
  f8 sums[GROUP][2];
  for (int r = 0; r < GROUP; r++) {
    sums[r][0] = sums[r][1] = f8_all(0);
  }
  for (int j = 0; j < length; j += 16) {
    for (int r = 0; r < GROUP; r++) {
      __builtin_prefetch(rows[GROUP + r] + 4 * j);
      sums[r][0] = row_add(kind, sums[r][0], query, rows[r], j);
      sums[r][lanes / 16] = row_add(kind, sums[r][lanes / 16], query, rows[r], j + 8);
    }
  }
  for (int r = 0; r < GROUP; r++) {
    totals[r] = row_total(lanes, sums[r][0], sums[r][1]);
  }
}

INLINE void groups(enum row_kind kind, int lanes, const float *query, int length,
                   const char *const *rows, int count, float *into) {
  for (int i = 0; i < count; i += GROUP) {
    if (i == count - 1) {
      into[i] = row_one(kind, lanes, query, length, rows[i]);
      return;
    }
    const char *some[2 * GROUP];
    for (int r = 0; r < 2 * GROUP; r++) {
      some[r] = rows[i + r < count ? i + r : count - 1];
    }
    float totals[GROUP];
    group(kind, lanes, query, length, some, totals);
    for (int r = 0; r < GROUP; r++) {
      into[i + r < count ? i + r : count - 1] = totals[r];
    }
  }
}

/* Each kind and number of lanes gets a loop in which both are constants. */
#define BY_LANES(function, kind, ...) \
  (lanes == 8 ? function(kind, 8, __VA_ARGS__) : function(kind, 16, __VA_ARGS__))
#define BY_KIND(function, ...)                                                   \
  (kind == PRODUCT            ? BY_LANES(function, PRODUCT, __VA_ARGS__)          \
   : kind == SQUARED_DISTANCE ? BY_LANES(function, SQUARED_DISTANCE, __VA_ARGS__) \
                              : BY_LANES(function, ABSOLUTE_DISTANCE, __VA_ARGS__))

/* Compares rows[from] to rows[to - 1]; length is a multiple of 16. */
SIMD void vecraft_rows(int kind, int lanes, const float *query, int length,
                       const char *const *rows, int from, int to, float *into) {
  BY_KIND(groups, query, length, rows + from, to - from, into + from);
}

SIMD float vecraft_row(int kind, int lanes, const float *query, int length, const char *row) {
  return BY_KIND(row_one, query, length, row);
}

SIMD float vecraft_dot(int lanes, const float *a, const float *b, int length) {
  return BY_LANES(row_one, PRODUCT, a, length, (const char *)b);
}

/* Copies the numbers or codes of a row, each times factor. */
SIMD void vecraft_copy(int of_codes, const char *row, float factor, float *into, int length) {
  for (int j = 0; j < length; j += 8) {
    f8 x = of_codes ? f8_of_signed_bytes(row + j) : f8_load((const float *)row + j);
    f8_store(into + j, f8_mul(x, f8_all(factor)));
  }
}

SIMD float vecraft_sum(int lanes, const float *numbers, int length) {
  f8 lower = f8_all(0), upper = lower;
  for (int j = 0; j < length; j += lanes) {
    lower = f8_add(lower, f8_load(numbers + j));
    if (lanes == 16) {
      upper = f8_add(upper, f8_load(numbers + j + 8));
    }
  }
  return row_total(lanes, lower, upper);
}
