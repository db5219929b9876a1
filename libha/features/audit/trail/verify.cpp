#include "libha/features/audit/trail/verify.hpp"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <filesystem>
#include <map>
#include <optional>
#include <set>
#include <system_error>
#include <tuple>
#include <utility>

#include "libha/features/audit/trail/chain.hpp"
#include "libha/features/audit/trail/own_chain.hpp"
#include "libha/features/audit/trail/segment_reader.hpp"

namespace wardom::audit {
namespace {

// For each chain, of tampering and of the harmless kind.
constexpr std::size_t kMaxFindings = 50;

struct Spot {
  std::string file{};
  std::uint64_t line{0};  // 0: the file or folder as a whole
};

using Finding = api::AuditFinding;

std::string entries_text(std::uint64_t first, std::uint64_t last) {
  if (first == last) return "entry " + std::to_string(first);
  return "entries " + std::to_string(first) + " to " + std::to_string(last);
}

// One pass over the lines of a chain.
class ChainCheck {
 public:
  ChainCheck(const Folder& folder, const Chain& chain, const std::vector<Witness>& witnesses)
      : chain_(chain),
        record_(chain.record()),
        own_(folder.own() == chain.name()),
        last_spot_{folder.path_of(chain.name())} {
    const Spot head{folder.path_of(chain.name()) / "head"};
    const auto segments = chain.segments();
    if (record_) {
      first_ = record_->first_seq;
      claims_.push_back({"", *record_});
      if (first_ > 1) note("expired", head, "expired: " + entries_text(1, first_ - 1));
    } else {
      if (!segments.empty()) first_ = segments.front().first_seq;
      report("head", head, "the head record is missing or was changed");
    }
    expected_ = first_;
    for (const auto& witness : witnesses)
      for (const auto& theirs : witness.heads)
        if (theirs.name == chain.name()) claims_.push_back({witness.host, theirs});
    for (const auto& segment : segments) read(segment, &segment == &segments.back());
    finish();
  }

  // Expiry has removed files meanwhile.
  bool is_stale() const {
    const auto now = chain_.record();
    return record_ && now && now->first_seq != record_->first_seq;
  }
  const std::vector<Finding>& findings() const { return findings_; }
  std::uint64_t entries() const { return entries_; }

  api::CheckedChain summary() const {
    return {.host = chain_.name().host,
            .chain = chain_.name().id,
            .copy = !own_,
            .first_seq = first_,
            .last_seq = expected_ - 1,
            .entries = entries_,
            .intact = reports_ == 0};
  }

 private:
  struct Claim {
    std::string by;  // a host; empty: the head record
    Head head;
  };
  // Entries that were not where they belong.
  struct Gap {
    std::uint64_t first{0};
    std::uint64_t last{0};
    Spot spot{};
    std::uint64_t found_later{0};
  };

  void report(const char* what, const Spot& spot, std::string text) {
    if (++reports_ <= kMaxFindings)
      findings_.push_back({true, what, chain_.name().host, spot.file, std::move(text), spot.line});
  }

  void note(const char* what, const Spot& spot, std::string text) {
    if (++notes_ <= kMaxFindings)
      findings_.push_back({false, what, chain_.name().host, spot.file, std::move(text), spot.line});
  }

  void read(const Segment& segment, bool is_last) {
    ForwardReader reader(segment.path);
    Spot spot{segment.path};
    while (const auto raw = reader.next()) {
      ++spot.line;
      if (!raw->complete && is_last && record_ && expected_ > record_->seq) {
        note("torn", spot, "the last line is unfinished, as after a power cut");
      } else if (const auto line = read_line(chain_.key(), chain_.name(), raw->text);
                 line && line->authentic) {
        take(*line, spot);
      } else {
        if (bad_.size() <= kMaxFindings) bad_.push_back(spot);
      }
    }
    if (reader.error() != 0) report("unreadable", {segment.path}, "the file cannot be read");
    last_spot_ = {segment.path, spot.line + 1};
  }

  // Lines that are not authentic stand for the entries before `seq` that are missing, if any are.
  void settle_bad_lines(std::uint64_t seq) {
    for (const auto& spot : std::exchange(bad_, {})) {
      last_hash_.clear();
      if (expected_ < seq)
        report("changed", spot, "entry " + std::to_string(expected_++) + " was changed");
      else
        report("inserted", spot, "this line was inserted: it is no entry of the chain");
    }
  }

  void take(const Line& line, const Spot& spot) {
    const auto seq = line.entry.seq;
    if (seq < first_) return;  // expired, and not removed yet
    ++entries_;
    if (seq < expected_) return take_late(seq, spot);
    settle_bad_lines(seq);
    if (seq > expected_ && record_ && record_->has_expired({expected_, seq - 1}))
      note("expired", spot, "expired before they were copied: " + entries_text(expected_, seq - 1));
    else if (seq > expected_)
      gaps_.push_back({expected_, seq - 1, spot});
    else if (!last_hash_.empty() && line.prev != last_hash_)
      report("changed", spot,
             "entry " + std::to_string(seq) + " does not follow from the one before it: one of " +
                 "them was rewritten with the chain's key");
    expected_ = seq + 1;
    last_hash_ = line.hash;
    for (const auto& claim : claims_)
      if (claim.head.seq == seq && !claim.head.hash.empty() && claim.head.hash != line.hash)
        report("differs", spot,
               "entry " + std::to_string(seq) + ", or one before it, differs from " +
                   (claim.by.empty() ? "the head record" : "what " + claim.by + " holds"));
    if (line.entry.kind == Kind::trail) take_event(line.entry, spot);
  }

