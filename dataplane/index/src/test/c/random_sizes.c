/*
 * Calls the kernel with random contents in allocations of exactly the sizes that NativeEdgeKernel
 * checks, for AddressSanitizer. Arguments: a seed, and the bytes by which blocks are too short.
 */
#include <math.h>
#include <stdio.h>
#include <stdlib.h>

#include "../../main/c/code_kernel.c"
#include "../../main/c/edge_kernel.c"
#include "../../main/c/frontier.c"
#include "../../main/c/nibble_kernel.c"
#include "../../main/c/query_table.c"
#include "../../main/c/row_kernel.c"

enum { ROUNDS = 5000, WIDTH_MAX = 512 };

static void *random_bytes(int count) {
  void *memory;
  if (posix_memalign(&memory, LINE, count) != 0) {
    abort();
  }
  for (int i = 0; i < count; i++) {
    ((char *)memory)[i] = (char)rand();
  }
  return memory;
}

static void one_round(int missing) {
  int bytes = TURN * (1 + rand() % (rand() % 8 == 0 ? 3 * PIECE / TURN : 8));
  char *table = random_bytes(bytes), *block = random_bytes(CODES + bytes - missing);
  float *estimates = random_bytes(4 * SLOTS);
  vecraft_prefetch(block, CODES + bytes);
  vecraft_estimate(table, bytes, 0.5f, -3, block, 1, 0, 1, estimates);

  int width = 1 + rand() % WIDTH_MAX, places = (width + 15) & -16, marked = 1 + rand() % 1000;
  float *keys = random_bytes(4 * places);
  int32_t *nodes = random_bytes(4 * places);
  int8_t *marks = random_bytes(marked);
  uint32_t *neighbours = random_bytes(4 * SLOTS);
  for (int i = 0; i < places; i++) {
    keys[i] = INFINITY;
    nodes[i] = -1;
  }
  __typeof__(vecraft_offer) *offer = vecraft_offer;
#if defined(__x86_64__)
  offer = vecraft_supported() == 512 && rand() % 2 == 0 ? vecraft_offer_512 : offer;
#endif
  for (int step = 0; step < 20; step++) {
    for (int slot = 0; slot < SLOTS; slot++) {
      /* Free slots and nodes beyond the marks are among them. */
      neighbours[slot] = rand() % (marked + 3);
      estimates[slot] = rand() % 1000;
    }
    uint32_t slots = step == 0 ? ~0u : (uint32_t)rand() << 16 ^ rand();
    offer(keys, nodes, width, neighbours, slots, estimates, marks, marked, 1);
  }
  void *all[] = {table, block, estimates, keys, nodes, marks, neighbours};
  for (size_t i = 0; i < sizeof all / sizeof *all; i++) {
    free(all[i]);
  }
}

static void rows_and_tables(void) {
  enum { COUNT_MAX = 11 };
  int kind = rand() % 3, lanes = 8 << rand() % 2, length = 16 * (1 + rand() % 12);
  int count = 1 + rand() % COUNT_MAX;
  float *query = random_bytes(4 * length), *into = random_bytes(4 * count);
  char *entries = random_bytes(4 * length), **rows = random_bytes(count * (int)sizeof *rows);
  for (int i = 0; i < count; i++) {
    rows[i] = random_bytes(4 * length);
  }
  vecraft_rows(kind, lanes, query, length, (const char *const *)rows, rand() % count, count, into);
  into[0] = vecraft_row(kind, lanes, query, length, rows[0]);
  into[0] += vecraft_dot(lanes, query, query, length) + vecraft_sum(lanes, query, length);
  vecraft_copy(0, rows[0], 2, query, length);
  vecraft_entries(query, length, (float)vecraft_widest(query, length), entries);
  for (int i = 0; i < count; i++) {
    free(rows[i]);
  }
  free(rows);
  free(entries);
  free(into);
  free(query);
}

static void nibbles(void) {
  enum { COUNT_MAX = 11 };
  int words = 16 * (1 + rand() % 12), count = 1 + rand() % COUNT_MAX;
  int16_t *query = random_bytes(8 * words);
  int32_t *into = random_bytes(4 * count);
  char **rows = random_bytes(count * (int)sizeof *rows);
  for (int i = 0; i < count; i++) {
    rows[i] = random_bytes(2 * words);
  }
  vecraft_nibbles(query, words, (const char *const *)rows, rand() % count, count, into);
  for (int i = 0; i < count; i++) {
    free(rows[i]);
  }
  free(rows);
  free(into);
  free(query);
}

static void codes_and_frontier(void) {
  enum { COUNT_MAX = 11 };
  int length = 16 * (1 + rand() % 40), count = 1 + rand() % COUNT_MAX;
  float *numbers = random_bytes(4 * length), *into = random_bytes(4 * count);
  int16_t *query = random_bytes(2 * length);
  int32_t *list = random_bytes(8 * FRONTIER_PLACES);
  int8_t **rows = random_bytes(count * (int)sizeof *rows);
  for (int i = 0; i < count; i++) {
    rows[i] = random_bytes(length);
  }
  vecraft_round(numbers, length, query);
  vecraft_copy(1, (const char *)rows[0], 2, numbers, length);
  vecraft_round(numbers, length, query);
  vecraft_code_products(query, length, (const int8_t *const *)rows, rand() % count, count, into);
  into[0] = vecraft_code_product(query, length, rows[0]);
  vecraft_remove(list, rand() % (FRONTIER_PLACES + 1), list[FRONTIER_PLACES]);
  for (int i = 0; i < count; i++) {
    free(rows[i]);
  }
  void *all[] = {numbers, into, query, list, rows};
  for (size_t i = 0; i < sizeof all / sizeof *all; i++) {
    free(all[i]);
  }
}

int main(int count, char **arguments) {
  if (count != 3) {
    return 2;
  }
  srand((unsigned)atoll(arguments[1]));
  for (int round = 0; round < ROUNDS; round++) {
    one_round(atoi(arguments[2]));
    rows_and_tables();
    nibbles();
    codes_and_frontier();
  }
  printf("%d rounds\n", ROUNDS);
}
