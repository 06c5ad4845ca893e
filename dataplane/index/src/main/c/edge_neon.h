/* The parts of edge_kernel.c that are written for NEON. They compute what edge_avx2.h does. */
#include "lanes.h"

/* Every ARM64 processor has NEON. */
int vecraft_supported(void) { return 128; }

INLINE f8 add_sums(f8 total, uint16x8_t sums) {
  return f8_add(total, (f8){vcvtq_f32_u32(vmovl_u16(vget_low_u16(sums))),
                            vcvtq_f32_u32(vmovl_high_u16(sums))});
}

INLINE void add_entries(const char *table, const char *codes, int bytes, f8 totals[4]) {
  const uint8x16_t nibble = vdupq_n_u8(15);
  uint16x8_t s0 = vdupq_n_u16(0), s1 = s0, s2 = s0, s3 = s0;
  /* Four entries fit into a byte, so a turn has two halves. */
  for (int half = 0; half < bytes; half += TURN / 2) {
    uint8x16_t low = vdupq_n_u8(0), high = low;
    for (int i = 0; i < TURN / 2; i += 16) {
      uint8x16_t entries = vld1q_u8((const uint8_t *)table + half + i);
      uint8x16_t both = vld1q_u8((const uint8_t *)codes + half + i);
      low = vaddq_u8(low, vqtbl1q_u8(entries, vandq_u8(both, nibble)));
      high = vaddq_u8(high, vqtbl1q_u8(entries, vshrq_n_u8(both, 4)));
    }
    s0 = vaddq_u16(s0, vreinterpretq_u16_u8(low));
    s1 = vsraq_n_u16(s1, vreinterpretq_u16_u8(low), 8);
    s2 = vaddq_u16(s2, vreinterpretq_u16_u8(high));
    s3 = vsraq_n_u16(s3, vreinterpretq_u16_u8(high), 8);
  }
  totals[0] = add_sums(totals[0], vsubq_u16(s0, vshlq_n_u16(s1, 8)));
  totals[1] = add_sums(totals[1], s1);
  totals[2] = add_sums(totals[2], vsubq_u16(s2, vshlq_n_u16(s3, 8)));
  totals[3] = add_sums(totals[3], s3);
}

INLINE void insert(float *keys, int32_t *nodes, int width, float key, int32_t node) {
  const int places = (width + 7) & -8;
  const int32x4_t lanes = {0, 1, 2, 3}, four = vdupq_n_s32(4), new_node = vdupq_n_s32(node);
  const float32x4_t new_key = vdupq_n_f32(key);
  /* Places are counted from the end, so that 0 can mean that the node has none. */
  const int32x4_t first = vsubq_s32(vdupq_n_s32(places), lanes);
  int32x4_t place = first, known = vdupq_n_s32(0);
  for (int i = 0; i < places; i += 4, place = vsubq_s32(place, four)) {
    known = vorrq_s32(known, vandq_s32(equal(vld1q_s32(nodes + i), new_node), place));
  }
  known = vdupq_n_s32(vmaxvq_s32(known));
  float32x4_t carried_keys = new_key;
  int32x4_t carried_nodes = new_node;
  place = first;
  for (int i = 0; i < places; i += 4, place = vsubq_s32(place, four)) {
    float32x4_t old_keys = vld1q_f32(keys + i), left_keys = vextq_f32(carried_keys, old_keys, 3);
    int32x4_t old_nodes = vld1q_s32(nodes + i), left_nodes = vextq_s32(carried_nodes, old_nodes, 3);
    uint32x4_t shifted = vcgtq_f32(left_keys, new_key);
    uint32x4_t changed = vbicq_u32(vcgtq_f32(old_keys, new_key), vcgtq_s32(known, place));
    vst1q_f32(keys + i, vbslq_f32(changed, vbslq_f32(shifted, left_keys, new_key), old_keys));
    vst1q_s32(nodes + i, vbslq_s32(changed, vbslq_s32(shifted, left_nodes, new_node), old_nodes));
    carried_keys = old_keys;
    carried_nodes = old_nodes;
  }
}
