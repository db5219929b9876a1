#include "libha/audit/expiry.hpp"

#include <cstddef>
#include <cstdint>
#include <filesystem>
#include <map>
#include <sstream>
#include <string>
#include <system_error>

#include "libha/audit/chain.hpp"
#include "libha/audit/own_chain.hpp"
#include "libha/proc/replace_file.hpp"

namespace wardom::audit {
namespace {

constexpr std::size_t kMaxAgesBytes = std::size_t{64} * 1024 * 1024;

// One line for each segment: its name, its size, and for how many seconds it has had that size.
class Ages {
 public:
  Ages(const std::string& text, std::chrono::seconds elapsed)
      : elapsed_(static_cast<std::uint64_t>(elapsed.count())) {
    std::istringstream lines(text);
    std::string name;
    for (Age age; lines >> name >> age.size >> age.seconds;) before_[name] = age;
  }

  std::uint64_t advance(const ChainName& chain, const Segment& segment) {
    const auto name = chain.text() + "/" + std::to_string(segment.first_seq);
    std::error_code error;
    const std::uint64_t size = std::filesystem::file_size(segment.path, error);
    const auto known = before_.find(name);
    const bool same = known != before_.end() && known->second.size == size;
    const auto seconds = same ? known->second.seconds + elapsed_ : 0;
    after_ << name << ' ' << size << ' ' << seconds << '\n';
    return seconds;
  }

  std::string text() const { return after_.str(); }

 private:
  struct Age {
    std::uint64_t size{0};
    std::uint64_t seconds{0};
  };
  std::uint64_t elapsed_;
  std::map<std::string, Age> before_;
  std::ostringstream after_;
};

}  // namespace

Result<std::vector<Entry>> expire(const Folder& folder, std::chrono::seconds elapsed,
                                  std::chrono::days keep) {
  const auto lock = folder.lock();
  if (!lock) return lock.error();
  const auto file = folder.root() / "ages";
  const auto keep_s = static_cast<std::uint64_t>(std::chrono::seconds(keep).count());
  const auto own = folder.own().value_or(ChainName{});
  Ages ages(small_file(file, kMaxAgesBytes), elapsed);
  std::vector<Entry> entries;
  for (const auto& name : folder.chains()) {
    const auto chain = Chain::open(folder, name);
    if (!chain) continue;
    const auto segments = chain->segments();
    std::size_t old = 0;
    for (std::size_t index = 0; index < segments.size(); ++index)
      if (ages.advance(name, segments[index]) >= keep_s && old == index) ++old;
    if (old > 0 && old == segments.size() && name == own) --old;
    if (old == 0) continue;
    const bool whole = old == segments.size();
    const auto last = whole ? chain->head().seq : segments[old].first_seq - 1;
    if (auto done = whole ? chain->remove() : chain->expire_before(last + 1); !done)
      return done.error();
    if (name.host == own.host)
      entries.push_back(trail_entry(kExpired, name.host,
                                    "chain " + name.id + " up to entry " + std::to_string(last) +
                                        ", after " + std::to_string(keep.count()) + " days"));
  }
  if (auto stored = proc::replace_file(file, ages.text(), proc::Flush::content); !stored)
    return stored.error();
  return entries;
}

}  // namespace wardom::audit
