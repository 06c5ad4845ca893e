/*
 * The products of a CodeKernel. They are sums of whole numbers, so the order of the additions does
 * not matter. Lengths are multiples of 16.
 */
#include "lanes.h"

/* As in CodeKernel: so many products have a sum that fits 32 bits. */
enum { CODE_PIECE = 512 };

/* Memory is kept busy by a number of bytes in flight, so short rows are prefetched further ahead. */
enum { CODE_BYTES_AHEAD = 2048, CODE_ROWS_AHEAD_MIN = 3 };

/* As CodeKernel.round. */
SIMD float vecraft_round(const float *restrict numbers, int length, int16_t *restrict into) {
  union bits {
    float number;
    int32_t whole;
  } largest = {0x1p-110f};
  int32_t most = largest.whole;
  for (int i = 0; i < length; i++) {
    int32_t magnitude = (union bits){numbers[i]}.whole & INT32_MAX;
    most = magnitude > most ? magnitude : most;
  }
  largest.whole = most;
  if (!__builtin_isfinite(largest.number)) {
    return __builtin_nanf("");
  }
  const float factor = INT16_MAX / largest.number;
  for (int i = 0; i < length; i++) {
    /* This sum has the rounded number in its last bits. */
    into[i] = (int16_t)(union bits){numbers[i] * factor + 0x1.8p23f}.whole;
  }
  return largest.number / INT16_MAX;
}

#if defined(__x86_64__)

INLINE __m256i sixteen_products(const int16_t *query, const int8_t *row) {
  return _mm256_madd_epi16(_mm256_cvtepi8_epi16(_mm_loadu_si128((const void *)row)),
                           _mm256_loadu_si256((const void *)query));
}

INLINE int32_t piece_product(const int16_t *query, const int8_t *row, const int8_t *next,
                             int length) {
  __m256i sums = _mm256_setzero_si256();
  int i = 0;
  for (; i + 64 <= length; i += 64) {
    __builtin_prefetch(next + i);
    for (int j = 0; j < 64; j += 16) {
      sums = _mm256_add_epi32(sums, sixteen_products(query + i + j, row + i + j));
    }
  }
  for (; i < length; i += 16) {
    sums = _mm256_add_epi32(sums, sixteen_products(query + i, row + i));
  }
  __m128i four = _mm_add_epi32(_mm256_castsi256_si128(sums), _mm256_extracti128_si256(sums, 1));
  __m128i two = _mm_add_epi32(four, _mm_shuffle_epi32(four, 0x4e));
  return _mm_cvtsi128_si32(_mm_add_epi32(two, _mm_shuffle_epi32(two, 0xb1)));
}

#else

INLINE int32_t piece_product(const int16_t *query, const int8_t *row, const int8_t *next,
                             int length) {
  int32x4_t a = vdupq_n_s32(0), b = a, c = a, d = a;
  for (int i = 0; i < length; i += 16) {
    __builtin_prefetch(next + i);
    int8x16_t codes = vld1q_s8(row + i);
    int16x8_t low = vmovl_s8(vget_low_s8(codes)), high = vmovl_high_s8(codes);
    int16x8_t first = vld1q_s16(query + i), second = vld1q_s16(query + i + 8);
    a = vmlal_s16(a, vget_low_s16(low), vget_low_s16(first));
    b = vmlal_high_s16(b, low, first);
    c = vmlal_s16(c, vget_low_s16(high), vget_low_s16(second));
    d = vmlal_high_s16(d, high, second);
  }
  return vaddvq_s32(vaddq_s32(vaddq_s32(a, b), vaddq_s32(c, d)));
}

#endif

/* Prefetches next meanwhile, with the numbers that follow its codes and decode them. */
INLINE float code_product(const int16_t *query, int length, const int8_t *row, const int8_t *next) {
  float total = 0;
  for (int at = 0; at < length; at += CODE_PIECE) {
    int piece = length - at < CODE_PIECE ? length - at : CODE_PIECE;
    total += (float)piece_product(query + at, row + at, next + at, piece);
  }
  __builtin_prefetch(next + length - 1);
  __builtin_prefetch(next + length);
  return total;
}

SIMD float vecraft_code_product(const int16_t *query, int length, const int8_t *row) {
  return code_product(query, length, row, row);
}

/* The products with rows[from] to rows[to - 1]. */
SIMD void vecraft_code_products(const int16_t *query, int length, const int8_t *const *rows,
                                int from, int to, float *into) {
  const int by_bytes = CODE_BYTES_AHEAD / (length + 16);
  const int ahead = by_bytes > CODE_ROWS_AHEAD_MIN ? by_bytes : CODE_ROWS_AHEAD_MIN;
  for (int i = from; i < to && i < from + ahead; i++) {
    for (int at = 0; at < length + 64; at += 64) {
      __builtin_prefetch(rows[i] + (at < length ? at : length));
    }
  }
  for (int i = from; i < to; i++) {
    int next = i + ahead < to ? i + ahead : i;
    into[i] = code_product(query, length, rows[i], rows[next]);
  }
}
