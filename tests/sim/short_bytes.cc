// The simulation's own memcmp, memcpy and memmove of a few bytes (the linker's --wrap); longer ones
// are the library's.  Most are of names, and the way into the library takes longer than they do: a
// twentieth of the time of a history.  x86-64 only.

#include <emmintrin.h>

#include <algorithm>
#include <cstddef>
#include <cstdint>

namespace {

constexpr std::size_t kWidth = sizeof(__m128i);
constexpr std::uintptr_t kPage = 4096;

/// Of one to two words: the first and the last, which may overlap.
template <typename Word>
void move_ends(char* to, const char* from, std::size_t size) {
  Word first{};
  Word last{};
  __builtin_memcpy(&first, from, sizeof first);
  __builtin_memcpy(&last, from + size - sizeof last, sizeof last);
  __builtin_memcpy(to, &first, sizeof first);
  __builtin_memcpy(to + size - sizeof last, &last, sizeof last);
}

/// A bit for each of 16.
unsigned equal_bytes(const void* a, const void* b) {
  const auto load = [](const void* at) { return _mm_loadu_si128(static_cast<const __m128i*>(at)); };
  return static_cast<unsigned>(_mm_movemask_epi8(_mm_cmpeq_epi8(load(a), load(b))));
}

}  // namespace

// NOLINTBEGIN(bugprone-reserved-identifier, readability-identifier-naming): the linker's names.
extern "C" {

int __real_memcmp(const void* a, const void* b, std::size_t size);
void* __real_memmove(void* to, const void* from, std::size_t size);

int __wrap_memcmp(const unsigned char* a, const unsigned char* b, std::size_t size) {
  // It reads beyond their ends, and never beyond their pages.
  const auto in_page = [](const void* at) { return reinterpret_cast<std::uintptr_t>(at) % kPage; };
  if (size - 1 >= 2 * kWidth || std::max(in_page(a), in_page(b)) > kPage - 2 * kWidth) {
    return __real_memcmp(a, b, size);
  }
  const unsigned alike = equal_bytes(a, b) | equal_bytes(a + kWidth, b + kWidth) << kWidth;
  // The first that differ, or else the last: no branch here to be foreseen.
  const int at = __builtin_ctz(~alike | 1U << (size - 1));
  return a[at] - b[at];
}

void* __wrap_memmove(char* to, const char* from, std::size_t size) {
  if (size > 2 * kWidth) return __real_memmove(to, from, size);
  if (size >= kWidth) {
    move_ends<__m128i>(to, from, size);
  } else if (size >= sizeof(std::uint64_t)) {
    move_ends<std::uint64_t>(to, from, size);
  } else if (size >= sizeof(std::uint32_t)) {
    move_ends<std::uint32_t>(to, from, size);
  } else if (size >= sizeof(std::uint16_t)) {
    move_ends<std::uint16_t>(to, from, size);
  } else if (size == 1) {
    *to = *from;
  }
  return to;
}

[[gnu::alias("__wrap_memmove")]] void* __wrap_memcpy(char* to, const char* from, std::size_t size);
}
// NOLINTEND(bugprone-reserved-identifier, readability-identifier-naming)
