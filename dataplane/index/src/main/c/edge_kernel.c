/*
 * The inner loop of a search in the fast layout. It uses two things that Java cannot express: table
 * look-ups in registers, and prefetching. The beam has a variant for AVX-512; estimates wait for
 * memory, and gain nothing by it.
 *
 * JavaEdgeKernel computes the same bits; EdgeCodes and Beam define the memory. No library is used,
 * and no function allocates, blocks or keeps state.
 */
#include "edge_block.h"
#include "lanes.h"

enum {
  LINE = 64,
  /* Bytes of codes whose entries sum to less than 2^8 in each half of a register, and to 2^15. */
  TURN = 128,
  PIECE = 8192,
};

#if defined(__x86_64__)
#include "edge_avx2.h"
#else
#include "edge_neon.h"
#endif

void vecraft_prefetch(const char *memory, int bytes) {
  for (int i = 0; i < bytes; i += LINE) {
    __builtin_prefetch(memory + i);
  }
  __builtin_prefetch(memory + bytes - 1);
}

/* See EdgeKernel.estimate; bytes is the size of the table, a multiple of TURN. */
SIMD uint32_t vecraft_estimate(const char *table, int bytes, float unit, float offset,
                               const char *block, float share, float score, float below,
                               float *estimates) {
  const f8 zero = f8_all(0);
  f8 totals[4] = {zero, zero, zero, zero};
  for (int at = 0; at < bytes; at += PIECE) {
    int piece = bytes - at < PIECE ? bytes - at : PIECE;
    add_entries(table + at, block + CODES + at, piece, totals);
  }
  uint32_t found = 0;
  for (int part = 0; part < 4; part++) {
    f8 add = f8_load((const float *)(block + ADDS) + 8 * part);
    f8 scale = f8_load((const float *)(block + SCALES) + 8 * part);
    f8 x = f8_fma(totals[part], f8_all(unit), f8_all(offset));
    f8 base = f8_fma(add, f8_all(share), f8_all(score));
    f8 estimate = f8_fma(x, scale, base);
    f8_store(estimates + 8 * part, estimate);
    found |= f8_less(estimate, f8_all(below)) << 8 * part;
  }
  return found;
}

/* Collects the neighbours in the slots that exist and were not visited; returns how many. */
static inline int unvisited(const volatile uint32_t *neighbours, uint32_t slots,
                            const float *estimates, const int8_t *marks, uint32_t marked, int epoch,
                            float keys[SLOTS], int32_t nodes[SLOTS]) {
  int count = 0;
  for (; slots != 0; slots &= slots - 1) {
    int slot = __builtin_ctz(slots);
    /* Read once: another thread may change it. A free slot is beyond the marks. */
    uint32_t node = neighbours[slot] - 1;
    keys[count] = estimates[slot];
    nodes[count] = (int32_t)node;
    /* Without this branch, GCC 12 for ARM64 may read the mark also of a node that is too large. */
    count += node < marked && marks[node] != epoch;
  }
  return count;
}

/* The first place that is not expanded, or at least width. */
SIMD static inline int first_waiting(const int32_t *nodes, int width) {
  for (int i = 0; i < width; i += 8) {
    uint32_t waiting = i8_negative(i8_load(nodes + i)) ^ 0xff;
    if (waiting != 0) {
      return i + __builtin_ctz(waiting);
    }
  }
  return width;
}

/* See EdgeKernel.offer; returns the first place that is not expanded, or at least width. */
SIMD int vecraft_offer(float *keys, int32_t *nodes, int width, const volatile uint32_t *neighbours,
                       uint32_t slots, const float *estimates, const int8_t *marks,
                       uint32_t marked, int epoch) {
  float new_keys[SLOTS];
  int32_t new_nodes[SLOTS];
  int count = unvisited(neighbours, slots, estimates, marks, marked, epoch, new_keys, new_nodes);
  for (int i = 0; i < count; i++) {
    if (new_keys[i] < keys[width - 1]) {
      insert(keys, nodes, width, new_keys[i], new_nodes[i]);
    }
  }
  return first_waiting(nodes, width);
}

#if defined(__x86_64__)
AVX512 int vecraft_offer_512(float *keys, int32_t *nodes, int width,
                             const volatile uint32_t *neighbours, uint32_t slots,
                             const float *estimates, const int8_t *marks, uint32_t marked,
                             int epoch) {
  float new_keys[SLOTS];
  int32_t new_nodes[SLOTS];
  int count = unvisited(neighbours, slots, estimates, marks, marked, epoch, new_keys, new_nodes);
  for (int i = 0; i < count; i++) {
    /* One that is too far changes only places beyond the width, for less than a branch costs. */
    insert_512(keys, nodes, width, new_keys[i], new_nodes[i]);
  }
  return first_waiting(nodes, width);
}
#endif
