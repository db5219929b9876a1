// Keeps a copy of every chain of the domain on this host, over the relay. On the loop's thread.
//
//   audit-offer   A host announces its new lines to all, and nobody replies.
//   audit-heads   A host asks a peer how far its chains reach: when the peer appears, and in turn
//                 every kSurveyInterval. The reply is empty if both hold the same.
//   audit-fetch   It then asks that peer for the lines that it lacks, also of other hosts' chains.
//
// A host has one question under way, and pauses for kPausePerMember times the domain's size after
// it: so a domain of any size asks at most 50 a second.
#pragma once

#include <boost/asio/io_context.hpp>
#include <boost/asio/steady_timer.hpp>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "libha/control/relay/relay.hpp"
#include "libha/features/audit/audit_recorder.hpp"
#include "libha/features/audit/trail/copies.hpp"
#include "libha/features/audit/trail/verify.hpp"
#include "libha/features/request_parts.hpp"
#include "libha/wire/key.hpp"

namespace wardom::daemon {

inline constexpr std::chrono::seconds kSurveyInterval{10};
inline constexpr std::chrono::milliseconds kPausePerMember{20};
inline constexpr std::chrono::milliseconds kOfferInterval{200};
inline constexpr std::size_t kMaxWitnesses = 4;

struct AuditPeers {
  Relay& relay;
  std::map<HostId, std::string> names;           // the domain's other hosts
  std::function<std::vector<wire::Key>()> keys;  // the cluster's; it sends with the first
};

// The sending side: offers, and the answers to peers' questions.
class AuditPublisher {
 public:
  AuditPublisher(boost::asio::io_context& io, AuditRecorder& recorder, const AuditPeers& peers)
      : recorder_(recorder), peers_(peers), pause_(io) {}

  // Offers what the own chain has gained, if anything.
  void announce();
  void serve_heads(const Call<api::ListAuditHeads>& call);
  void serve_fetch(const Call<api::FetchAudit>& call);

 private:
  void send(const std::optional<audit::Batch>& batch);

  AuditRecorder& recorder_;
  const AuditPeers& peers_;
  boost::asio::steady_timer pause_;
  audit::Head announced_;
  bool busy_{false};
  bool again_{false};
};

// The receiving side.
class AuditCollector {
 public:
  AuditCollector(boost::asio::io_context& io, AuditRecorder& recorder, const AuditPeers& peers,
                 std::chrono::days keep)
      : recorder_(recorder), peers_(peers), keep_(keep), pause_(io) {}

  void take_offer(const Call<api::OfferAudit>& call);
  void every_second();
  // The heads of up to kMaxWitnesses peers; those that do not answer are left out.
  void gather_witnesses(std::function<void(std::vector<audit::Witness>)> then);
  // Why copies cannot be stored; empty: they can.
  std::string trouble() const;
  // The hosts of which a peer is known to hold entries that this one lacks.
  std::vector<std::string> behind() const;

 private:
  using Clock = std::chrono::steady_clock;
  struct Lag {
    HostId peer{};          // it has more of the chain
    std::string trouble{};  // why that cannot be stored
  };

  void proceed();
  void pause();
  void survey(HostId peer);
  void compare(HostId peer, std::vector<audit::Head> heads);
  void fetch(const audit::ChainName& chain, HostId peer);
  bool store(audit::Batch batch, HostId peer, bool fetched);
  void want(const audit::ChainName& chain, HostId peer);
  void report_difference(const audit::Head& theirs, HostId peer, bool of_own_chain);

  AuditRecorder& recorder_;
  const AuditPeers& peers_;
  std::chrono::days keep_;
  boost::asio::steady_timer pause_;
  bool busy_{false};
  std::set<HostId> reachable_;
  std::set<HostId> to_survey_;
  HostId surveyed_in_turn_;
  Clock::time_point next_survey_;
  std::map<audit::ChainName, HostId> wanted_;
  std::set<audit::ChainName> differing_;
  bool has_abandoned_{false};
  std::map<audit::ChainName, Lag> behind_;
};

}  // namespace wardom::daemon
