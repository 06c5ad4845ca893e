/*
 * The loops of matrix_kernel.c, which includes this file once for each instruction set and defines:
 *
 *   NAMED(name)         the name of a function for that set
 *   TARGET              the attribute that enables the set
 *   LANES               the integers in a register
 *   TILE_REGISTERS      the registers of packed rows that a tile multiplies
 *   TILE_ROWS           the other rows that it multiplies them with
 *   WORDS               the words of four codes that one step takes from each row
 *   PRODUCTS(s, a, b)   s plus the sums of the products of the bytes in a lane, of two arrays of
 *                       WORDS registers; the bytes of a are not negative
 *   LEAST, MOST(a, b)   the smaller and the larger integer of each lane
 */
#define INTS NAMED(ints)
#define FLOATS NAMED(floats)

typedef int32_t INTS __attribute__((vector_size(4 * LANES), aligned(4), may_alias));
typedef float FLOATS __attribute__((vector_size(4 * LANES), aligned(4), may_alias));

/* The sums of a tile stay in registers. A tile that lacks rows repeats its first one. */
TARGET ALWAYS_INLINE void NAMED(tile)(const struct block *block, int first, int length,
                                      const int8_t *const *others, int count,
                                      float (*into)[BLOCK]) {
  const INTS zero = {0};
  const int8_t *rows[TILE_ROWS];
  INTS sums[TILE_ROWS][TILE_REGISTERS];
  UNROLLED for (int r = 0; r < TILE_ROWS; r++) {
    rows[r] = others[r < count ? r : 0];
    UNROLLED for (int v = 0; v < TILE_REGISTERS; v++) {
      sums[r][v] = zero - CODE_OFFSET * trailer_of(rows[r], length)->sum;
    }
  }
  for (long word = 0; word < length / 4; word += WORDS) {
    UNROLLED for (int r = 0; r < TILE_ROWS; r++) {
      UNROLLED for (int v = 0; v < TILE_REGISTERS; v++) {
        INTS packed[WORDS], four[WORDS];
        UNROLLED for (int w = 0; w < WORDS; w++) {
          packed[w] = ((const INTS *)(block->codes[word + w] + first))[v];
          four[w] = zero + ((const four_codes *)rows[r])[word + w];
        }
        sums[r][v] = PRODUCTS(sums[r][v], packed, four);
      }
    }
  }
  UNROLLED for (int r = 0; r < TILE_ROWS; r++) {
    const struct matrix_trailer *other = trailer_of(rows[r], length);
    UNROLLED for (int v = 0; v < TILE_REGISTERS; v++) {
      int at = first + v * LANES;
      FLOATS scales = *(const FLOATS *)(block->scales + at) * (2 * other->scale);
      FLOATS squares = *(const FLOATS *)(block->squares + at) + other->squared;
      FLOATS distances = squares - scales * __builtin_convertvector(sums[r][v], FLOATS);
      /* As an integer, a negative float is negative too. */
      *(INTS *)(into[r] + at) = MOST((INTS)distances, zero);
    }
  }
}

TARGET static void NAMED(distances)(const struct block *block, int packed, int length,
                                    const int8_t *const *others, int count, float (*into)[BLOCK]) {
  for (int first = 0; first < packed; first += TILE_REGISTERS * LANES) {
    for (int r = 0; r < count; r += TILE_ROWS) {
      NAMED(tile)(block, first, length, others + r, count - r, into + r);
    }
  }
}

/* Each key sinks through the best ones so far, so no comparison needs a branch. */
TARGET ALWAYS_INLINE void NAMED(keep_so_many)(int k, int packed, float (*distances)[BLOCK],
                                              int place, int count, int32_t (*keys)[BLOCK]) {
  for (int at = 0; at < packed; at += LANES) {
    INTS best[NEAREST_MAX];
    UNROLLED for (int rank = 0; rank < k; rank++) { best[rank] = *(INTS *)(keys[rank] + at); }
    for (int r = 0; r < count; r++) {
      INTS key = (*(const INTS *)(distances[r] + at) & -PLACES) | (place + r);
      UNROLLED for (int rank = 0; rank < k; rank++) {
        INTS kept = best[rank];
        best[rank] = LEAST(kept, key);
        key = MOST(kept, key);
      }
    }
    UNROLLED for (int rank = 0; rank < k; rank++) { *(INTS *)(keys[rank] + at) = best[rank]; }
  }
}

/* The best keys fit into registers only if their number is a constant. */
TARGET static void NAMED(keep)(int k, int packed, float (*distances)[BLOCK], int place, int count,
                               int32_t (*keys)[BLOCK]) {
  if (k <= 3) {
    NAMED(keep_so_many)(3, packed, distances, place, count, keys);
  } else if (k <= 5) {
    NAMED(keep_so_many)(5, packed, distances, place, count, keys);
  } else {
    NAMED(keep_so_many)(NEAREST_MAX, packed, distances, place, count, keys);
  }
}

#undef INTS
#undef FLOATS
#undef NAMED
#undef TARGET
#undef LANES
#undef TILE_REGISTERS
#undef TILE_ROWS
#undef WORDS
#undef PRODUCTS
#undef LEAST
#undef MOST
