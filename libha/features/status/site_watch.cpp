#include "libha/features/status/site_watch.hpp"

#include <algorithm>
#include <utility>

#include "libha/base/proc/thread_priority.hpp"
#include "libha/features/access/redaction.hpp"
#include "libha/features/domains/site/problems.hpp"
#include "libha/features/domains/site/reader.hpp"
#include "libha/features/domains/site/site_json.hpp"

namespace wardom::daemon {
namespace {

constexpr Duration kLeastLookInterval = std::chrono::seconds{1};
constexpr Duration kLookIntervalPerHost = std::chrono::milliseconds{2};
// Between two reads of the slots that have not been seen to move yet.
constexpr Duration kSlotCheckInterval = std::chrono::milliseconds{200};
// A picture that no look has confirmed for so long is not shown.
constexpr Duration kSiteOutdated = std::chrono::seconds{20};

}  // namespace

SiteWatch::~SiteWatch() {
  {
    const std::lock_guard lock(mutex_);
    stop_ = true;
  }
  wake_.notify_all();
  if (thread_.joinable()) thread_.join();
}

SiteWatch::Seen SiteWatch::look(bool with_domain_list) {
  const auto now = clock_();
  const std::lock_guard lock(mutex_);
  const bool rested = std::exchange(wanted_until_, now + kSiteInterest) <= now;
  if (with_domain_list && std::exchange(list_wanted_until_, wanted_until_) <= now) hurried_ = true;
  if (rested || hurried_) wake_.notify_all();
  if (!thread_.joinable()) thread_ = std::thread([this] { run(); });
  if (seen_.site && now - seen_at_ > kSiteOutdated)
    return {nullptr, "reading it takes longer than " + wardom::to_text(kSiteOutdated)};
  return seen_;
}

void SiteWatch::hurry() {
  const std::lock_guard lock(mutex_);
  hurried_ = true;
  wake_.notify_all();
}

Duration SiteWatch::interval() const {
  return std::max(2 * kLeastLookInterval,
                  kLookIntervalPerHost * static_cast<int>(config_.hosts.size()));
}

void SiteWatch::run() {
  proc::run_in_background("site");
  site::Reader reader(config_, clock_);
  Instant looked{};
  bool whole = true;
  while (await_interest(reader)) {
    whole = whole || clock_() - looked >= interval();
    const auto done = read(reader, whole);
    if (whole) looked = clock_();
    if (done)
      publish(reader);
    else
      reader.interrupt();
    std::unique_lock lock(mutex_);
    if (!done) seen_ = {nullptr, done.error().message};
    whole = !seen_.site || seen_.site->settled;
    const auto stops = [this] { return stop_.load(); };
    wake_.wait_for(lock, whole ? kLeastLookInterval : kSlotCheckInterval, stops);
    if (!whole) continue;
    wake_.wait_for(lock, looked + interval() - clock_(), [&] { return stops() || hurried_; });
    hurried_ = false;
  }
}

// False: the watch ends.
bool SiteWatch::await_interest(site::Reader& reader) {
  std::unique_lock lock(mutex_);
  if (clock_() < wanted_until_) return !stop_;
  seen_ = {};
  wake_.wait(lock, [this] { return stop_ || clock_() < wanted_until_; });
  lock.unlock();
  reader.interrupt();
  return !stop_;
}

// The source is not kept between two looks: the keeper may have another volume by then.
Result<void> SiteWatch::read(site::Reader& reader, bool whole) {
  const auto source = open_(stop_);
  if (!source) return source.error();
  if (whole)
    if (auto done = reader.look(*source.value()); !done) return done;
  return reader.check(*source.value());
}

void SiteWatch::publish(const site::Reader& reader) {
  std::unique_lock lock(mutex_);
  auto site = seen_.site;
  const bool with_list = clock_() < list_wanted_until_;
  lock.unlock();
  const auto before = site;  // so that it is freed outside the lock
  if (std::exchange(rendered_revision_, reader.revision()) != reader.revision() || !site ||
      (with_list && site->domain_list.empty()))
    site = std::make_shared<const RenderedSite>(render(reader, with_list));
  Seen seen{std::move(site), {}, reader.oldest_reading()};
  lock.lock();
  seen_ = std::move(seen);
  seen_at_ = clock_();
  lock.unlock();
}

RenderedSite SiteWatch::render(const site::Reader& reader, bool with_domain_list) const {
  const auto picture = site::picture_of(reader);
  RenderedSite rendered;
  rendered.settled = site::is_settled(picture);
  std::string digested;
  for (const auto& domain : picture) {
    auto summary = site::domain_summary(domain, config_);
    const bool own = domain.config->id == own_;
    auto found =
        own ? std::vector<site::Problem>{} : site::problems_of(domain, config_, reader.geometry());
    summary.own = own;
    summary.problems = site::severity_counts(found);
    digested += site::serialized_fields(summary);
    rendered.domains.push_back(std::move(summary));
    for (auto& problem : found) {
      problem.what = without_secrets(problem.what);
      digested += problem.what + problem.where + problem.remedy;
      rendered.problems.push_back(std::move(problem));
    }
  }
  std::ranges::stable_sort(rendered.problems, {}, &site::Problem::severity);
  const auto kept = std::min(rendered.problems.size(), kMaxSiteProblems);
  rendered.problems_omitted = rendered.problems.size() - kept;
  rendered.problems.resize(kept);
  rendered.host_rows = site::host_rows(picture);
  rendered.guest_rows = site::guest_rows(picture);
  rendered.digest = std::hash<std::string>{}(digested + rendered.host_rows + rendered.guest_rows);
  if (with_domain_list)
    rendered.domain_list = boost::json::serialize(mapping::write(site::domain_list(picture)));
  return rendered;
}

}  // namespace wardom::daemon
