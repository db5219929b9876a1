#include "libha/features/status/live_views.hpp"

#include <algorithm>
#include <iterator>
#include <utility>
#include <vector>

#include "libha/base/input/text.hpp"
#include "libha/control/serialized_reply.hpp"
#include "libha/core/base/exit_codes.hpp"
#include "libha/core/base/local_formats.hpp"
#include "libha/features/domains/site/site_json.hpp"

namespace wardom::daemon {
namespace {

std::string stamp_of(const std::string& text) {
  return std::to_string(std::hash<std::string>{}(text));
}

// `head`: the stamp, and what is new in every reply.
template <class Unchanged, class Poll, class Stamp>
void reply_to_poll(const Call<Poll>& call, const Stamp& head, const std::string& fields) {
  if (head.stamp == call.request.stamp) return call.reply(Unchanged{head});
  auto result = "{" + site::serialized_fields(head) + ",";
  result.reserve(result.size() + fields.size() + 1);
  call.answer(control::reply_with_serialized(result.append(fields).append("}")));
}

wire::ShownProblem unreadable_site(const Config& config, HostId self, const std::string& error) {
  return catalogue::Speaker{config, self}.show(
      {"site-unreadable"_problem, core::about(self), {{"error", error}}});
}

std::string site_error(const SiteWatch::Seen& seen) {
  return input::as_utf8("the state volume cannot be read: " + seen.error +
                        "; see `wardomctl status` and `systemctl status wardom-keeper` on this "
                        "host, or ask another host");
}

api::SiteState site_state(const SiteWatch::Seen& seen) {
  if (!seen.error.empty()) return api::SiteState::unreadable;
  return seen.site && seen.site->settled ? api::SiteState::current : api::SiteState::reading;
}

}  // namespace

LiveViews::LiveViews(const Config& config, const HostConfig& self, StatusSource status,
                     std::function<core::Now()> clock, site::OpenSource open)
    : config_(config),
      self_(self),
      status_(std::move(status)),
      clock_(std::move(clock)),
      watch_(config, self.domain, std::move(open), [this] { return clock_().at; }) {}

void LiveViews::renew_domain() {
  const auto now = clock_().at;
  if (rendered_at_ && now - *rendered_at_ < kDomainRenderingLife) return;
  rendered_at_ = now;
  domain_ = view_.render(status_());
  domain_stamp_ = stamp_of(domain_.fields);
}

void LiveViews::domain(const Call<api::PollDomain>& call) {
  renew_domain();
  reply_to_poll<api::UnchangedDomain>(call, api::ViewStamp{domain_stamp_, clock_().wall},
                                      domain_.fields);
}

void LiveViews::whole_site(const Call<api::PollSite>& call) {
  const auto seen = watch_.look(false);
  renew_domain();
  std::string places;
  std::string words = seen.error + (seen.site ? std::to_string(seen.site->digest) : "");
  for (const auto& problem : domain_.problems) {
    places += problem.where + wire::to_text(problem.severity);
    words += problem.what + problem.remedy;
  }
  if (const auto troubles = std::hash<std::string>{}(places);
      std::exchange(own_troubles_, troubles) != troubles && seen.site)
    watch_.hurry();
  if (auto stamp = stamp_of(places + words); stamp != site_stamp_) {
    site_stamp_ = std::move(stamp);
    site_fields_ = site_fields(seen);
  }
  const auto now = clock_();
  api::SiteStamp head{{site_stamp_, now.wall}};
  if (seen.site) head.age_ms = whole_ms(now.at - seen.oldest_reading);
  reply_to_poll<api::UnchangedSite>(call, head, site_fields_);
}

std::string LiveViews::site_fields(const SiteWatch::Seen& seen) const {
  static const RenderedSite kNothing;
  const auto& site = seen.site ? *seen.site : kNothing;
  api::SiteFields fields{.cluster = config_.cluster.name,
                         .self = self_.name,
                         .domain = config_.find_domain(self_.domain)->name,
                         .state = site_state(seen),
                         .hold = domain_.hold,
                         .domains = site.domains};
  auto& problems = fields.problems;
  if (!seen.error.empty()) {
    fields.error = site_error(seen);
    problems.push_back(site::rated_problem({unreadable_site(config_, self_.id, seen.error)}));
  }
  std::vector<site::Problem> merged;
  std::ranges::merge(domain_.problems, site.problems, std::back_inserter(merged), {},
                     &site::Problem::severity, &site::Problem::severity);
  const auto shown = std::min(merged.size(), kMaxSiteProblems - problems.size());
  for (std::size_t i = 0; i < shown; ++i) problems.push_back(site::rated_problem(merged[i]));
  fields.problems_omitted = site.problems_omitted + merged.size() - shown;
  for (auto& domain : fields.domains)
    if (domain.own) domain.problems = site::severity_counts(domain_.problems);
  return site::serialized_key(&api::LiveSite::hosts) + site.host_rows + "," +
         site::serialized_key(&api::LiveSite::guests) + site.guest_rows + "," +
         site::serialized_fields(fields);
}

void LiveViews::domain_list(const Call<api::ListDomains>& call) {
  const auto seen = watch_.look(true);
  if (!seen.error.empty()) return call.fail(kFailed, site_error(seen));
  if (!seen.site || !seen.site->settled || seen.site->domain_list.empty())
    return call.fail(kNotYet, "the state volume is still being read; ask again");
  call.answer(control::reply_with_serialized(seen.site->domain_list));
}

}  // namespace wardom::daemon
