#include "libha/features/audit/trail/own_chain.hpp"

#include <sodium.h>

#include <algorithm>
#include <array>
#include <utility>

#include "libha/features/audit/trail/chain.hpp"

namespace wardom::audit {
namespace {

// Two writers take their times before they take the lock. That is no jump of the clock.
constexpr std::int64_t kOvertakenMs = 1000;

Result<Chain> begin_chain(const Folder& folder, const Owner& owner) {
  if (sodium_init() < 0) return failure("libsodium cannot be initialised");
  ChainKey key{};
  std::array<std::uint8_t, 4> drawn{};
  randombytes_buf(key.data(), key.size());
  randombytes_buf(drawn.data(), drawn.size());
  const auto name = ChainName::parse(owner.host + "." + owner.installation + hex_of(drawn));
  if (!name) return failure("\"" + owner.host + "\" is no valid host name");
  auto chain = Chain::create(folder, *name, key, 1);
  if (!chain) return chain;
  if (auto set = folder.set_own(*name); !set) {
    [[maybe_unused]] const auto removed = chain.value().remove();
    return set.error();
  }
  return chain;
}

std::vector<Entry> findings_at(const Chain::End& end, const std::string& abandon) {
  const auto& host = end.head.name.host;
  const auto after = "after entry " + std::to_string(end.head.seq);
  std::vector<Entry> entries;
  if (end.head.seq == 0) entries.push_back(trail_entry(kChainBegun, host, abandon));
  if (!end.has_record)
    entries.push_back(trail_entry(
        kHeadLost, host, "the head record was missing or changed " + after, Outcome::failed));
  if (end.torn_bytes > 0)
    entries.push_back(trail_entry(
        kTornLine, host,
        "an unfinished line of " + std::to_string(end.torn_bytes) + " bytes was dropped " + after));
  return entries;
}

Appended append_to(const Chain& chain, const std::vector<Pending>& entries,
                   const std::string& abandon) {
  const auto end = chain.end();
  Appended appended{.added = findings_at(end, abandon)};
  std::vector<Line> lines;
  const auto seal = [&](Entry entry) {
    const bool first = lines.empty();
    const auto before = first ? end.head.unix_ms : lines.back().entry.unix_ms;
    if (entry.unix_ms < before && before - entry.unix_ms < kOvertakenMs) entry.unix_ms = before;
    entry.host = chain.name().host;
    entry.chain = chain.name().id;
    entry.seq = end.head.seq + lines.size() + 1;
    lines.push_back(seal_line(chain.key(), cleaned(std::move(entry)),
                              first ? end.head.hash : lines.back().hash));
  };
  for (auto& entry : appended.added) {
    if (!entries.empty()) entry.unix_ms = entries.front().entry.unix_ms;
    seal(entry);
  }
  for (auto [entry, link] : entries) {
    const bool is_request = entry.result == Outcome::requested;
    if (link && !is_request) entry.request = *link;
    seal(std::move(entry));
    if (link && is_request) *link = lines.back().entry.seq;
  }
  auto written = lines.size();
  if (const auto done = chain.append(end, lines); !done) {
    appended.error = done.error().message;
    written = std::clamp(chain.end().head.seq, end.head.seq, end.head.seq + written) - end.head.seq;
  }
  appended.added.resize(std::min(written, appended.added.size()));
  appended.taken = written - appended.added.size();
  for (auto index = appended.taken; index < entries.size(); ++index)
    if (entries[index].link && entries[index].entry.result == Outcome::requested)
      *entries[index].link = 0;
  return appended;
}

}  // namespace

Entry trail_entry(const char* action, std::string subject, std::string detail, Outcome result) {
  return {.kind = Kind::trail,
          .action = action,
          .subject = std::move(subject),
          .detail = std::move(detail),
          .result = result,
          .unix_ms = now_ms()};
}

std::string this_installation() {
  const auto id = small_file("/etc/machine-id");
  if (id.empty()) return std::string(kUnknownInstallation);
  return keyed_hash({}, "wardom audit installation " + id).substr(0, kUnknownInstallation.size());
}

Appended append_own(const Folder& trail, const Owner& owner, const std::vector<Pending>& entries,
                    const std::string& abandon) {
  const auto folder = trail.guarded();
  const auto lock = folder.lock();
  if (!lock) return {.error = lock.error().message};
  if (const auto own = folder.own(); own && own->host == owner.host && abandon.empty())
    if (const auto chain = Chain::open(folder, *own)) return append_to(*chain, entries, {});
  const auto chain = begin_chain(folder, owner);
  if (!chain) return {.error = chain.error().message};
  return append_to(chain.value(), entries, abandon);
}

}  // namespace wardom::audit
