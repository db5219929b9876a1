// Answers `why` and `guest show` for a guest of another domain, from the state volume. It has a
// thread of its own, so that no start waits for it. All calls and answers are on the loop's thread.
#pragma once

#include <atomic>
#include <boost/asio/io_context.hpp>
#include <boost/asio/thread_pool.hpp>
#include <cstddef>
#include <functional>
#include <optional>
#include <string>
#include <utility>

#include "libha/api/timeline.hpp"
#include "libha/features/domains/site/whereabouts.hpp"
#include "libha/features/request_parts.hpp"

namespace wardom::daemon {

class GuestLocator {
 public:
  GuestLocator(boost::asio::io_context& io, SightSource sight, site::OpenSource open)
      : io_(io), sight_(std::move(sight)), open_(std::move(open)) {}
  ~GuestLocator() { stop_ = true; }
  GuestLocator(const GuestLocator&) = delete;
  GuestLocator& operator=(const GuestLocator&) = delete;

  // `otherwise` answers if no other domain has such a guest.
  void show(const Call<api::ShowGuest>& call, std::function<void()> otherwise);
  void why(const Call<api::AskWhy>& call, std::function<void()> otherwise);

 private:
  void find(const std::string& guest, const control::Answer& answer,
            std::function<void(const site::Whereabouts&)> found, std::function<void()> otherwise);

  boost::asio::io_context& io_;
  const SightSource sight_;
  const site::OpenSource open_;
  std::atomic<bool> stop_{false};
  std::size_t waiting_{0};
  std::optional<boost::asio::thread_pool> worker_;  // the last: its work uses what is above
};

}  // namespace wardom::daemon
