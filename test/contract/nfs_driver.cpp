// nfs_driver release|has|try SERVER PORT OWNER ADDRESS TIMEOUT_MS: prints what came of it.
#include <array>
#include <iostream>
#include <span>
#include <string>
#include <vector>

#include "libha/adapters/nfs/lock_release.hpp"
#include "libha/adapters/nfs/tcp.hpp"

int main(int count, char** given) {
  namespace nfs = wardom::nfs;
  const std::span all(given, static_cast<std::size_t>(count));
  const std::vector<std::string> words(all.begin(), all.end());
  if (words.size() != 7) return 2;
  const wardom::NfsClient client{words[2], static_cast<std::uint16_t>(std::stoi(words[3])), 2,
                                 words[4], words[5]};
  const auto deadline = nfs::boot_time() + std::chrono::milliseconds{std::stoi(words[6])};
  if (words[1] == "release") {
    constexpr std::array kOutcomes{"released", "no-client", "failed", "unanswered"};
    const auto answer = nfs::release_locks({{}, client}, deadline);
    std::cout << kOutcomes.at(static_cast<std::size_t>(answer.outcome)) << ' ' << answer.error;
  } else if (words[1] == "has") {
    const auto has = nfs::server_has_client(client, deadline);
    std::cout << (has ? std::to_string(static_cast<int>(has.value())) : has.error().message);
  } else {
    const auto tried = nfs::try_release(client, deadline);
    std::cout << (tried ? "works" : tried.error().message);
  }
  return 0;
}
