/*
 * Rotates vectors and writes their edges in allocations of exactly the sizes that Rotation and
 * NativeEdgeWriter check, for AddressSanitizer. Arguments: a seed, and the bytes by which rows are
 * too short.
 */
#include <stdio.h>
#include <stdlib.h>

#include "../../main/c/edge_writer.c"
#include "../../main/c/rotation.c"

enum { ROUNDS = 200, NODES = 200 };

static float *random_floats(int count) {
  float *numbers = malloc(sizeof *numbers * count);
  for (int i = 0; i < count; i++) {
    numbers[i] = (float)(rand() % 201 - 100) / 1000;
  }
  return numbers;
}

static void one_round(int missing) {
  int length = IN_REGISTERS * (1 + rand() % 20), blocks = 1 + rand() % 3;
  int count = rand() % (SLOTS * blocks + 1);
  char *row = calloc(blocks * (CODES + 4 * length) - missing, 1);
  float *signs = random_floats(ROTATION_ROUNDS * length), *from = random_floats(length);
  int32_t *links = malloc(sizeof *links * count);
  for (int step = 0; step < NODES; step++) {
    for (int i = 0; i < count; i++) {
      links[i] = rand() % NODES;
    }
    float *to = random_floats(length);
    vecraft_rotate(to, signs, length);
    vecraft_put_edge(row, blocks, length, rand() % 2, rand() % NODES, from, to, links, count);
    free(to);
  }
  void *all[] = {row, signs, from, links};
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
