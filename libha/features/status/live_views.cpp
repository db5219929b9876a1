#include "libha/features/status/live_views.hpp"

#include <algorithm>
#include <boost/json.hpp>
#include <iterator>
#include <utility>
#include <vector>

#include "libha/base/input/text.hpp"
#include "libha/base/json/fields.hpp"
#include "libha/control/serialized_reply.hpp"
#include "libha/core/base/exit_codes.hpp"
#include "libha/core/base/local_formats.hpp"
#include "libha/features/domains/site/site_json.hpp"

namespace wardom::daemon {
namespace {

namespace json = boost::json;

std::string stamp_of(const std::string& text) {
  return std::to_string(std::hash<std::string>{}(text));
}

// `head`: the stamp, and what is new in every reply.
json::value stamped_reply(const json::object& request, json::object head,
                          const std::string& fields) {
  if (head.at("stamp").get_string() == text_of(request, "stamp")) {
    head["unchanged"] = true;
    return control::reply_with(std::move(head));
  }
  auto result = json::serialize(head);
  result.back() = ',';
  result.reserve(result.size() + fields.size() + 1);
  return control::reply_with_serialized(result.append(fields).append("}"));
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

const char* site_state(const SiteWatch::Seen& seen) {
  if (!seen.error.empty()) return "unreadable";
  return seen.site && seen.site->settled ? "current" : "reading";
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

void LiveViews::domain(const json::object& request, const control::Answer& answer) {
  renew_domain();
  answer(stamped_reply(request, {{"stamp", domain_stamp_}, {"now_ms", clock_().wall.ms}},
                       domain_.fields));
}

void LiveViews::whole_site(const json::object& request, const control::Answer& answer) {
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
  json::value age;
  if (seen.site) age = whole_ms(now.at - seen.oldest_reading);
  answer(stamped_reply(request, {{"stamp", site_stamp_}, {"now_ms", now.wall.ms}, {"age_ms", age}},
                       site_fields_));
}

std::string LiveViews::site_fields(const SiteWatch::Seen& seen) const {
  static const RenderedSite kNothing{false, {}, R"("hosts":[],"guests":[],)", {}, {}};
  const auto& site = seen.site ? *seen.site : kNothing;
  json::array problems;
  if (!seen.error.empty())
    problems.push_back(site::to_json({unreadable_site(config_, self_.id, seen.error)}));
  std::vector<site::Problem> merged;
  std::ranges::merge(domain_.problems, site.problems, std::back_inserter(merged), {},
                     &site::Problem::severity, &site::Problem::severity);
  const auto shown = std::min(merged.size(), kMaxSiteProblems - problems.size());
  for (std::size_t i = 0; i < shown; ++i) problems.push_back(site::to_json(merged[i]));
  json::array domains;
  for (auto domain : site.domains) {
    if (domain.at("own") == true) domain["problems"] = site::severity_counts(domain_.problems);
    domains.push_back(std::move(domain));
  }
  json::object fields{{"cluster", config_.cluster.name},
                      {"self", self_.name},
                      {"domain", config_.find_domain(self_.domain)->name},
                      {"state", site_state(seen)},
                      {"error", seen.error.empty() ? json::value() : json::value(site_error(seen))},
                      {"hold", domain_.hold},
                      {"problems_omitted", site.problems_omitted + merged.size() - shown}};
  fields["domains"] = std::move(domains);
  fields["problems"] = std::move(problems);
  const auto text = json::serialize(fields);
  return site.rows + text.substr(1, text.size() - 2);
}

void LiveViews::domain_list(const json::object& /*request*/, const control::Answer& answer) {
  const auto seen = watch_.look(true);
  if (!seen.error.empty()) return answer(control::reply_error(kFailed, site_error(seen)));
  if (!seen.site || !seen.site->settled || seen.site->domain_list.empty())
    return answer(control::reply_error(kNotYet, "the state volume is still being read; ask again"));
  answer(control::reply_with_serialized(seen.site->domain_list));
}

}  // namespace wardom::daemon
