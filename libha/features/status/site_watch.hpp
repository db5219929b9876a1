// Reads the whole site on a thread of its own, for as long as somebody looks (decision 0064).
#pragma once

#include <atomic>
#include <chrono>
#include <condition_variable>
#include <cstddef>
#include <functional>
#include <memory>
#include <mutex>
#include <string>
#include <thread>
#include <vector>

#include "libha/api/domain_views.hpp"
#include "libha/config/config.hpp"
#include "libha/features/domains/site/cell_source.hpp"
#include "libha/features/domains/site/problem.hpp"

namespace wardom::site {
class Reader;
}

namespace wardom::daemon {

// The volume is read for so long after the last request.
inline constexpr Duration kSiteInterest = std::chrono::seconds{10};
// Of other domains; the worst ones.
inline constexpr std::size_t kMaxSiteProblems = 500;

// One picture of the site, ready to be sent.
struct RenderedSite {
  bool settled{false};
  std::vector<api::SiteDomain> domains;  // the own one's problems are not counted
  std::string host_rows{"[]"};           // serialized
  std::string guest_rows{"[]"};          // serialized
  std::string domain_list;               // serialized; empty unless it was wanted
  std::vector<site::Problem> problems;   // of other domains, worst first
  std::size_t problems_omitted{0};
  std::size_t digest{0};  // of all but `domain_list`
};

class SiteWatch {
 public:
  struct Seen {
    std::shared_ptr<const RenderedSite> site;  // nullptr: nothing current is known
    std::string error;                         // why; empty: it is being read
    Instant oldest_reading{};
  };

  // `open` and `clock` are called on the watch's thread.
  SiteWatch(const Config& config, DomainId own, site::OpenSource open,
            std::function<Instant()> clock)
      : config_(config), own_(own), open_(std::move(open)), clock_(std::move(clock)) {}
  ~SiteWatch();
  SiteWatch(const SiteWatch&) = delete;
  SiteWatch& operator=(const SiteWatch&) = delete;

  // Returns at once, and keeps the reading going.
  Seen look(bool with_domain_list);
  // Something has happened: the next look at the volume is not to wait for its turn.
  void hurry();

 private:
  void run();
  bool await_interest(site::Reader& reader);
  Result<void> read(site::Reader& reader, bool whole);
  void publish(const site::Reader& reader);
  [[nodiscard]] RenderedSite render(const site::Reader& reader, bool with_domain_list) const;
  [[nodiscard]] Duration interval() const;

  const Config& config_;
  const DomainId own_;
  const site::OpenSource open_;
  const std::function<Instant()> clock_;
  std::atomic<bool> stop_{false};

  std::mutex mutex_;  // guards the next five, and is never held during I/O or rendering
  Seen seen_;
  Instant seen_at_{};
  Instant wanted_until_{};
  Instant list_wanted_until_{};
  bool hurried_{false};
  std::condition_variable wake_;

  std::uint64_t rendered_revision_{0};  // the thread's own
  std::thread thread_;
};

}  // namespace wardom::daemon
