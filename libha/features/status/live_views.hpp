// The requests `domain`, `site` and `domain-list` (docs/internals/console-views.md). All callers
// share one rendering. On the loop's thread.
#pragma once

#include <chrono>
#include <functional>
#include <optional>
#include <string>

#include "libha/features/request_parts.hpp"
#include "libha/features/status/domain_view.hpp"
#include "libha/features/status/site_watch.hpp"

namespace wardom::daemon {

// A rendering of the domain serves for so long. With polls twice a second, a change shows within
// a second.
inline constexpr Duration kDomainRenderingLife = std::chrono::milliseconds{400};

class LiveViews {
 public:
  // `clock` is also called on another thread, as `open` is.
  LiveViews(const Config& config, const HostConfig& self, StatusSource status,
            std::function<core::Now()> clock, site::OpenSource open);

  void domain(const Call<api::PollDomain>& call);
  void whole_site(const Call<api::PollSite>& call);
  void domain_list(const Call<api::ListDomains>& call);

 private:
  void renew_domain();
  [[nodiscard]] std::string site_fields(const SiteWatch::Seen& seen) const;

  const Config& config_;
  const HostConfig& self_;
  StatusSource status_;
  std::function<core::Now()> clock_;

  DomainView view_;
  std::optional<Instant> rendered_at_;
  RenderedDomain domain_;
  std::string domain_stamp_;

  std::size_t own_troubles_{0};  // a digest of where the own domain has problems
  std::string site_stamp_;
  std::string site_fields_;
  SiteWatch watch_;
};

}  // namespace wardom::daemon
