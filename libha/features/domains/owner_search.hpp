// Whether another domain protects a guest, by reads of the state volume that begin after the
// question (decision 0070). All calls and answers are on the loop's thread.
#pragma once

#include <atomic>
#include <boost/asio/io_context.hpp>
#include <boost/asio/thread_pool.hpp>
#include <functional>
#include <map>
#include <optional>
#include <utility>
#include <vector>

#include "libha/features/core_requests.hpp"
#include "libha/features/domains/site/reader.hpp"

namespace wardom::daemon {

class OwnerSearch {
 public:
  // `open` and `clock` are called on a thread of its own.
  OwnerSearch(boost::asio::io_context& io, const Config& config, DomainId own,
              site::OpenSource open, site::Reader::Clock clock)
      : io_(io), own_(own), open_(std::move(open)), reader_(config, std::move(clock)) {}
  ~OwnerSearch() { stop_ = true; }
  OwnerSearch(const OwnerSearch&) = delete;
  OwnerSearch& operator=(const OwnerSearch&) = delete;

  void find(OwnerQuery query, OwnerFound then);
  // After each turn of the loop: answers the core's unconfirmed claims.
  void confirm_claims(CoreRequests& core);

 private:
  using Questions = std::vector<std::pair<OwnerQuery, OwnerFound>>;
  void begin();
  void answer(const Result<void>& read);
  Result<std::string> owner_text(const OwnerQuery& query) const;

  boost::asio::io_context& io_;
  const DomainId own_;
  const site::OpenSource open_;
  std::atomic<bool> stop_{false};
  site::Reader reader_;  // the worker's, while `reading_` has any
  Questions reading_;
  Questions waiting_;
  std::map<std::pair<GuestId, Generation>, Instant> confirming_;  // when it may be asked again
  std::optional<boost::asio::thread_pool> worker_;  // the last: its work uses what is above
};

}  // namespace wardom::daemon
