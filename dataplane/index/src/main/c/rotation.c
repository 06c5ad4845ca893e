/*
 * Rotation.rotate for x86-64 with AVX2 and FMA. It computes the same bits, and is fast before the
 * JIT compiler has run. No library is used.
 */
#include <immintrin.h>

#define AVX2 __attribute__((target("avx2,fma")))

enum { ROTATION_ROUNDS = 4, IN_REGISTERS = 64 };

AVX2 static inline void butterfly(__m256 *a, __m256 *b) {
  __m256 sum = _mm256_add_ps(*a, *b);
  *b = _mm256_sub_ps(*a, *b);
  *a = sum;
}

/* Eight numbers with their signs, after the three steps of the transform among them. */
AVX2 static inline __m256 transformed_lanes(const float *numbers, const float *signs) {
  __m256 x = _mm256_mul_ps(_mm256_loadu_ps(numbers), _mm256_loadu_ps(signs));
  x = _mm256_fmadd_ps(x, _mm256_setr_ps(1, -1, 1, -1, 1, -1, 1, -1), _mm256_permute_ps(x, 0xb1));
  x = _mm256_fmadd_ps(x, _mm256_setr_ps(1, 1, -1, -1, 1, 1, -1, -1), _mm256_permute_ps(x, 0x4e));
  return _mm256_fmadd_ps(x, _mm256_setr_ps(1, 1, 1, 1, -1, -1, -1, -1),
                         _mm256_permute2f128_ps(x, x, 1));
}

/* The signs and the first six steps, for IN_REGISTERS numbers. */
AVX2 static inline void transform_registers(float *numbers, const float *signs) {
  __m256 x[8];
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
    _mm256_storeu_ps(numbers + 8 * i, x[i]);
  }
}

AVX2 static inline void transform(float *numbers, const float *signs, int count) {
  for (int i = 0; i < count; i += IN_REGISTERS) {
    transform_registers(numbers + i, signs + i);
  }
  for (int half = IN_REGISTERS; half < count; half *= 2) {
    for (int pair = 0; pair < count / 2; pair += 8) {
      float *at = numbers + pair + (pair & -half);
      __m256 a = _mm256_loadu_ps(at), b = _mm256_loadu_ps(at + half);
      butterfly(&a, &b);
      _mm256_storeu_ps(at, a);
      _mm256_storeu_ps(at + half, b);
    }
  }
}

/* The length is a multiple of IN_REGISTERS, and there are as many signs for each round. */
AVX2 void vecraft_rotate(float *vector, const float *signs, int length) {
  int transformed = 1 << (31 - __builtin_clz(length)), others = length - transformed;
  for (int round = 0; round < ROTATION_ROUNDS; round++, signs += length) {
    int first = round % 2 == 0 ? 0 : others, first_other = round % 2 == 0 ? transformed : 0;
    for (int i = first_other; i < first_other + others; i += 8) {
      _mm256_storeu_ps(vector + i,
                       _mm256_mul_ps(_mm256_loadu_ps(vector + i), _mm256_loadu_ps(signs + i)));
    }
    transform(vector + first, signs + first, transformed);
  }
}
