#include "libha/features/audit/trail/expiry.hpp"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <filesystem>
#include <map>
#include <sstream>
#include <string>

#include "libha/base/proc/replace_file.hpp"
#include "libha/features/audit/trail/chain.hpp"
#include "libha/features/audit/trail/own_chain.hpp"

namespace wardom::audit {
namespace {

constexpr std::size_t kMaxAgesBytes = std::size_t{64} * 1024 * 1024;

// One line for each segment and head: for how many seconds it has been as it is. The line is sealed
// with the chain's key, and one that was edited counts from 0 again.
class Ages {
 public:
  struct Age {
    std::uint64_t size{0};
    std::uint64_t last_seq{0};  // when the count began: expiry goes no further
    std::uint64_t seconds{0};
  };

  Ages(const std::string& text, std::chrono::seconds elapsed)
      : elapsed_(static_cast<std::uint64_t>(elapsed.count())) {
    std::istringstream lines(text);
    for (std::string line; std::getline(lines, line);)
      before_[line.substr(0, line.find(' '))] = line;
  }

  template <class LastSeq>
  Age advance(const Chain& chain, const std::string& part, std::uint64_t size, LastSeq last_seq) {
    const auto name = chain.name().text() + "/" + part;
    const auto& line = before_[name];
    Age age;
    std::string ignored;
    std::istringstream(line) >> ignored >> age.size >> age.last_seq >> age.seconds;
    if (age.size == size && line == line_of(chain, name, age))
      age.seconds += elapsed_;
    else
      age = {size, last_seq(), 0};
    after_.append(line_of(chain, name, age)).push_back('\n');
    return age;
  }

  const std::string& text() const { return after_; }

 private:
  static std::string line_of(const Chain& chain, const std::string& name, const Age& age) {
    const auto text = name + " " + std::to_string(age.size) + " " + std::to_string(age.last_seq) +
                      " " + std::to_string(age.seconds);
    return text + " " + keyed_hash(chain.key(), text);
  }

  std::uint64_t elapsed_;
  std::map<std::string, std::string> before_;
  std::string after_;
};

struct Due {
  std::uint64_t last_seq{0};  // 0: nothing is
  bool whole{false};
};

Due due_of(const Folder& folder, const Chain& chain, bool is_own, Ages& ages,
           std::chrono::seconds keep) {
  const auto is_old = [&](const Ages::Age& age) {
    return age.seconds >= static_cast<std::uint64_t>(keep.count());
  };
  const auto segments = chain.segments();
  std::uint64_t last = 0;
  bool all_old = true;
  for (const auto& segment : segments) {
    const auto age =
        ages.advance(chain, std::to_string(segment.first_seq), folder.size_of(segment.path),
                     [&] { return chain.last_seq_in(segment); });
    all_old = all_old && is_old(age);
    if (all_old && &segment != &segments.back()) last = std::max(last, age.last_seq);
  }
  // The newest segments may have been removed: the head tells whether the chain has ended.
  const auto end = chain.head().seq;
  if (is_old(ages.advance(chain, "head", end, [&] { return end; })) && all_old && !is_own)
    return {end, true};
  return {last, false};
}

}  // namespace

Result<std::vector<Entry>> expire(const Folder& trail, std::chrono::seconds elapsed,
                                  std::chrono::days keep) {
  const auto folder = trail.guarded();
  const auto lock = folder.lock();
  if (!lock) return lock.error();
  const auto file = folder.root() / "ages";
  const auto own = folder.own().value_or(ChainName{});
  Ages ages(folder.read(file, kMaxAgesBytes), elapsed);
  std::vector<Entry> entries;
  for (const auto& name : folder.chains()) {
    const auto chain = Chain::open(folder, name);
    if (!chain) continue;
    const auto [last, whole] = due_of(folder, *chain, name == own, ages, keep);
    if (last == 0 && !whole) continue;
    const auto files = chain->segments().size();
    if (auto done = whole ? chain->remove() : chain->expire_before(last + 1); !done)
      return done.error();
    if (name.host == own.host && chain->segments().size() < files)
      entries.push_back(trail_entry(kExpired, name.host,
                                    "chain " + name.id + " up to entry " + std::to_string(last) +
                                        ", after " + std::to_string(keep.count()) + " days"));
  }
  if (auto read = folder.all_read(); !read) return read.error();
  if (auto stored = proc::replace_file(file, ages.text(), proc::Flush::content); !stored)
    return stored.error();
  return entries;
}

}  // namespace wardom::audit
