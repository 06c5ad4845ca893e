/* The pass over the list of a Frontier. */
#include "lanes.h"

/* As in Frontier; a multiple of 16. */
enum { FRONTIER_PLACES = 384 };

/* As Frontier.remove. It also reads the free places up to the next multiple of 16. */
SIMD int64_t vecraft_remove(int32_t *list, int size, int32_t lower) {
  const int32_t *lowers = list + FRONTIER_PLACES;
  const i8 none = i8_all(INT32_MAX), removed = i8_all(lower);
  i8 least = none;
  for (int i = 0; i < size; i += 16) {
    i8 a = i8_choose(i8_equal(i8_load(lowers + i), removed), none, i8_load(list + i));
    i8 b = i8_choose(i8_equal(i8_load(lowers + i + 8), removed), none, i8_load(list + i + 8));
    i8_store(list + i, a);
    i8_store(list + i + 8, b);
    least = i8_min(least, i8_min(a, b));
  }
  const int32_t upper = i8_least(least);
  /* Lower halves have no sign; with that bit flipped they are compared as if they had one. */
  const i8 wanted = i8_all(upper), sign = i8_all(INT32_MIN);
  least = none;
  for (int i = 0; i < size; i += 16) {
    for (int j = i; j < i + 16; j += 8) {
      i8 flipped = i8_sub(i8_load(lowers + j), sign);
      least = i8_min(least, i8_choose(i8_equal(i8_load(list + j), wanted), flipped, none));
    }
  }
  return (int64_t)((uint64_t)(uint32_t)upper << 32 | (uint32_t)(i8_least(least) ^ INT32_MIN));
}
