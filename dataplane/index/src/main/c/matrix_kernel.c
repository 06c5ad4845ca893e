/*
 * The squared distances of a MatrixKernel. The products are sums of whole numbers, so every
 * instruction set gives the same bits. No library is used.
 */
#include "lanes.h"
#include "matrix_row.h"

#define ALWAYS_INLINE __attribute__((always_inline)) static inline
#define UNROLLED _Pragma("GCC unroll 8")

/* As in MatrixKernel. */
enum { BLOCK = 64, PLACES = 1024, NEAREST_MAX = 8, STRIP = 24, LINE_BYTES = 64 };
enum { WITH_AVX2, WITH_AVX_VNNI, WITH_AVX512_VNNI, WITH_NEON };

/* The instructions of x86-64 take one side as unsigned. With seven bits, AVX2 does not saturate. */
enum { CODE_OFFSET = 64 };

typedef int32_t four_codes __attribute__((may_alias));

/* Rows that are interleaved, so that a register has four codes of as many rows as it has lanes. */
struct block {
  float scales[BLOCK], squares[BLOCK];
  int32_t codes[][BLOCK];
};

struct matrix_loops {
  void (*distances)(const struct block *, int, int, const int8_t *const *, int, float (*)[BLOCK]);
  void (*keep)(int, int, float (*)[BLOCK], int, int, int32_t (*)[BLOCK]);
};

#if defined(__x86_64__)

#include <cpuid.h>

#define NAMED(name) name##_avx2
#define TARGET SIMD
#define LANES 8
#define TILE_REGISTERS 2
#define TILE_ROWS 4
/* Four products of 127 and 63 still fit 16 bits, so two words share one widening. */
#define WORDS 2
#define PRODUCTS(s, a, b)                                                           \
  ((s) + (INTS)_mm256_madd_epi16(                                                   \
             _mm256_add_epi16(_mm256_maddubs_epi16((__m256i)a[0], (__m256i)b[0]),   \
                              _mm256_maddubs_epi16((__m256i)a[1], (__m256i)b[1])),  \
             _mm256_set1_epi16(1)))
#define LEAST(a, b) (INTS) _mm256_min_epi32((__m256i)(a), (__m256i)(b))
#define MOST(a, b) (INTS) _mm256_max_epi32((__m256i)(a), (__m256i)(b))
#include "matrix_tile.h"

/* Compilers before GCC 11 and Clang 12 do not know this set. */
#if __has_include(<avxvnniintrin.h>)
#define KNOWS_AVX_VNNI 1
#define NAMED(name) name##_avx_vnni
#define TARGET __attribute__((target("avx2,avxvnni")))
#define LANES 8
#define TILE_REGISTERS 2
#define TILE_ROWS 6
#define WORDS 1
#define PRODUCTS(s, a, b) (INTS) _mm256_dpbusd_avx_epi32((__m256i)(s), (__m256i)a[0], (__m256i)b[0])
#define LEAST(a, b) (INTS) _mm256_min_epi32((__m256i)(a), (__m256i)(b))
#define MOST(a, b) (INTS) _mm256_max_epi32((__m256i)(a), (__m256i)(b))
#include "matrix_tile.h"
#else
#define KNOWS_AVX_VNNI 0
#endif

#define NAMED(name) name##_avx512_vnni
#define TARGET __attribute__((target("avx512f,avx512vnni")))
#define LANES 16
#define TILE_REGISTERS 4
#define TILE_ROWS 6
#define WORDS 1
#define PRODUCTS(s, a, b) (INTS) _mm512_dpbusd_epi32((__m512i)(s), (__m512i)a[0], (__m512i)b[0])
#define LEAST(a, b) (INTS) _mm512_min_epi32((__m512i)(a), (__m512i)(b))
#define MOST(a, b) (INTS) _mm512_max_epi32((__m512i)(a), (__m512i)(b))
#include "matrix_tile.h"

/* A bit for each instruction set that can run, given what vecraft_supported has returned. */
int vecraft_matrix_sets(int register_bits) {
  const unsigned avx512_vnni = 1u << 11, avx_vnni = 1u << 4;
  unsigned a, b, c, d;
  __cpuid_count(7, 0, a, b, c, d);
  int sets = 1 << WITH_AVX2;
  if (register_bits == 512 && (c & avx512_vnni) != 0) {
    sets |= 1 << WITH_AVX512_VNNI;
  }
  if (KNOWS_AVX_VNNI && a >= 1) {
    __cpuid_count(7, 1, a, b, c, d);
    sets |= (a & avx_vnni) != 0 ? 1 << WITH_AVX_VNNI : 0;
  }
  return sets;
}

static struct matrix_loops loops_of(int set) {
#if KNOWS_AVX_VNNI
  if (set == WITH_AVX_VNNI) {
    return (struct matrix_loops){distances_avx_vnni, keep_avx_vnni};
  }
#endif
  return set == WITH_AVX512_VNNI ? (struct matrix_loops){distances_avx512_vnni, keep_avx512_vnni}
                                 : (struct matrix_loops){distances_avx2, keep_avx2};
}

#else

