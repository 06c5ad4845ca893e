/* Products of a query with rows of 4-bit codes. NibbleKernel has the layout. */
#include "lanes.h"

enum { ROWS_AHEAD = 4, BYTES_OF_LINE = 64, BYTES_AFTER_CODES = 16 };

INLINE void prefetch_nibbles(const char *row, int bytes) {
  for (int at = 0; at < bytes + BYTES_AFTER_CODES; at += BYTES_OF_LINE) {
    __builtin_prefetch(row + at);
  }
  /* Rows do not begin at a line. */
  __builtin_prefetch(row + bytes + BYTES_AFTER_CODES - 1);
}

#if defined(__x86_64__)
INLINE int32_t nibble_product(const int16_t *query, int words, const char *row) {
  __m256i mask = _mm256_set1_epi16(15), sum = _mm256_setzero_si256();
  for (int word = 0; word < words; word += 16) {
    __m256i codes = _mm256_loadu_si256((const void *)(row + 2 * word));
    for (int part = 0; part < 4; part++) {
      __m256i some = _mm256_and_si256(_mm256_srli_epi16(codes, 4 * part), mask);
      __m256i numbers = _mm256_loadu_si256((const void *)(query + part * words + word));
      sum = _mm256_add_epi32(sum, _mm256_madd_epi16(some, numbers));
    }
  }
  __m128i four = _mm_add_epi32(_mm256_castsi256_si128(sum), _mm256_extracti128_si256(sum, 1));
  __m128i two = _mm_add_epi32(four, _mm_unpackhi_epi64(four, four));
  return _mm_cvtsi128_si32(_mm_add_epi32(two, _mm_srli_epi64(two, 32)));
}
#else
INLINE int32_t nibble_product(const int16_t *query, int words, const char *row) {
  int32x4_t low = vdupq_n_s32(0), high = low;
  for (int word = 0; word < words; word += 8) {
    int16x8_t codes = vreinterpretq_s16_u8(vld1q_u8((const uint8_t *)row + 2 * word));
    for (int part = 0; part < 4; part++, codes = vshrq_n_s16(codes, 4)) {
      int16x8_t some = vandq_s16(codes, vdupq_n_s16(15));
      int16x8_t numbers = vld1q_s16(query + part * words + word);
      low = vmlal_s16(low, vget_low_s16(some), vget_low_s16(numbers));
      high = vmlal_high_s16(high, some, numbers);
    }
  }
  return vaddvq_s32(vaddq_s32(low, high));
}
#endif

/* The products of rows[from] to rows[to - 1]; words is a multiple of 16. */
SIMD void vecraft_nibbles(const int16_t *query, int words, const char *const *rows, int from,
                          int to, int32_t *into) {
  for (int i = from; i < to && i < from + ROWS_AHEAD; i++) {
    prefetch_nibbles(rows[i], 2 * words);
  }
  for (int i = from; i < to; i++) {
    if (i + ROWS_AHEAD < to) {
      prefetch_nibbles(rows[i + ROWS_AHEAD], 2 * words);
    }
    into[i] = nibble_product(query, words, rows[i]);
  }
}
