// On arm64, clang turns __builtin_mul_overflow on signed 128-bit integers into a call of __muloti4, which g++'s runtime library
// lacks. The unsigned form needs no call.
#if defined(__aarch64__)
// NOLINTNEXTLINE: the compiler chooses the name
extern "C" [[gnu::weak]] __int128 __muloti4(__int128 left, __int128 right, int* overflow) {
  using Unsigned = unsigned __int128;
  const auto magnitude = [](__int128 value) { return value < 0 ? -static_cast<Unsigned>(value) : static_cast<Unsigned>(value); };
  const bool negative = (left < 0) != (right < 0);
  const Unsigned largest = (Unsigned{1} << 127) - (negative ? 0 : 1);
  Unsigned product = 0;
  *overflow = __builtin_mul_overflow(magnitude(left), magnitude(right), &product) || product > largest;
  return static_cast<__int128>(negative ? -product : product);
}
#endif
