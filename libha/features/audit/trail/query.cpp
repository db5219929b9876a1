#include "libha/features/audit/trail/query.hpp"

#include <algorithm>
#include <set>
#include <sstream>
#include <string_view>
#include <utility>
#include <vector>

#include "libha/base/input/text.hpp"
#include "libha/features/audit/trail/chain.hpp"
#include "libha/features/audit/trail/segment_reader.hpp"

namespace wardom::audit {
namespace {

// Opening a segment counts as so many lines.
constexpr std::size_t kLinesPerOpening = 8;

// One chain's entries of the query's period, from the newest.
class ChainScan {
 public:
  ChainScan(const Folder& folder, ChainName name, const Query& query, std::optional<Place> from)
      : name_(std::move(name)),
        key_(folder.key(name_).value_or(ChainKey{})),
        segments_(folder.segments(name_)),
        since_(query.since),
        until_(query.until) {
    if (!from) return;
    std::erase_if(segments_, [&](const Segment& one) { return one.first_seq > from->segment; });
    if (!segments_.empty() && segments_.back().first_seq == from->segment) offset_ = from->offset;
  }

  // Finds the next entry, if there is one. False: `budget` has run out first.
  bool look(std::size_t& budget) {
    while (!line_ && !segments_.empty()) {
      if (budget < kLinesPerOpening) return false;
      budget -= reader_ ? 1 : kLinesPerOpening;
      if (!(reader_ ? read() : open())) {
        segments_.pop_back();
        reader_.reset();
        offset_.reset();
      }
    }
    return true;
  }

  const std::optional<Line>& line() const { return line_; }

  void pop() {
    line_.reset();
    offset_ = reader_->position();
  }

  // Empty: nothing is left.
  std::string cursor() const {
    if (segments_.empty()) return {};
    return name_.id + " " + std::to_string(segments_.back().first_seq) + " " +
           std::to_string(offset_.value_or(kMaxNumber)) + " ";
  }

 private:
  // These two return false when the segment has no more to give.
  bool open() {
    if (until_ != kMaxNumber && first_time_of(segments_.back()).value_or(0) > until_) return false;
    offset_ = reader_.emplace(segments_.back().path, offset_).position();
    return true;
  }

  bool read() {
    const auto raw = reader_->next();
    if (!raw) return false;
    auto line = read_line(key_, name_, raw->text);
    if (line && line->authentic && line->entry.unix_ms < since_) return false;
    if (line && line->entry.unix_ms >= since_ && line->entry.unix_ms <= until_)
      line_ = std::move(line);
    else
      offset_ = reader_->position();
    return true;
  }

  ChainName name_;
  ChainKey key_;
  std::vector<Segment> segments_;  // still to be read; the last one is being read
  std::int64_t since_;
  std::int64_t until_;
  std::optional<std::uint64_t> offset_;  // in it, behind line_; nullopt: its end
  std::optional<BackwardReader> reader_;
  std::optional<Line> line_;
};

bool matches(const Query& query, const Entry& entry) {
  const auto has_text = [&](std::string_view field) {
    return input::lower_case(field).find(query.text) != std::string::npos;
  };
  return (query.user.empty() || entry.user == query.user) &&
         (query.subject.empty() || entry.subject == query.subject) &&
         (query.kind.empty() || to_text(entry.kind) == query.kind) &&
         (query.text.empty() || has_text(entry.user) || has_text(entry.action) ||
          has_text(entry.subject) || has_text(entry.detail) || has_text(to_text(entry.result)) ||
          has_text(entry.error));
}

// nullptr: all are read, or the budget is spent.
ChainScan* with_newest(std::vector<ChainScan>& scans, std::size_t& budget) {
  ChainScan* newest = nullptr;
  for (auto& scan : scans) {
    if (!scan.look(budget)) return nullptr;
    if (scan.line() &&
        (newest == nullptr || scan.line()->entry.unix_ms > newest->line()->entry.unix_ms))
      newest = &scan;
  }
  return newest;
}

}  // namespace

Result<Query> query_from(const api::AuditRequest& request) {
  if (!request.kind.empty() &&
      !std::ranges::contains(mapping::enumerators<Kind>().words, request.kind))
    return failure("audit: `kind` must be change, refusal, wardom, direct or trail");
  Query query{request};
  query.text = input::lower_case(request.text);
  std::istringstream cursor(request.cursor);
  for (std::string id; cursor >> id;)
    if (auto& place = query.places[id]; !(cursor >> place.segment >> place.offset))
      return failure("audit: `cursor` must be the `next` of an earlier page");
  return query;
}

api::AuditPage read_page(const Folder& folder, const Query& query) {
  std::set<std::string> hosts;
  std::vector<ChainScan> scans;
  for (const auto& name : folder.chains()) {
    hosts.insert(name.host);
    if (!query.host.empty() && name.host != query.host) continue;
    if (query.places.empty())
      scans.emplace_back(folder, name, query, std::nullopt);
    else if (const auto place = query.places.find(name.id); place != query.places.end())
      scans.emplace_back(folder, name, query, place->second);
  }
  api::AuditPage page;
  page.hosts.assign(hosts.begin(), hosts.end());
  auto budget = kMaxLinesPerPage;
  for (auto* scan = with_newest(scans, budget);
       scan != nullptr && page.entries.size() < query.limit; scan = with_newest(scans, budget)) {
    if (const auto& line = *scan->line(); matches(query, line.entry))
      page.entries.push_back({cleaned(line.entry), line.authentic});
    scan->pop();
  }
  std::string next;
  for (const auto& scan : scans) next += scan.cursor();
  if (!next.empty()) page.next = next;
  return page;
}

}  // namespace wardom::audit
