/* The parts of edge_kernel.c that are written for x86-64. */
#include <cpuid.h>

#include "lanes.h"

#define AVX512 __attribute__((target("avx2,fma,avx512f")))

/* Bits of the registers that the processor and the operating system support: 0, 256 or 512. */
int vecraft_supported(void) {
  unsigned a, b, c, d, saved;
  const unsigned wanted = bit_OSXSAVE | bit_AVX | bit_FMA;
  if (!__get_cpuid(1, &a, &b, &c, &d) || (c & wanted) != wanted) {
    return 0;
  }
  __asm__ volatile("xgetbv" : "=a"(saved), "=d"(d) : "c"(0));
  const unsigned saved_256 = 0x06, saved_512 = 0xe6;
  if ((saved & saved_256) != saved_256 || !__get_cpuid_count(7, 0, &a, &b, &c, &d) ||
      (b & bit_AVX2) == 0) {
    return 0;
  }
  return (saved & saved_512) == saved_512 && (b & bit_AVX512F) != 0 ? 512 : 256;
}

SIMD static inline __m256 add_halves(__m256 total, __m256i sums) {
  __m128i both = _mm_add_epi16(_mm256_castsi256_si128(sums), _mm256_extracti128_si256(sums, 1));
  return _mm256_add_ps(total, _mm256_cvtepi32_ps(_mm256_cvtepu16_epi32(both)));
}

/* Adds the table's entries for each slot to totals. */
SIMD static inline void add_entries(const char *table, const char *codes, int bytes,
                                    __m256 totals[4]) {
  const __m256i nibble = _mm256_set1_epi8(15);
  __m256i s0 = _mm256_setzero_si256(), s1 = s0, s2 = s0, s3 = s0;
  for (int turn = 0; turn < bytes; turn += TURN) {
    __m256i low = _mm256_setzero_si256(), high = low;
    for (int i = 0; i < TURN; i += 32) {
      __m256i entries = _mm256_loadu_si256((const __m256i *)(table + turn + i));
      __m256i lower = _mm256_loadu_si256((const __m256i *)(codes + turn + i));
      __m256i upper = _mm256_srli_epi16(lower, 4);
      low = _mm256_add_epi8(low, _mm256_shuffle_epi8(entries, _mm256_and_si256(lower, nibble)));
      high = _mm256_add_epi8(high, _mm256_shuffle_epi8(entries, _mm256_and_si256(upper, nibble)));
    }
    s0 = _mm256_add_epi16(s0, low);
    s1 = _mm256_add_epi16(s1, _mm256_srli_epi16(low, 8));
    s2 = _mm256_add_epi16(s2, high);
    s3 = _mm256_add_epi16(s3, _mm256_srli_epi16(high, 8));
  }
  totals[0] = add_halves(totals[0], _mm256_sub_epi16(s0, _mm256_slli_epi16(s1, 8)));
  totals[1] = add_halves(totals[1], s1);
  totals[2] = add_halves(totals[2], _mm256_sub_epi16(s2, _mm256_slli_epi16(s3, 8)));
  totals[3] = add_halves(totals[3], s3);
}

