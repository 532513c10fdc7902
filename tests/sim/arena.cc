// The simulation's own operator new: free lists by size, one thread, nothing given back.  A history
// makes and drops some million small values; the library's allocator takes a fifth of its time.

#include <malloc.h>
#include <sys/mman.h>

#include <array>
#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <new>
#include <utility>

namespace {

// 16 bytes a class, up to 16 KiB; what is larger is the library's, and so is all once this is full.
constexpr std::size_t kStep = 16;
constexpr std::size_t kClasses = 1024;
// The values of a slab are of one class, and lie side by side: more of them stay in the cache.
constexpr std::size_t kSlab = std::size_t{32} << 10U;
constexpr std::size_t kSlabs = 8192;
constexpr std::size_t kHugePage = std::size_t{2} << 20U;

// What the library gives keeps its pages, too: the kernel clears each that it hands out.
const bool keeps_pages =
    ::mallopt(M_MMAP_THRESHOLD, 1 << 28) == 1 && ::mallopt(M_TRIM_THRESHOLD, 1 << 30) == 1;

struct Free {
  Free* next;
};

constinit std::array<Free*, kClasses> free_lists{};
constinit std::array<std::uint16_t, kSlabs> classes{};
constinit std::size_t slabs_used = 0;
constinit char* slabs = nullptr;

void give(void* place, std::size_t index) {
  free_lists[index] = new (place) Free{free_lists[index]};
}

[[gnu::noinline]] void* from_anywhere(std::size_t size, std::size_t index) {
  if (slabs == nullptr) {
    slabs = static_cast<char*>(std::aligned_alloc(kHugePage, kSlabs * kSlab));
    if (slabs == nullptr) std::abort();
    ::madvise(slabs, kSlabs * kSlab, MADV_HUGEPAGE);
  }
  if (index >= kClasses || slabs_used == kSlabs) {
    void* const place = std::malloc(size);
    if (place == nullptr) std::abort();
    return place;
  }
  classes[slabs_used] = static_cast<std::uint16_t>(index);
  char* const slab = slabs + slabs_used++ * kSlab;
  const std::size_t bytes = (index + 1) * kStep;
  for (std::size_t i = kSlab / bytes - 1; i > 0; --i) give(slab + i * bytes, index);
  return slab;
}

}  // namespace

void* operator new(std::size_t size) {
  const std::size_t index = (size - 1) / kStep;
  if (index >= kClasses || free_lists[index] == nullptr) return from_anywhere(size, index);
  return std::exchange(free_lists[index], free_lists[index]->next);
}

void operator delete(void* place) noexcept {
  const auto number = [](void* at) { return reinterpret_cast<std::uintptr_t>(at); };
  const std::size_t slab = (number(place) - number(slabs)) / kSlab;
  slab < slabs_used ? give(place, classes[slab]) : std::free(place);
}

void operator delete(void* place, std::size_t) noexcept {
  operator delete(place);
}
