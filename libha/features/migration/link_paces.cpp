#include "libha/features/migration/link_paces.hpp"

#include <algorithm>
#include <boost/json.hpp>
#include <chrono>
#include <mutex>
#include <tuple>
#include <utility>

#include "libha/base/proc/process.hpp"
#include "libha/base/proc/replace_file.hpp"

namespace wardom::daemon {
namespace {

namespace json = boost::json;

constexpr std::uint64_t kAssumedLinkMib = 110;  // 1 Gbit/s
// What one stream of QEMU sends, however fast the link is.
constexpr std::uint64_t kStreamMib = 1000;
constexpr Duration kAssumedOverhead = std::chrono::milliseconds{700};
constexpr std::int64_t kLongestOverheadMs = 3'600'000;

struct StoredPace {
  std::uint64_t bytes_per_second{0};
  std::optional<std::chrono::milliseconds> overhead_ms{};
};
BOOST_DESCRIBE_STRUCT(StoredPace, (), (bytes_per_second, overhead_ms))
void json_keys(mapping::Keys<StoredPace>& keys) {
  keys.may_lack().tolerate_wrong_values().limit({0, kLongestOverheadMs}, &StoredPace::overhead_ms);
}

struct StoredPaces {
  StoredPace mgmt{};
  StoredPace storage{};

  StoredPace& of(Link link) { return link == Link::mgmt ? mgmt : storage; }
};
BOOST_DESCRIBE_STRUCT(StoredPaces, (), (mgmt, storage))
void json_keys(mapping::Keys<StoredPaces>& keys) { keys.omit_default().tolerate_wrong_values(); }

}  // namespace

LinkPaces::LinkPaces(std::string file) : file_(std::move(file)) {
  auto stored = mapping::parse<StoredPaces>(proc::read_file(file_).value_or(""));
  if (!stored) return;
  for (const auto link : {Link::mgmt, Link::storage}) {
    const auto& pace = stored.value().of(link);
    history_.restore(link,
                     {.bytes_per_second = pace.bytes_per_second, .overhead = pace.overhead_ms});
  }
}

KnownPace LinkPaces::of(const Sight& sight, Link link, std::optional<std::uint64_t> probed) const {
  const auto memory = history_.of(link);
  const auto pace = [&](std::uint64_t rate, RateSource source) {
    return KnownPace{{std::max<std::uint64_t>(rate, 1), memory.overhead.value_or(kAssumedOverhead)},
                     source};
  };
  if (memory.bytes_per_second > 0) return pace(memory.bytes_per_second, RateSource::migrations);
  if (probed) return pace(*probed, RateSource::probe);
  if (const auto mib = sight.config.migration->link_rate_mib; mib > 0)
    return pace(std::min(mib, kStreamMib) << 20U, RateSource::configured);
  if (const auto mib = sight.loop.member().own_table().link_mib.at(static_cast<std::size_t>(link));
      mib > 0)
    return pace(std::min<std::uint64_t>(mib, kStreamMib) << 20U, RateSource::interface);
  return pace(kAssumedLinkMib << 20U, RateSource::assumed);
}

std::function<void()> LinkPaces::on_event(const core::MigrationEvent& event, Instant now) {
  return history_.on_event(event, now) ? saving() : nullptr;
}

std::function<void()> LinkPaces::on_progress(const core::MigrationProgress& progress) {
  return history_.on_progress(progress) ? saving() : nullptr;
}

std::function<void()> LinkPaces::saving() const {
  StoredPaces links;
  for (const auto link : {Link::mgmt, Link::storage})
    if (const auto memory = history_.of(link); memory.overhead)
      links.of(link) = {memory.bytes_per_second,
                        std::chrono::milliseconds{whole_ms(*memory.overhead)}};
  return [file = file_, text = json::serialize(mapping::write(links)) + "\n"] {
    static std::mutex one_writer;
    const std::lock_guard lock(one_writer);
    // Without the file, only the first estimate after a restart is rougher.
    std::ignore = proc::replace_file(file, text);
  };
}

}  // namespace wardom::daemon
