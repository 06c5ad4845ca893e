/*
 * Rotation.rotate in C. It computes the same bits, and is fast before the JIT compiler has run. No
 * library is used.
 */
#include "lanes.h"

enum { ROTATION_ROUNDS = 4, IN_REGISTERS = 64 };

SIMD static inline void butterfly(f8 *a, f8 *b) {
  f8 sum = f8_add(*a, *b);
  *b = f8_sub(*a, *b);
  *a = sum;
}

/* Eight numbers with their signs, after the three steps of the transform among them. */
SIMD static inline f8 transformed_lanes(const float *numbers, const float *signs) {
  f8 x = f8_mul(f8_load(numbers), f8_load(signs));
  static const float steps[3][8] = {
      {1, -1, 1, -1, 1, -1, 1, -1}, {1, 1, -1, -1, 1, 1, -1, -1}, {1, 1, 1, 1, -1, -1, -1, -1}};
  x = f8_fma(x, f8_load(steps[0]), f8_swap_1(x));
  x = f8_fma(x, f8_load(steps[1]), f8_swap_2(x));
  return f8_fma(x, f8_load(steps[2]), f8_swap_4(x));
}

/* The signs and the first six steps, for IN_REGISTERS numbers. */
SIMD static inline void transform_registers(float *numbers, const float *signs) {
  f8 x[8];
  for (int i = 0; i < 8; i++) {
    x[i] = transformed_lanes(numbers + 8 * i, signs + 8 * i);
  }
  for (int half = 1; half < 8; half *= 2) {
    for (int pair = 0; pair < 4; pair++) {
      int i = pair + (pair & -half);
      butterfly(x + i, x + i + half);
    }
  }
  for (int i = 0; i < 8; i++) {
    f8_store(numbers + 8 * i, x[i]);
  }
}

SIMD static inline void transform(float *numbers, const float *signs, int count) {
  for (int i = 0; i < count; i += IN_REGISTERS) {
    transform_registers(numbers + i, signs + i);
  }
  int half = IN_REGISTERS;
  /* Two steps with one pass over the memory. */
  for (; 2 * half < count; half *= 4) {
    for (int four = 0; four < count / 4; four += 8) {
      float *at = numbers + four + 3 * (four & -half);
      f8 a = f8_load(at), b = f8_load(at + half);
      f8 c = f8_load(at + 2 * half), d = f8_load(at + 3 * half);
      butterfly(&a, &b);
      butterfly(&c, &d);
      butterfly(&a, &c);
      butterfly(&b, &d);
      f8_store(at, a);
      f8_store(at + half, b);
      f8_store(at + 2 * half, c);
      f8_store(at + 3 * half, d);
    }
  }
  if (half < count) {
    for (int pair = 0; pair < count / 2; pair += 8) {
      float *at = numbers + pair + (pair & -half);
      f8 a = f8_load(at), b = f8_load(at + half);
      butterfly(&a, &b);
      f8_store(at, a);
      f8_store(at + half, b);
    }
  }
}

/* The length is a multiple of IN_REGISTERS, and there are as many signs for each round. */
SIMD void vecraft_rotate(float *vector, const float *signs, int length) {
  int transformed = 1 << (31 - __builtin_clz(length)), others = length - transformed;
  for (int round = 0; round < ROTATION_ROUNDS; round++, signs += length) {
    int first = round % 2 == 0 ? 0 : others, first_other = round % 2 == 0 ? transformed : 0;
    for (int i = first_other; i < first_other + others; i += 8) {
      f8_store(vector + i, f8_mul(f8_load(vector + i), f8_load(signs + i)));
    }
    transform(vector + first, signs + first, transformed);
  }
}
