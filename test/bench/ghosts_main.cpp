// wardom-ghosts WARDOM.TOML VOLUME FIRST-DOMAIN GUESTS
//
// For `scripts/lab up --ghost-hosts`: writes the domains from that id on to the file behind the
// lab's state volume, prints a line, and keeps their heartbeats going until it is killed.
#include <fcntl.h>
#include <unistd.h>

#include <chrono>
#include <cstdlib>
#include <iostream>
#include <string>
#include <thread>
#include <vector>

#include "libha/core/base/check.hpp"
#include "libha/wire/layout.hpp"
#include "libha/wire/superblock.hpp"
#include "test/bench/ghost_site.hpp"

namespace {

using namespace wardom;

constexpr std::chrono::milliseconds kGhostBeatInterval{500};

Result<wire::Superblock> superblock_of(int volume) {
  wire::Bytes block(wire::kBlockBytes);
  if (::pread(volume, block.data(), block.size(), 0) != std::ssize(block))
    return failure("the volume cannot be read");
  return wire::decode_superblock(
      wire::decode_extent(block, {std::nullopt, wire::superblock_cell(), wire::Twin{0}}).payload);
}

int give_up(const std::string& why) {
  std::cerr << "wardom-ghosts: " << why << "\n";
  return 1;
}

}  // namespace

int main(int argc, char** argv) {
  const std::vector<const char*> words(argv + 1, argv + argc);
  if (words.size() != 4) return give_up("usage: WARDOM.TOML VOLUME FIRST-DOMAIN GUESTS");
  const auto config = load_config(words[0]);
  if (!config) return give_up(config.error().message);
  const int volume = ::open(words[1], O_RDWR | O_CLOEXEC);
  const auto superblock = superblock_of(volume);
  if (!superblock) return give_up(superblock.error().message);
  const wire::Layout layout(superblock.value().geometry);
  const auto write = [&](const wire::Head& head, const wire::Bytes& payload) {
    const auto image = wire::encode_extent(head, payload);
    const auto at = layout.offset(head.cell, head.twin);
    WARDOM_CHECK(at && ::pwrite(volume, image.data(), image.size(), static_cast<off_t>(*at)) ==
                           std::ssize(image));
  };
  const DomainId first{static_cast<std::uint16_t>(std::strtoul(words[2], nullptr, 10))};
  ghosts::GhostSite site(config.value(), superblock.value().geometry, first,
                         std::strtoul(words[3], nullptr, 10), write);
  std::cout << "written\n" << std::flush;
  for (;;) {
    site.beat();
    std::this_thread::sleep_for(kGhostBeatInterval);
  }
}
