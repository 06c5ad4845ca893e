/* The distance of a query to one row, with the bits of JavaKernels. */
#ifndef VECRAFT_ROWS_H
#define VECRAFT_ROWS_H

#include "lanes.h"

/* As in NativeKernels. */
enum row_kind { PRODUCT, SQUARED_DISTANCE, ABSOLUTE_DISTANCE };

INLINE f8 row_add(enum row_kind kind, f8 sum, const float *query, const char *row, int j) {
  f8 x = f8_load((const float *)row + j), q = f8_load(query + j);
  if (kind == ABSOLUTE_DISTANCE) {
    return f8_add(sum, f8_abs(f8_sub(x, q)));
  }
  if (kind == SQUARED_DISTANCE) {
    x = q = f8_sub(x, q);
  }
  return f8_fma(x, q, sum);
}

/* The sum of the lanes, by halves; upper has the last eight of sixteen. */
INLINE float row_total(int lanes, f8 lower, f8 upper) {
  return f8_sum(lanes == 16 ? f8_add(lower, upper) : lower);
}

INLINE float row_one(enum row_kind kind, int lanes, const float *query, int length,
                     const char *row) {
  f8 lower = f8_all(0), upper = lower;
  for (int j = 0; j < length; j += lanes) {
    lower = row_add(kind, lower, query, row, j);
    if (lanes == 16) {
      upper = row_add(kind, upper, query, row, j + 8);
    }
  }
  return row_total(lanes, lower, upper);
}

#endif
