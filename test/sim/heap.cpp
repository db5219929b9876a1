// operator new for wardom-sim, which has one thread, and makes and frees ten small things in each
// turn: a list of free blocks for each size. malloc took a tenth of all time, and mimalloc and
// tcmalloc no less. Left out where a sanitizer looks at the heap.
#include <array>
#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <new>

namespace {

constexpr std::size_t kGrain = __STDCPP_DEFAULT_NEW_ALIGNMENT__;
constexpr std::size_t kLargest = 2048;
constexpr std::size_t kPage = 8192;   // its blocks are of one size
constexpr std::size_t kPages = 8192;  // beyond them malloc serves

struct Free {
  Free* next;
};

alignas(64) std::byte pages[kPages][kPage];
std::size_t pages_used = 0;
std::array<std::uint8_t, kPages> grains_in;            // of a page's blocks
std::array<Free*, kLargest / kGrain + 1> free_blocks;  // by their grains

std::size_t grains_for(std::size_t size) { return size == 0 ? 1 : (size + kGrain - 1) / kGrain; }

void give_back(void* block, std::size_t grains) {
  free_blocks[grains] = new (block) Free{free_blocks[grains]};
}

[[gnu::noinline]] void* fresh_block(std::size_t size) {
  if (size > kLargest || pages_used == kPages) {
    if (void* block = std::malloc(size)) return block;
    throw std::bad_alloc();
  }
  const auto grains = grains_for(size);
  grains_in[pages_used] = static_cast<std::uint8_t>(grains);
  std::byte* const page = pages[pages_used++];
  const auto each = grains * kGrain;
  for (auto block = kPage / each - 1; block > 0; --block) give_back(page + block * each, grains);
  return page;
}

}  // namespace

[[gnu::noinline]] void* operator new(std::size_t size) {
  if (size > kLargest) return fresh_block(size);
  Free*& first = free_blocks[grains_for(size)];
  if (first == nullptr) return fresh_block(size);
  Free* const block = first;
  first = block->next;
  return block;
}

[[gnu::noinline]] void operator delete(void* block) noexcept {
  const auto at = reinterpret_cast<std::uintptr_t>(block) - reinterpret_cast<std::uintptr_t>(pages);
  if (at >= sizeof pages) return std::free(block);
  give_back(block, grains_in[at / kPage]);
}

void operator delete(void* block, std::size_t) noexcept { operator delete(block); }
