/* The distance of a query to one row, with the bits of JavaKernels. */
#ifndef VECRAFT_ROWS_H
#define VECRAFT_ROWS_H

#include <immintrin.h>

#define ROW_AVX2 __attribute__((target("avx2,fma")))
#define ROW_INLINE ROW_AVX2 __attribute__((always_inline)) static inline

/* As in NativeKernels. Rows hold floats, but signed bytes for CODE_PRODUCT. */
enum row_kind { PRODUCT, SQUARED_DISTANCE, CODE_PRODUCT };

ROW_INLINE __m256 row_load(enum row_kind kind, const char *row, int j) {
  return kind == CODE_PRODUCT
             ? _mm256_cvtepi32_ps(_mm256_cvtepi8_epi32(_mm_loadl_epi64((const void *)(row + j))))
             : _mm256_loadu_ps((const float *)row + j);
}

ROW_INLINE __m256 row_add(enum row_kind kind, __m256 sum, const float *query, const char *row,
                          int j) {
  __m256 x = row_load(kind, row, j), q = _mm256_loadu_ps(query + j);
  if (kind == SQUARED_DISTANCE) {
    x = q = _mm256_sub_ps(x, q);
  }
  return _mm256_fmadd_ps(x, q, sum);
}

/* The sum of the lanes, by halves; upper has the last eight of sixteen. */
ROW_INLINE float row_total(int lanes, __m256 lower, __m256 upper) {
  __m256 eight = lanes == 16 ? _mm256_add_ps(lower, upper) : lower;
  __m128 four = _mm_add_ps(_mm256_castps256_ps128(eight), _mm256_extractf128_ps(eight, 1));
  __m128 two = _mm_add_ps(four, _mm_movehl_ps(four, four));
  return _mm_cvtss_f32(_mm_add_ss(two, _mm_movehdup_ps(two)));
}

ROW_INLINE float row_one(enum row_kind kind, int lanes, const float *query, int length,
                         const char *row) {
  __m256 lower = _mm256_setzero_ps(), upper = lower;
  for (int j = 0; j < length; j += lanes) {
    lower = row_add(kind, lower, query, row, j);
    if (lanes == 16) {
      upper = row_add(kind, upper, query, row, j + 8);
    }
  }
  return row_total(lanes, lower, upper);
}

#endif
