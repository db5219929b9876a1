#include "libha/features/audit/trail/query.hpp"

#include <algorithm>
#include <boost/json/array.hpp>
#include <initializer_list>
#include <set>
#include <sstream>
#include <string_view>
#include <utility>
#include <vector>

#include "libha/base/input/text.hpp"
#include "libha/features/audit/trail/chain.hpp"
#include "libha/features/audit/trail/messages.hpp"
#include "libha/features/audit/trail/segment_reader.hpp"

namespace wardom::audit {
namespace {

constexpr std::size_t kMaxFilterBytes = 256;
constexpr std::size_t kMaxCursorBytes = 64 * kMaxChains;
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
         (!query.kind || entry.kind == *query.kind) &&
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

// The arguments of a request. A missing one, null or "" leaves its default.
class Arguments {
 public:
  explicit Arguments(const boost::json::object& request) : request_(request) {}

  std::string text(const char* key, std::size_t most = kMaxFilterBytes) {
    const auto* value = given(key);
    if (value == nullptr) return {};
    if (value->is_string() && value->get_string().size() <= most)
      return std::string(value->get_string());
    reject(key, "text of at most " + std::to_string(most) + " bytes");
    return {};
  }

  std::int64_t number(const char* key, std::int64_t least, std::int64_t most,
                      std::int64_t otherwise) {
    const auto* value = given(key);
    if (value == nullptr) return otherwise;
    if (value->is_int64() && value->get_int64() >= least && value->get_int64() <= most)
      return value->get_int64();
    reject(key, "a whole number from " + std::to_string(least) + " to " + std::to_string(most));
    return otherwise;
  }

  void reject(const char* key, const std::string& wanted) {
    error_ = std::string("audit: `") + key + "` must be " + wanted;
  }
  const std::string& error() const { return error_; }

 private:
  const boost::json::value* given(const char* key) const {
    const auto* value = request_.if_contains(key);
    return value == nullptr || value->is_null() || *value == "" ? nullptr : value;
  }

  const boost::json::object& request_;
  std::string error_;
};

}  // namespace

Result<Query> query_from(const boost::json::object& request) {
  Arguments arguments(request);
  Query query{
      .since = arguments.number("since", 0, kMaxNumber, 0),
      .until = arguments.number("until", 0, kMaxNumber, kMaxNumber),
      .host = arguments.text("host"),
      .user = arguments.text("user"),
      .subject = arguments.text("subject"),
      .text = input::lower_case(arguments.text("text")),
      .limit = static_cast<std::size_t>(arguments.number("limit", 1, kMaxLimit, kDefaultLimit))};
  const auto kind = arguments.text("kind");
  query.kind = kind_named(kind);
  if (!kind.empty() && !query.kind)
    arguments.reject("kind", "change, refusal, wardom, direct or trail");
  std::istringstream cursor(arguments.text("cursor", kMaxCursorBytes));
  for (std::string id; cursor >> id;)
    if (auto& place = query.cursor[id]; !(cursor >> place.segment >> place.offset))
      arguments.reject("cursor", "the `next` of an earlier page");
  if (!arguments.error().empty()) return failure(arguments.error());
  return query;
}

boost::json::object read_page(const Folder& folder, const Query& query) {
  std::set<std::string> hosts;
  std::vector<ChainScan> scans;
  for (const auto& name : folder.chains()) {
    hosts.insert(name.host);
    if (!query.host.empty() && name.host != query.host) continue;
    if (query.cursor.empty())
      scans.emplace_back(folder, name, query, std::nullopt);
    else if (const auto place = query.cursor.find(name.id); place != query.cursor.end())
      scans.emplace_back(folder, name, query, place->second);
  }
  boost::json::array entries;
  auto budget = kMaxLinesPerPage;
  for (auto* scan = with_newest(scans, budget); scan != nullptr && entries.size() < query.limit;
       scan = with_newest(scans, budget)) {
    if (const auto& line = *scan->line(); matches(query, line.entry)) {
      auto shown = to_json(cleaned(line.entry));
      shown["authentic"] = line.authentic;
      entries.push_back(std::move(shown));
    }
    scan->pop();
  }
  std::string next;
  for (const auto& scan : scans) next += scan.cursor();
  return {{"entries", std::move(entries)},
          {"next", next.empty() ? boost::json::value() : boost::json::value(next)},
          {"hosts", boost::json::array(hosts.begin(), hosts.end())}};
}

}  // namespace wardom::audit
