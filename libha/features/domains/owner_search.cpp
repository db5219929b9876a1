#include "libha/features/domains/owner_search.hpp"

#include <boost/asio/post.hpp>
#include <string>

#include "libha/base/proc/thread_priority.hpp"
#include "libha/features/domains/site/owners.hpp"

namespace wardom::daemon {

void OwnerSearch::find(GuestId guest, OwnerFound then) {
  if (waiting_.size() >= kMaxPending) return then(failure("too many guests are being looked for"));
  waiting_.emplace_back(guest, std::move(then));
  if (reading_.empty()) begin();
}

// One read serves all who wait.
void OwnerSearch::begin() {
  reading_ = std::exchange(waiting_, {});
  if (!worker_) worker_.emplace(1);
  boost::asio::post(*worker_, [this] {
    proc::run_in_background("owners");
    const auto source = open_(stop_);
    const auto read = source ? reader_.read_records(*source.value()) : Result<void>(source.error());
    boost::asio::post(io_, [this, read] { answer(read); });
  });
}

void OwnerSearch::answer(const Result<void>& read) {
  for (const auto& [guest, then] : reading_) {
    const auto owner = read ? site::foreign_owner(reader_, own_, guest) : read.error();
    if (!owner) {
      then(owner.error());
    } else if (const auto& found = owner.value()) {
      then("is protected in domain " + found->domain->name +
           (found->host == nullptr ? "" : ", on " + found->host->name) +
           "; to bring it here, stop it there, and run `wardomctl guest unprotect` there, or " +
           "remove that domain from wardom.toml if it is lost for good");
    } else {
      then(std::string());
    }
  }
  reading_.clear();
  if (!waiting_.empty()) begin();
}

}  // namespace wardom::daemon