/* As Beam.offer, without branches: the processor could not predict them. */
SIMD static inline void insert(float *keys, int32_t *nodes, int width, float key, int32_t node) {
  const __m256i lanes = _mm256_setr_epi32(0, 1, 2, 3, 4, 5, 6, 7);
  const __m256i rotation = _mm256_setr_epi32(7, 0, 1, 2, 3, 4, 5, 6);
  const __m256i eight = _mm256_set1_epi32(8);
  const __m256i new_node = _mm256_set1_epi32(node);
  const __m256 new_key = _mm256_set1_ps(key);
  /* Places are counted from the end, so that 0 can mean that the node has none. */
  const __m256i first = _mm256_sub_epi32(_mm256_set1_epi32(width + 8), lanes);
  __m256i place = first, known = _mm256_setzero_si256();
  for (int i = 0; i < width; i += 8) {
    __m256i same = _mm256_cmpeq_epi32(_mm256_load_si256((__m256i *)(nodes + i)), new_node);
    known = _mm256_or_si256(known, _mm256_and_si256(same, place));
    place = _mm256_sub_epi32(place, eight);
  }
  known = _mm256_or_si256(known, _mm256_permute2x128_si256(known, known, 1));
  known = _mm256_or_si256(known, _mm256_shuffle_epi32(known, 0x4e));
  known = _mm256_or_si256(known, _mm256_shuffle_epi32(known, 0xb1));
  __m256 carried_keys = new_key, carried_nodes = new_key;
  place = first;
  for (int i = 0; i < width; i += 8) {
    __m256 old_keys = _mm256_load_ps(keys + i);
    __m256 old_nodes = _mm256_load_ps((float *)(nodes + i));
    __m256 rotated_keys = _mm256_permutevar8x32_ps(old_keys, rotation);
    __m256 rotated_nodes = _mm256_permutevar8x32_ps(old_nodes, rotation);
    __m256 left_keys = _mm256_blend_ps(rotated_keys, carried_keys, 1);
    __m256 left_nodes = _mm256_blend_ps(rotated_nodes, carried_nodes, 1);
    __m256 shifted = _mm256_cmp_ps(left_keys, new_key, _CMP_GT_OQ);
    __m256 changed = _mm256_andnot_ps(_mm256_castsi256_ps(_mm256_cmpgt_epi32(known, place)),
                                      _mm256_cmp_ps(old_keys, new_key, _CMP_GT_OQ));
    left_keys = _mm256_max_ps(left_keys, new_key);
    left_nodes = _mm256_blendv_ps(_mm256_castsi256_ps(new_node), left_nodes, shifted);
    _mm256_store_ps(keys + i, _mm256_blendv_ps(old_keys, left_keys, changed));
    _mm256_store_ps((float *)(nodes + i), _mm256_blendv_ps(old_nodes, left_nodes, changed));
    carried_keys = rotated_keys;
    carried_nodes = rotated_nodes;
    place = _mm256_sub_epi32(place, eight);
  }
}

/* As insert, in one pass. */
AVX512 static inline void insert_512(float *keys, int32_t *nodes, int width, float key,
                                     int32_t node) {
  const __m512i new_node = _mm512_set1_epi32(node);
  const __m512 new_key = _mm512_set1_ps(key);
  __m512i carried_keys = _mm512_castps_si512(new_key), carried_nodes = new_node;
  /* All bits until the node's old place is passed. */
  unsigned before = ~0u;
  for (int i = 0; i < width; i += 16) {
    __m512 old_keys = _mm512_load_ps(keys + i);
    __m512i old_nodes = _mm512_load_si512(nodes + i);
    unsigned same = _mm512_cmpeq_epi32_mask(old_nodes, new_node);
    __mmask16 up_to_same = (__mmask16)((same ^ (same - 1)) & before);
    __mmask16 changed = _mm512_mask_cmp_ps_mask(up_to_same, old_keys, new_key, _CMP_GT_OQ);
    before &= -(unsigned)(same == 0);
    __m512 left_keys =
        _mm512_castsi512_ps(_mm512_alignr_epi32(_mm512_castps_si512(old_keys), carried_keys, 15));
    __mmask16 shifted = _mm512_cmp_ps_mask(left_keys, new_key, _CMP_GT_OQ);
    __m512i left_nodes = _mm512_mask_alignr_epi32(new_node, shifted, old_nodes, carried_nodes, 15);
    _mm512_store_ps(keys + i, _mm512_mask_max_ps(old_keys, changed, left_keys, new_key));
    _mm512_store_si512(nodes + i, _mm512_mask_mov_epi32(old_nodes, changed, left_nodes));
    carried_keys = _mm512_castps_si512(old_keys);
    carried_nodes = old_nodes;
  }
}