  void take_late(std::uint64_t seq, const Spot& spot) {
    const auto gap = std::ranges::lower_bound(gaps_, seq, {}, &Gap::last);
    if (gap == gaps_.end() || seq < gap->first)
      report("inserted", spot, "entry " + std::to_string(seq) + " is here a second time");
    else if (gap->found_later++ == 0)
      report("reordered", spot, "entry " + std::to_string(seq) + " stands after later ones");
  }

  // What a host has found earlier stays a finding.
  void take_event(const Entry& entry, const Spot& spot) {
    const auto text = utc_text(entry.unix_ms) + ": " + cleaned(entry).detail;
    if (entry.action == kHeadLost) report("head", spot, text);
    if (entry.action == kCopyDiffers) report("differs", spot, text);
    if (entry.action == kTornLine) note("torn", spot, text);
    if (entry.action == kEntriesLost) note("lost", spot, text);
  }

  void finish() {
    settle_bad_lines(record_ ? record_->seq + 1 : kMaxNumber);
    for (const auto& gap : gaps_) {
      if (gap.found_later > gap.last - gap.first) continue;
      const auto missing = "missing before this line: " + entries_text(gap.first, gap.last);
      if (gap.spot.line == 1)
        report("removed-file", gap.spot, missing + "; a file or its end was removed");
      else
        report("removed", gap.spot, missing);
    }
    // A copy may be behind its source.
    for (const auto& claim : claims_) {
      if (claim.head.seq < expected_ || (!claim.by.empty() && !own_)) continue;
      report("cut-tail", last_spot_,
             "missing at the end, according to " +
                 (claim.by.empty() ? "the head record" : claim.by) + ": " +
                 entries_text(expected_, claim.head.seq));
    }
  }

  const Chain& chain_;
  std::optional<Head> record_;
  bool own_;
  Spot last_spot_;
  std::vector<Claim> claims_;
  std::uint64_t first_{1};
  std::uint64_t expected_{1};
  std::uint64_t entries_{0};
  std::string last_hash_;  // empty: not known
  std::vector<Spot> bad_;  // since the last authentic line
  std::vector<Gap> gaps_;
  std::vector<Finding> findings_;
  std::size_t reports_{0};
  std::size_t notes_{0};
};

// A host has one chain for each installation of its system.
void check_successions(const Folder& folder, const std::map<ChainName, Head>& known,
                       std::vector<Finding>& findings) {
  std::vector<Head> heads;
  for (const auto& [name, head] : known)
    if (head.seq > 0) heads.push_back(head);
  std::ranges::sort(heads, {},
                    [](const Head& head) { return std::tie(head.name.host, head.unix_ms); });
  std::set<std::string> installations;
  for (std::size_t index = 0; index < heads.size(); ++index) {
    const auto& name = heads[index].name;
    const bool follows = index > 0 && heads[index - 1].name.host == name.host;
    if (!follows) installations.clear();
    const bool again = !installations.insert(name.installation()).second &&
                       name.installation() != kUnknownInstallation;
    if (!follows) continue;
    const auto text = "chain " + name.id + " follows chain " + heads[index - 1].name.id +
                      (again ? " on the same installation: the host's trail was removed, rewritten "
                               "or restored from a backup"
                             : ": the host was reinstalled");
    findings.push_back(
        {again, again ? "new-chain" : "reinstalled", name.host, folder.path_of(name), text});
  }
}

}  // namespace

api::AuditVerdict verify(const Folder& folder, const std::vector<Witness>& witnesses) {
  std::vector<Finding> findings;
  std::map<ChainName, Head> known;
  std::vector<api::CheckedChain> chains;
  std::uint64_t entries = 0;
  const auto exists = [](const std::filesystem::path& path) {
    std::error_code error;
    return std::filesystem::exists(path, error);
  };
  for (const auto& name : folder.chains()) {
    const auto chain = Chain::open(folder, name);
    if (!chain) {
      if (exists(folder.path_of(name)))
        findings.push_back({true, "key", name.host, folder.keys() / name.text(),
                            "the chain's key is missing or was changed"});
      continue;
    }
    std::optional<ChainCheck> check(std::in_place, folder, *chain, witnesses);
    if (check->is_stale()) check.emplace(folder, *chain, witnesses);
    findings.insert(findings.end(), check->findings().begin(), check->findings().end());
    chains.push_back(check->summary());
    entries += check->entries();
    known[name] = chain->head();
  }
  for (const auto& name : folder.chains_with_keys())
    if (!exists(folder.staged(name)) && !exists(folder.path_of(name)) && folder.key(name))
      findings.push_back({true, "removed-file", name.host, folder.path_of(name),
                          "the chain's folder was removed"});
  std::vector<std::string> asked;
  for (const auto& witness : witnesses) {
    asked.emplace_back(witness.host);
    for (const auto& head : witness.heads) known.try_emplace(head.name, head);
  }
  check_successions(folder, known, findings);
  const bool intact = std::ranges::none_of(findings, &Finding::tampering);
  return {intact, entries, std::move(chains), std::move(findings), std::move(asked)};
}

}  // namespace wardom::audit
