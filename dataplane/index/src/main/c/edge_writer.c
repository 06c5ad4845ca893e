/*
 * EdgeCodes.put for x86-64 with AVX2 and FMA. It writes the same neighbours and bits; the two
 * numbers of a slot may differ by rounding. No library is used.
 */
#include <immintrin.h>
#include <stdint.h>

#include "edge_block.h"

#define AVX2 __attribute__((target("avx2,fma")))

/* The processor keeps the order of stores; this makes the compiler keep it too. */
#define IN_ORDER() __asm__ volatile("" ::: "memory")

struct edge {
  float add, scale;
};

/* A bit for each slot of a block that holds one of the ordinals; free slots hold -1. */
AVX2 static inline uint32_t slots_of(const char *block, const int32_t *ordinals, int count) {
  uint32_t slots = 0;
  for (int part = 0; part < SLOTS / 8; part++) {
    __m256i held = _mm256_sub_epi32(_mm256_loadu_si256((const __m256i *)block + part),
                                    _mm256_set1_epi32(1));
    __m256i same = _mm256_setzero_si256();
    for (int i = 0; i < count; i++) {
      same = _mm256_or_si256(same, _mm256_cmpeq_epi32(held, _mm256_set1_epi32(ordinals[i])));
    }
    slots |= (uint32_t)_mm256_movemask_ps(_mm256_castsi256_ps(same)) << 8 * part;
  }
  return slots;
}

AVX2 static inline double sum_of_lanes(__m256 lanes) {
  __m128 four = _mm_add_ps(_mm256_castps256_ps128(lanes), _mm256_extractf128_ps(lanes, 1));
  __m128 two = _mm_add_ps(four, _mm_movehl_ps(four, four));
  return _mm_cvtss_f32(_mm_add_ss(two, _mm_movehdup_ps(two)));
}

/* As EdgeCodes.Edge.between. */
AVX2 static inline struct edge between(const float *from, const float *to, int length, int l2) {
  const __m256 sign = _mm256_set1_ps(-0.0f);
  __m256 sum = _mm256_setzero_ps(), squared = sum, signed_sum = sum, product = sum;
  for (int j = 0; j < length; j += 8) {
    __m256 c = _mm256_loadu_ps(from + j), o = _mm256_loadu_ps(to + j), r = _mm256_sub_ps(o, c);
    __m256 flip = _mm256_andnot_ps(_mm256_cmp_ps(o, c, _CMP_GT_OQ), sign);
    sum = _mm256_add_ps(sum, _mm256_andnot_ps(sign, r));
    squared = _mm256_fmadd_ps(r, r, squared);
    product = _mm256_fmadd_ps(r, c, product);
    signed_sum = _mm256_add_ps(signed_sum, _mm256_xor_ps(c, flip));
  }
  double distance = sum_of_lanes(squared), size = sum_of_lanes(sum);
  if (size == 0) {
    return (struct edge){0, 0};
  }
  double factor = distance / size, along = factor * sum_of_lanes(signed_sum);
  struct edge edge = {(float)(l2 ? distance + 2 * along : along - sum_of_lanes(product)),
                      (float)((l2 ? -4 : -2) * factor)};
  return __builtin_isfinite(edge.add) && __builtin_isfinite(edge.scale)
             ? edge
             : (struct edge){-__builtin_inff(), 0};
}

/* As EdgeCodes.write: searches read the block meanwhile. */
AVX2 static inline void write_slot(char *block, int slot, int32_t neighbour, struct edge edge,
                                   const float *from, const float *to, int length) {
  float *add = (float *)(block + ADDS) + slot;
  *add = __builtin_inff();
  IN_ORDER();
  const int shift = slot >> 4 << 2, kept = 0xf0 >> shift;
  uint8_t *at = (uint8_t *)block + CODES + 2 * (slot & 7) + (slot >> 3 & 1);
  for (int j = 0; j < length; j += 8, at += SLOTS) {
    int bits = _mm256_movemask_ps(
        _mm256_cmp_ps(_mm256_loadu_ps(to + j), _mm256_loadu_ps(from + j), _CMP_GT_OQ));
    at[0] = (uint8_t)((at[0] & kept) | (bits & 15) << shift);
    at[SLOTS / 2] = (uint8_t)((at[SLOTS / 2] & kept) | bits >> 4 << shift);
  }
  ((float *)(block + SCALES))[slot] = edge.scale;
  ((int32_t *)block)[slot] = neighbour + 1;
  IN_ORDER();
  *add = edge.add;
}

/* A slot, and how far its neighbour is; without a block if there is none. */
struct place {
  char *block;
  int slot;
  float distance;
};

/* As EdgeCodes.farthestOther. */
AVX2 static inline struct place farthest_other(char *block, int blocks, long block_bytes,
                                               const int32_t *links, int count) {
  struct place farthest = {0, 0, -1};
  for (int i = 0; i < blocks; i++, block += block_bytes) {
    for (uint32_t left = ~slots_of(block, links, count); left != 0; left &= left - 1) {
      int slot = __builtin_ctz(left);
      float distance = __builtin_fabsf(((const float *)(block + SCALES))[slot]);
      if (distance > farthest.distance) {
        farthest = (struct place){block, slot, distance};
      }
    }
  }
  return farthest;
}

/* Returns whether the row, whose first block is given, has changed. */
AVX2 int vecraft_put_edge(char *first, int blocks, int length, int l2, int32_t neighbour,
                          const float *from, const float *to, const int32_t *links, int count) {
  const long block_bytes = CODES + 4L * length;
  const int32_t none = -1;
  for (char *block = first; block < first + blocks * block_bytes; block += block_bytes) {
    if (slots_of(block, &neighbour, 1) != 0) {
      return 0;
    }
    uint32_t unused = slots_of(block, &none, 1);
    if (unused != 0) {
      write_slot(block, __builtin_ctz(unused), neighbour, between(from, to, length, l2), from, to,
                 length);
      return 1;
    }
  }
  struct place place = farthest_other(first, blocks, block_bytes, links, count);
  struct edge edge = between(from, to, length, l2);
  int wanted = __builtin_fabsf(edge.scale) < place.distance;
  for (int i = 0; i < count; i++) {
    wanted |= links[i] == neighbour;
  }
  if (place.block == 0 || !wanted) {
    return 0;
  }
  write_slot(place.block, place.slot, neighbour, edge, from, to, length);
  return 1;
}
