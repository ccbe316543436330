// Element-wise comparison of two numeric columns into bit masks, with AVX2 and scalar implementations. A column has
// moments_at_once time steps. Quotients are fractions (numbers[i] - less[i]) / divisor, such as moving averages.
#include "strategy/engine/column_order.hpp"

#include <cmath>
#include <numeric>

#if defined(__x86_64__)
#include <immintrin.h>
#endif

namespace tally::strategy {
namespace {

// The limit for comparing a / x with b / y by cross-multiplication. Integer products below it are exact as doubles. If a * y and
// b * x differ, they differ by at least 1, so the quotients have a relative difference above 2^-51. That exceeds the spacing of
// doubles, so the rounded quotients differ too.
constexpr double exact_product_limit = 0x1p51;

ColumnOrder compare_scalar(const double* a, const double* b) {
  ColumnOrder out;
  for (std::size_t i = 0; i < moments_at_once; ++i) {
    out.less.words[i / 64] |= std::uint64_t{a[i] < b[i]} << (i % 64);
    out.greater.words[i / 64] |= std::uint64_t{a[i] > b[i]} << (i % 64);
  }
  return out;
}

bool compare_products_scalar(const Quotients& a, double a_factor, const Quotients& b, double b_factor, ColumnOrder& out) {
  out = {};
  bool inexact = false;
  for (std::size_t i = 0; i < moments_at_once; ++i) {
    const double x = static_cast<double>(a[i]) * a_factor, y = static_cast<double>(b[i]) * b_factor;
    inexact |= !(std::fabs(x) < exact_product_limit) || !(std::fabs(y) < exact_product_limit);
    out.less.words[i / 64] |= std::uint64_t{x < y} << (i % 64);
    out.greater.words[i / 64] |= std::uint64_t{x > y} << (i % 64);
  }
  return !inexact;
}

#if defined(__x86_64__)

__attribute__((target("avx2"))) ColumnOrder compare_avx2(const double* a, const double* b) {
  ColumnOrder out;
  for (std::size_t w = 0; w < out.less.words.size(); ++w, a += 64, b += 64) {
    std::uint64_t less = 0, greater = 0;
    for (int i = 0; i < 64; i += 4) {
      const __m256d x = _mm256_loadu_pd(a + i), y = _mm256_loadu_pd(b + i);
      less |= static_cast<std::uint64_t>(_mm256_movemask_pd(_mm256_cmp_pd(x, y, _CMP_LT_OQ))) << i;
      greater |= static_cast<std::uint64_t>(_mm256_movemask_pd(_mm256_cmp_pd(x, y, _CMP_GT_OQ))) << i;
    }
    out.less.words[w] = less;
    out.greater.words[w] = greater;
  }
  return out;
}

// Converts int64 to double with the magic constant 1.5 * 2^52, whose low mantissa bits can hold any integer below 2^51. A larger
// integer yields a double that is not below 2^51 either, which the caller detects.
__attribute__((target("avx2"))) inline __m256d products_avx2(const Quotients& quotients, std::size_t from, __m256d factor) {
  const __m256d shifted = _mm256_set1_pd(0x1.8p52);
  const auto load_four = [from](const std::int64_t* numbers) __attribute__((target("avx2"))) {
    return _mm256_loadu_si256(reinterpret_cast<const __m256i*>(numbers + from));
  };
  const __m256i whole = _mm256_sub_epi64(load_four(quotients.numbers), load_four(quotients.less));
  const __m256d moved = _mm256_castsi256_pd(_mm256_add_epi64(whole, _mm256_castpd_si256(shifted)));
  return _mm256_mul_pd(_mm256_sub_pd(moved, shifted), factor);
}

__attribute__((target("avx2"))) bool compare_products_avx2(const Quotients& a, double a_factor, const Quotients& b,
                                                           double b_factor, ColumnOrder& out) {
  const __m256d by_a = _mm256_set1_pd(a_factor), by_b = _mm256_set1_pd(b_factor);
  const __m256d limit = _mm256_set1_pd(exact_product_limit), sign = _mm256_set1_pd(-0.0);
  __m256d inexact = _mm256_setzero_pd();
  for (std::size_t w = 0; w < out.less.words.size(); ++w) {
    std::uint64_t less = 0, greater = 0;
    for (std::size_t i = 0; i < 64; i += 4) {
      const __m256d x = products_avx2(a, w * 64 + i, by_a), y = products_avx2(b, w * 64 + i, by_b);
      inexact = _mm256_or_pd(inexact, _mm256_cmp_pd(_mm256_andnot_pd(sign, x), limit, _CMP_NLT_UQ));
      inexact = _mm256_or_pd(inexact, _mm256_cmp_pd(_mm256_andnot_pd(sign, y), limit, _CMP_NLT_UQ));
      less |= static_cast<std::uint64_t>(_mm256_movemask_pd(_mm256_cmp_pd(x, y, _CMP_LT_OQ))) << i;
      greater |= static_cast<std::uint64_t>(_mm256_movemask_pd(_mm256_cmp_pd(x, y, _CMP_GT_OQ))) << i;
    }
    out.less.words[w] = less;
    out.greater.words[w] = greater;
  }
  return _mm256_movemask_pd(inexact) == 0;
}

#endif

bool has_avx2() {
#if defined(__x86_64__)
  return __builtin_cpu_supports("avx2") != 0;
#else
  return false;
#endif
}

}  // namespace

Comparer::Comparer() : Comparer(false) {}

Comparer::Comparer(bool force_scalar) : doubles_(compare_scalar), products_(compare_products_scalar) {
#if defined(__x86_64__)
  if (force_scalar || !has_avx2()) return;
  doubles_ = compare_avx2;
  products_ = compare_products_avx2;
#endif
}

bool Comparer::operator()(const Quotients& a, const Quotients& b, ColumnOrder& out) const {
  const std::uint32_t common = std::gcd(a.divisor, b.divisor);
  const std::uint32_t by_a = b.divisor / common, by_b = a.divisor / common;
  return products_(a, by_a, b, by_b, out);
}

}  // namespace tally::strategy
