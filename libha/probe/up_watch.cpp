#include "libha/probe/up_watch.hpp"

#include <algorithm>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/steady_timer.hpp>

namespace wardom::daemon {
namespace {

namespace asio = boost::asio;
using boost::system::error_code;

constexpr std::chrono::seconds kKnockPatience{2};
// A guest that boots is asked often, one that never answers seldom.
constexpr Duration kPauseLeast = std::chrono::seconds{1};
constexpr Duration kPauseMost = std::chrono::seconds{30};

}  // namespace

void UpWatch::look(const core::Member& member, Instant now) {
  const auto& guests = member.own_table().guests;
  const auto rises = [&](const GuestEntry& own) {
    const auto* seen = member.seen_here(own.guest);
    return own.phase == GuestPhase::holding && own.holder == member.incarnation() && !own.up &&
           seen != nullptr && seen->running == core::Running::yes;
  };
  std::erase_if(rising_, [&](const auto& one) {
    return std::none_of(guests.begin(), guests.end(), [&](const GuestEntry& own) {
      return own.guest == one.first && own.generation == one.second.generation && rises(own);
    });
  });
  for (const auto& own : guests) {
    if (!rises(own)) continue;
    auto& rising = rising_.try_emplace(own.guest, Rising{own.generation, now, now}).first->second;
    if (!rising.up && now >= rising.next) ask(own.guest, rising, own.up_when, now);
  }
}

void UpWatch::ask(GuestId guest, Rising& rising, const UpWhen& when, Instant now) {
  const auto runs = now - rising.since;
  rising.next = now + std::clamp<Duration>(runs / 10, kPauseLeast, kPauseMost);
  switch (when.sign) {
    case UpSign::started: return tell(guest);
    case UpSign::lasts:
      rising.next = rising.since + std::chrono::seconds{when.number};
      if (now >= rising.next) tell(guest);
      return;
    case UpSign::agent:
      if (asked_.try_emplace(guest, rising.generation).second) hands_.ask_agent(guest);
      return;
    case UpSign::port: return knock(guest, when);
  }
}

void UpWatch::knock(GuestId guest, const UpWhen& when) {
  error_code wrong;
  const auto address = asio::ip::make_address(when.address, wrong);
  if (wrong) return;
  struct Knock {
    explicit Knock(asio::io_context& io) : socket(io), timer(io) {}
    asio::ip::tcp::socket socket;
    asio::steady_timer timer;
  };
  const auto knock = std::make_shared<Knock>(io_);
  knock->timer.expires_after(kKnockPatience);
  knock->timer.async_wait([knock](error_code cancelled) {
    error_code ignored;
    if (!cancelled) knock->socket.close(ignored);
  });
  knock->socket.async_connect({address, when.number}, [this, knock, guest](error_code failed) {
    knock->timer.cancel();
    if (!failed) tell(guest);
  });
}

void UpWatch::on_agent(GuestId guest, bool answers) {
  const auto asked = asked_.extract(guest);
  const auto rising = rising_.find(guest);
  const bool same = !asked.empty() && rising != rising_.end() &&
                    rising->second.generation == asked.mapped();
  if (answers && same) tell(guest);
}

void UpWatch::tell(GuestId guest) {
  const auto found = rising_.find(guest);
  if (found == rising_.end() || found->second.up) return;
  found->second.up = true;
  hands_.up({guest, found->second.generation});
}

}  // namespace wardom::daemon
