/*
 * Calls the kernel with random contents in allocations of exactly the sizes that NativeEdgeKernel
 * checks, for AddressSanitizer. Arguments: a seed, and the bytes by which blocks are too short.
 */
#include <math.h>
#include <stdio.h>
#include <stdlib.h>

#include "../../main/c/edge_kernel.c"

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
  vecraft_estimate(table, bytes, 0.5f, -3, block, block, 1, 0, 1, estimates);

  int width = 1 + rand() % WIDTH_MAX, places = (width + 15) & -16, marked = 1 + rand() % 1000;
  float *keys = random_bytes(4 * places);
  int32_t *nodes = random_bytes(4 * places);
  int8_t *marks = random_bytes(marked);
  uint32_t *neighbours = random_bytes(4 * SLOTS);
  for (int i = 0; i < places; i++) {
    keys[i] = INFINITY;
    nodes[i] = -1;
  }
  int wide = vecraft_supported() == 512 && rand() % 2 == 0;
  for (int step = 0; step < 20; step++) {
    for (int slot = 0; slot < SLOTS; slot++) {
      /* Free slots and nodes beyond the marks are among them. */
      neighbours[slot] = rand() % (marked + 3);
      estimates[slot] = rand() % 1000;
    }
    uint32_t slots = step == 0 ? ~0u : (uint32_t)rand() << 16 ^ rand();
    (wide ? vecraft_offer_512 : vecraft_offer)(keys, nodes, width, neighbours, slots, estimates,
                                               marks, marked, 1);
  }
  void *all[] = {table, block, estimates, keys, nodes, marks, neighbours};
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
  }
  printf("%d rounds\n", ROUNDS);
}
