#include "libha/features/health/bmc/redfish_resources.hpp"

#include <algorithm>
#include <boost/json.hpp>
#include <iterator>
#include <set>
#include <utility>

#include "libha/adapters/power/redfish/documents.hpp"
#include "libha/features/health/bmc/parts.hpp"

namespace wardom::health_bmc {
namespace {

using redfish::string_of;
using redfish::value_at;

constexpr std::chrono::minutes kLogExpires{2};
constexpr std::chrono::minutes kInventoryExpires{10};
constexpr int kMaxCollectionPages = 16;
constexpr std::size_t kBytesOfOneResource = std::size_t{16} * 1024;  // a larger one counts as more

bool reports_fault(const Json& resource) {
  return value_at(resource, {"FailurePredicted"}) == Json(true) ||
         mentions(string_of(value_at(resource, {"Status", "Health"})), {"warning", "critical"});
}

}  // namespace

std::vector<const Json*> entries_of(const Json& array) {
  std::vector<const Json*> entries;
  if (const auto* all = array.if_array())
    for (const auto& entry : *all)
      if (entry.is_object() && entries.size() < kMaxMembers) entries.push_back(&entry);
  return entries;
}

void Resources::begin(Round round) {
  round_ = std::move(round);
  began_ = Clock::now();
  if (!sensors_left_) sensors_since_ = began_;
  asked_ = 0;
  sensors_left_ = unreachable_ = false;
  complete_ = true;
  failure_.clear();
  for (auto& [path, entry] : entries_) entry.used = false;
}

void Resources::end() {
  round_ = {};
  if (!complete_) return;
  std::erase_if(entries_, [](const auto& named) { return !named.second.used; });
  cached_bytes_ = 0;
  for (const auto& [path, entry] : entries_) cached_bytes_ += entry.body.size();
}

void Resources::expire() {
  for (auto& [path, entry] : entries_)
    if (entry.fetched < began_) entry.fetched.reset();
}

bool Resources::is_due(const Entry& entry, Pace pace) const {
  if (!entry.fetched) return true;
  // A second reading of a fault must be a real one.
  if (pace == Pace::always || (entry.faulty && entry.problem.empty()))
    return *entry.fetched < began_;
  if (pace == Pace::sensor && !entry.hangs) return *entry.fetched < sensors_since_;
  const bool sooner = pace == Pace::log || !entry.problem.empty();
  return began_ - *entry.fetched > (sooner ? kLogExpires : kInventoryExpires);
}

void Resources::refresh(const std::string& path, Entry& entry, Pace pace) {
  const auto now = Clock::now();
  const bool slow = pace == Pace::log || pace == Pace::inventory;
  if (unreachable_ || (pace != Pace::always && now >= round_.until) ||
      (slow && round_.inventory_for <= Clock::duration::zero())) {
    if (pace == Pace::always && failure_.empty()) failure_ = "it has stopped answering";
    sensors_left_ = sensors_left_ || pace == Pace::sensor;
    complete_ = complete_ && entry.fetched;
    return;
  }
  auto [kind, text] = round_.fetch(path);
  // Also after a failure, so that one resource that hangs does not hold up the others for ever.
  entry.fetched = Clock::now();
  if (slow) round_.inventory_for -= *entry.fetched - now;
  entry.problem.clear();
  entry.hangs = unreachable_ = kind == Fetched::Kind::unreachable;
  if (unreachable_ || kind == Fetched::Kind::refused) {
    entry.problem = path + ": " + text;
    if (pace == Pace::always && unreachable_) failure_ = text;
    if (unreachable_ && slow) return;  // the last body still tells which parts there are
  }
  cached_bytes_ -= entry.body.size();
  entry.body.clear();
  if (kind != Fetched::Kind::found) return;
  if (pace != Pace::always && cached_bytes_ + text.size() > kMaxCachedBytes) {
    entry.problem = "the resources are larger than 8 MiB in all";
    return;
  }
  entry.body = text.empty() ? " " : std::move(text);
  entry.body.shrink_to_fit();
  cached_bytes_ += entry.body.size();
}

Json Resources::get(const std::string& path, Pace pace) {
  if (path.empty()) return {};
  if (++asked_ > kMaxResources || entries_.size() > 2 * kMaxResources) {
    reject(*round_.sample, "more than " + std::to_string(kMaxResources) + " resources");
    if (asked_ <= kMaxResources) {
      entries_.clear();
      cached_bytes_ = 0;
    }
    return {};
  }
  auto& entry = entries_[path];
  entry.used = true;
  if (is_due(entry, pace)) refresh(path, entry, pace);
  if (!entry.problem.empty()) reject(*round_.sample, entry.problem);
  if (entry.body.empty()) return {};
  asked_ += entry.body.size() / kBytesOfOneResource;
  auto document = redfish::parse_document(entry.body, path);
  if (!document) {
    const auto& why = document.error().message;
    reject(*round_.sample, why.substr(0, why.rfind(';')));
    entry.faulty = pace != Pace::log;
    return {};
  }
  entry.faulty = reports_fault(document.value());
  return std::move(document).value();
}

std::string Resources::local(std::string_view link) {
  if (link.empty()) return {};
  auto path = redfish::local_path(origin_, link.substr(0, link.find('#'))).value_or("");
  if (path.empty())
    reject(*round_.sample, "the link " + clean_text(link) + " leaves the BMC and is not followed");
  if (path.ends_with('/')) path.pop_back();
  return path;
}

std::string Resources::path_of(const Json& link) {
  return local(string_of(value_at(link, {"@odata.id"})));
}

std::string Resources::next_page(const Json& collection) {
  const auto next = string_of(value_at(collection, {"Members@odata.nextLink"}));
  return local(next.empty() ? string_of(value_at(collection, {"@odata.nextLink"})) : next);
}

Json Resources::follow(const Json& link, Pace pace) { return get(path_of(link), pace); }

std::vector<Json> Resources::follow_all(const Json& links, Pace pace) {
  if (links.is_array() && links.get_array().size() > kMaxMembers)
    reject(*round_.sample,
           "a collection has more than " + std::to_string(kMaxMembers) + " members");
  std::vector<Json> found;
  std::set<std::string> seen;
  for (const Json* link : entries_of(links)) {
    if (!value_at(*link, {"Status"}).is_null()) {
      found.push_back(*link);
    } else if (const auto path = path_of(*link); seen.insert(path).second) {
      if (auto resource = get(path, pace); !resource.is_null()) {
        resource.get_object()["@odata.id"] = path;
        found.push_back(std::move(resource));
      }
    }
  }
  return found;
}

std::vector<Json> Resources::members(const Json& link, Pace pace) {
  boost::json::array links;
  std::set<std::string> pages;
  for (auto path = path_of(link); !path.empty() && links.size() <= kMaxMembers &&
                                  std::ssize(pages) < kMaxCollectionPages &&
                                  pages.insert(path).second;) {
    const auto page = get(path, pace);
    if (const auto* listed = value_at(page, {"Members"}).if_array())
      links.insert(links.end(), listed->begin(), listed->end());
    path = next_page(page);
  }
  return follow_all(Json(std::move(links)), pace);
}

}  // namespace wardom::health_bmc