#define NAMED(name) name##_neon
#if defined(__ARM_FEATURE_DOTPROD)
#define TARGET
#elif defined(__clang__)
#define TARGET __attribute__((target("dotprod")))
#else
#define TARGET __attribute__((target("arch=armv8.2-a+dotprod")))
#endif
#define LANES 4
#define TILE_REGISTERS 4
#define TILE_ROWS 6
#define WORDS 1
#define PRODUCTS(s, a, b) (INTS) vdotq_s32((int32x4_t)(s), (int8x16_t)a[0], (int8x16_t)b[0])
#define LEAST(a, b) (INTS) vminq_s32((int32x4_t)(a), (int32x4_t)(b))
#define MOST(a, b) (INTS) vmaxq_s32((int32x4_t)(a), (int32x4_t)(b))
#include "matrix_tile.h"

int vecraft_matrix_sets(int register_bits) {
  (void)register_bits;
#if defined(__ARM_FEATURE_DOTPROD)
  return 1 << WITH_NEON;
#else
  /* Linux lets programs read this register. Its bits 44 to 47 announce the dot products. */
  uint64_t features;
  __asm__ volatile("mrs %0, ID_AA64ISAR0_EL1" : "=r"(features));
  return (features >> 44 & 15) != 0 ? 1 << WITH_NEON : 0;
#endif
}

static struct matrix_loops loops_of(int set) {
  (void)set;
  return (struct matrix_loops){distances_neon, keep_neon};
}

#endif

/* Starts to load the first bytes of rows[from] to rows[to - 1]. */
void vecraft_prefetch_rows(const char *const *rows, int from, int to, int bytes) {
  for (int i = from; i < to; i++) {
    for (int at = 0; at < bytes; at += LINE_BYTES) {
      __builtin_prefetch(rows[i] + at, 0, 2);
    }
    __builtin_prefetch(rows[i] + bytes - 1, 0, 2);
  }
}

typedef uint32_t four_words __attribute__((vector_size(16), aligned(4), may_alias));

#if defined(__clang__)
#define SHUFFLED(a, b, ...) __builtin_shufflevector(a, b, __VA_ARGS__)
#else
#define SHUFFLED(a, b, ...) __builtin_shuffle(a, b, (four_words){__VA_ARGS__})
#endif

/* Adds the offset to each byte. A code has its sign in its two upper bits, so nothing carries. */
INLINE four_words with_offset(const int8_t *row, int word) {
  return (*(const four_words *)(row + 4 * word) & 0x7f7f7f7fu) ^ 0x40404040u;
}

/* The space has room for a block at the next cache line. */
SIMD static const struct block *pack(char *space, int length, const int8_t *const *rows,
                                     int count) {
  struct block *block = (struct block *)(space + (-(uintptr_t)space & (LINE_BYTES - 1)));
  for (int first = 0; first < count; first += 4) {
    const int8_t *four[4];
    for (int i = 0; i < 4; i++) {
      four[i] = rows[first + i < count ? first + i : first];
      block->scales[first + i] = trailer_of(four[i], length)->scale;
      block->squares[first + i] = trailer_of(four[i], length)->squared;
    }
    for (int word = 0; word < length / 4; word += 4) {
      four_words a = with_offset(four[0], word), b = with_offset(four[1], word);
      four_words c = with_offset(four[2], word), d = with_offset(four[3], word);
      four_words low_ab = SHUFFLED(a, b, 0, 4, 1, 5), high_ab = SHUFFLED(a, b, 2, 6, 3, 7);
      four_words low_cd = SHUFFLED(c, d, 0, 4, 1, 5), high_cd = SHUFFLED(c, d, 2, 6, 3, 7);
      *(four_words *)(block->codes[word] + first) = SHUFFLED(low_ab, low_cd, 0, 1, 4, 5);
      *(four_words *)(block->codes[word + 1] + first) = SHUFFLED(low_ab, low_cd, 2, 3, 6, 7);
      *(four_words *)(block->codes[word + 2] + first) = SHUFFLED(high_ab, high_cd, 0, 1, 4, 5);
      *(four_words *)(block->codes[word + 3] + first) = SHUFFLED(high_ab, high_cd, 2, 3, 6, 7);
    }
  }
  return block;
}

/* As MatrixKernel.distances. It may write the lines up to the end of the last strip. */
void vecraft_matrix_distances(int set, int length, char *space, const int8_t *const *rows,
                              int count, int others, float (*into)[BLOCK]) {
  loops_of(set).distances(pack(space, length, rows, count), count, length, rows, others, into);
}

/* As MatrixKernel.nearest, for the block of rows[from] to rows[to - 1]. */
void vecraft_matrix_nearest(int set, int length, char *space, const int8_t *const *rows, int from,
                            int to, const int8_t *const *others, int count, int k,
                            int32_t (*keys)[BLOCK]) {
  const struct matrix_loops loops = loops_of(set);
  const struct block *block = pack(space, length, rows + from, to - from);
  for (int rank = 0; rank < NEAREST_MAX; rank++) {
    for (int i = 0; i < BLOCK; i++) {
      keys[rank][i] = INT32_MAX;
    }
  }
  _Alignas(LINE_BYTES) float distances[STRIP][BLOCK];
  for (int place = 0; place < count; place += STRIP) {
    int strip = count - place < STRIP ? count - place : STRIP;
    loops.distances(block, to - from, length, others + place, strip, distances);
    loops.keep(k, to - from, distances, place, strip, keys);
  }
}
