/* The two passes of QueryTable over a rotated query, with the same bits. */
#include "lanes.h"

#if defined(__x86_64__)

/* The bits of the largest sum of four magnitudes; length is a multiple of 8. */
SIMD int32_t vecraft_widest(const float *rotated, int length) {
  const __m256i magnitude = _mm256_set1_epi32(INT32_MAX);
  __m256i widest = _mm256_setzero_si256();
  for (int i = 0; i < length; i += 8) {
    __m256 x = _mm256_and_ps(_mm256_loadu_ps(rotated + i), _mm256_castsi256_ps(magnitude));
    x = _mm256_add_ps(x, _mm256_permute_ps(x, 0xb1));
    x = _mm256_add_ps(x, _mm256_permute_ps(x, 0x4e));
    widest = _mm256_max_epi32(widest, _mm256_and_si256(_mm256_castps_si256(x), magnitude));
  }
  return _mm_cvtsi128_si32(
      _mm_max_epi32(_mm256_castsi256_si128(widest), _mm256_extracti128_si256(widest, 1)));
}

/* Writes four bytes of entries for each number; returns the sum of the rounded magnitudes. */
SIMD int32_t vecraft_entries(const float *rotated, int length, float factor, char *entries) {
  /* A number adds its positive part (byte 0) where its bit is set, else its negative part. */
  const __m256i picks[4] = {
      _mm256_set1_epi16(0x0001),
      _mm256_set1_epi32(0x04040505),
      _mm256_set1_epi64x(0x0808080809090909),
      _mm256_setr_epi64x(0x0d0d0d0d0d0d0d0d, 0x0c0c0c0c0c0c0c0c, 0x0d0d0d0d0d0d0d0d,
                         0x0c0c0c0c0c0c0c0c),
  };
  const __m256i zero = _mm256_setzero_si256();
  __m256i total = zero;
  for (int i = 0; i < length; i += 8) {
    __m256i x =
        _mm256_cvtps_epi32(_mm256_mul_ps(_mm256_loadu_ps(rotated + i), _mm256_set1_ps(factor)));
    __m256i positive = _mm256_max_epi32(x, zero);
    __m256i parts = _mm256_or_si256(positive, _mm256_slli_epi32(_mm256_sub_epi32(positive, x), 8));
    __m256i sums = zero;
    for (int number = 0; number < 4; number++) {
      sums = _mm256_add_epi8(sums, _mm256_shuffle_epi8(parts, picks[number]));
    }
    _mm256_storeu_si256((__m256i *)(entries + 4 * i), sums);
    total = _mm256_add_epi32(total, _mm256_abs_epi32(x));
  }
  __m128i four = _mm_add_epi32(_mm256_castsi256_si128(total), _mm256_extracti128_si256(total, 1));
  four = _mm_hadd_epi32(four, four);
  return _mm_cvtsi128_si32(_mm_hadd_epi32(four, four));
}

#else

int32_t vecraft_widest(const float *rotated, int length) {
  const int32x4_t magnitude = vdupq_n_s32(INT32_MAX);
  int32x4_t widest = vdupq_n_s32(0);
  for (int i = 0; i < length; i += 8) {
    f8 x = f8_abs(f8_load(rotated + i));
    float32x4_t pairs = vpaddq_f32(x.low, x.high), fours = vpaddq_f32(pairs, pairs);
    widest = vmaxq_s32(widest, vandq_s32(vreinterpretq_s32_f32(fours), magnitude));
  }
  return vmaxvq_s32(widest);
}

int32_t vecraft_entries(const float *rotated, int length, float factor, char *entries) {
  static const uint8_t picks[4][16] = {
      {1, 0, 1, 0, 1, 0, 1, 0, 1, 0, 1, 0, 1, 0, 1, 0},
      {5, 5, 4, 4, 5, 5, 4, 4, 5, 5, 4, 4, 5, 5, 4, 4},
      {9, 9, 9, 9, 8, 8, 8, 8, 9, 9, 9, 9, 8, 8, 8, 8},
      {13, 13, 13, 13, 13, 13, 13, 13, 12, 12, 12, 12, 12, 12, 12, 12},
  };
  int32x4_t total = vdupq_n_s32(0);
  for (int i = 0; i < length; i += 4) {
    int32x4_t x = vcvtnq_s32_f32(vmulq_n_f32(vld1q_f32(rotated + i), factor));
    int32x4_t positive = vmaxq_s32(x, vdupq_n_s32(0));
    uint8x16_t parts =
        vreinterpretq_u8_s32(vorrq_s32(positive, vshlq_n_s32(vsubq_s32(positive, x), 8)));
    uint8x16_t sums = vdupq_n_u8(0);
    for (int number = 0; number < 4; number++) {
      sums = vaddq_u8(sums, vqtbl1q_u8(parts, vld1q_u8(picks[number])));
    }
    vst1q_u8((uint8_t *)entries + 4 * i, sums);
    total = vaddq_s32(total, vabsq_s32(x));
  }
  return vaddvq_s32(total);
}

#endif
