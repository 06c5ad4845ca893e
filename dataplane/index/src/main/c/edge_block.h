/* A block of EdgeCodes. */
#ifndef VECRAFT_EDGE_BLOCK_H
#define VECRAFT_EDGE_BLOCK_H

enum {
  SLOTS = 32,
  /* Offsets in a block, which begins with the neighbours. */
  ADDS = 4 * SLOTS,
  SCALES = 8 * SLOTS,
  CODES = 12 * SLOTS,
};

#endif
