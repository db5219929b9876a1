#include "test/bench/balance/peers.hpp"

#include <algorithm>
#include <cmath>
#include <cstddef>
#include <cstdint>
#include <numeric>
#include <optional>
#include <utility>
#include <vector>

#include "test/bench/balance/trace.hpp"

namespace wardom::replay {
namespace {

// A guest that asks for less of a host is not moved: it would count against the peer, for nothing.
constexpr double kIdle = 0.01;

// The loads of guests and hosts as shares of a host, while the moves of a round are chosen.
class Loads {
 public:
  Loads(const View& view, std::vector<double> guests)
      : view_(view),
        guests_(std::move(guests)),
        hosts_(view.free_mib.size()),
        free_mib_(view.free_mib),
        moved_(guests_.size()) {
    for (std::size_t guest = 0; guest < guests_.size(); ++guest)
      hosts_[view.guests[guest].host] += guests_[guest];
  }

  const View& view() const { return view_; }
  const std::vector<double>& hosts() const { return hosts_; }
  double of(std::size_t guest) const { return guests_[guest]; }
  const std::vector<Move>& moves() const { return moves_; }

  double mean() const {
    return std::accumulate(hosts_.begin(), hosts_.end(), 0.0) / static_cast<double>(hosts_.size());
  }
  double variance() const {
    const double squares = std::inner_product(hosts_.begin(), hosts_.end(), hosts_.begin(), 0.0);
    return std::max(0.0, squares / static_cast<double>(hosts_.size()) - mean() * mean());
  }
  double deviation() const { return std::sqrt(variance()); }
  double deviation_after(const Move& move) const {
    return std::sqrt(std::max(0.0, variance() - gain(move)));
  }

  bool possible(const Move& move) const {
    const auto& guest = view_.guests[move.guest];
    return guest.runs && !moved_[move.guest] && guest.host != move.to &&
           free_mib_[move.to] >= static_cast<std::int64_t>(guest.need_mib);
  }

  // The move that lowers the variance most, if any does.
  std::optional<Move> best_move(std::optional<std::size_t> from = std::nullopt) const {
    std::optional<Move> best;
    double most = 1e-12;
    for (std::size_t guest = 0; guest < guests_.size(); ++guest) {
      if (from && view_.guests[guest].host != *from) continue;
      for (Move move{guest, 0}; move.to < hosts_.size(); ++move.to) {
        if (gain(move) <= most || !possible(move)) continue;
        most = gain(move);
        best = move;
      }
    }
    return best;
  }

  void make(const Move& move) {
    const auto& guest = view_.guests[move.guest];
    hosts_[guest.host] -= guests_[move.guest];
    hosts_[move.to] += guests_[move.guest];
    free_mib_[move.to] -= static_cast<std::int64_t>(guest.need_mib);
    moved_[move.guest] = true;
    moves_.push_back(move);
  }

 private:
  double gain(const Move& move) const {
    const double load = guests_[move.guest];
    const double gap = hosts_[view_.guests[move.guest].host] - hosts_[move.to];
    return 2 * load * (gap - load) / static_cast<double>(hosts_.size());
  }

  const View& view_;
  std::vector<double> guests_;
  std::vector<double> hosts_;
  std::vector<std::int64_t> free_mib_;
  std::vector<bool> moved_;
  std::vector<Move> moves_;
};

// A rule that goes by each guest's mean of use and steal, once in so many steps.
class Peer : public Rule {
 public:
  Peer(double mean_seconds, std::size_t every_steps)
      : mean_steps_(mean_seconds / kStepSeconds), every_steps_(every_steps) {}

  std::vector<Move> decide(const View& view) final {
    recent_.resize(view.guests.size());
    std::vector<double> means(view.guests.size());
    for (std::size_t index = 0; index < means.size(); ++index) {
      const auto& guest = view.guests[index];
      auto& recent = recent_[index];
      if (!guest.runs) {
        recent.clear();
        continue;
      }
      recent.insert(recent.begin(), (guest.used + guest.steal) / view.host_cpus);
      if (static_cast<double>(recent.size()) >= mean_steps_ + 1) recent.pop_back();
      means[index] = mean_of(recent);
    }
    if (view.migrating || view.step % every_steps_ != 0) return {};
    Loads loads(view, std::move(means));
    balance(loads);
    return loads.moves();
  }

 private:
  virtual void balance(Loads& loads) = 0;

  double mean_of(const std::vector<double>& recent) const {
    double sum = 0;
    double weights = 0;
    for (const double load : recent) {
      const double weight = std::min(1.0, mean_steps_ - weights);
      sum += weight * load;
      weights += weight;
    }
    return sum / weights;
  }

  double mean_steps_;
  std::size_t every_steps_;
  std::vector<std::vector<double>> recent_;  // by guest, the newest first
};

class NoBalancing final : public Rule {
 public:
  std::vector<Move> decide(const View& /*view*/) override { return {}; }
};

// After three rounds with an imbalance above 0.3, the best move if that lowers it by 10 %.
class Proxmox final : public Peer {
 public:
  explicit Proxmox(double round_seconds) : Peer(kStepSeconds, 1), round_seconds_(round_seconds) {}

 private:
  void balance(Loads& loads) override {
    for (double left = kStepSeconds; left > 0;) {
      left -= round_seconds_;
      rounds_above_ = loads.deviation() > 0.3 * loads.mean() ? rounds_above_ + 1 : 0;
      if (rounds_above_ < 3) continue;
      const auto move = loads.best_move();
      if (!move || loads.deviation_after(*move) > 0.9 * loads.deviation()) return;
      loads.make(*move);
      rounds_above_ = 0;
      left -= migration_seconds(loads.view().guests[move->guest]);
    }
  }

  double round_seconds_;
  unsigned rounds_above_{0};
};

// Moves guests off the fullest host while that is more than 5 points above the emptiest.
class ProxLb final : public Peer {
 public:
  explicit ProxLb(std::size_t every_steps) : Peer(kStepSeconds, every_steps) {}

 private:
  void balance(Loads& loads) override {
    for (;;) {
      const auto [least, most] = std::ranges::minmax_element(loads.hosts());
      if (*most - *least <= 0.05) return;
      const auto move = loads.best_move(static_cast<std::size_t>(most - loads.hosts().begin()));
      if (!move || loads.of(move->guest) < kIdle) return;
      loads.make(*move);
    }
  }
};

// workload_stabilization: the best moves, until the standard deviation is at most 0.1.
class Watcher final : public Peer {
 public:
  Watcher() : Peer(720, 2) {}

 private:
  void balance(Loads& loads) override {
    while (loads.deviation() > 0.1) {
      const auto move = loads.best_move();
      if (!move || loads.of(move->guest) < kIdle) return;
      loads.make(*move);
    }
  }
};

// One guest leaves each host that is above 80 %.
class Neat final : public Peer {
 public:
  explicit Neat(bool by_best_move) : Peer(kStepSeconds, 1), by_best_move_(by_best_move) {}

 private:
  static constexpr double kOverload = 0.8;

  void balance(Loads& loads) override {
    for (std::size_t host = 0; host < loads.hosts().size(); ++host) {
      if (loads.hosts()[host] <= kOverload) continue;
      const auto move = by_best_move_ ? loads.best_move(host) : fastest_move(loads, host);
      if (move && loads.of(move->guest) >= kIdle) loads.make(*move);
    }
  }

  // The guest with the least memory that has a target, and of equal ones the busiest.
  static std::optional<Move> fastest_move(const Loads& loads, std::size_t host) {
    const auto& guests = loads.view().guests;
    const auto rank = [&](std::size_t guest) {
      return std::pair(guests[guest].memory_mib, -loads.of(guest));
    };
    std::optional<Move> best;
    for (std::size_t guest = 0; guest < guests.size(); ++guest) {
      if (guests[guest].host != host || loads.of(guest) < kIdle) continue;
      if (best && rank(best->guest) <= rank(guest)) continue;
      if (const auto move = best_fit(loads, guest)) best = move;
    }
    return best;
  }

  // To the fullest host that it does not overload.
  static std::optional<Move> best_fit(const Loads& loads, std::size_t guest) {
    const auto& hosts = loads.hosts();
    std::optional<Move> best;
    for (Move move{guest, 0}; move.to < hosts.size(); ++move.to)
      if (loads.possible(move) && hosts[move.to] + loads.of(guest) <= kOverload &&
          (!best || hosts[move.to] > hosts[best->to]))
        best = move;
    return best;
  }

  bool by_best_move_;
};

}  // namespace

std::unique_ptr<Rule> peer_rule(std::string_view name) {
  if (name == "none") return std::make_unique<NoBalancing>();
  if (name == "proxmox") return std::make_unique<Proxmox>(10);
  if (name == "proxmox-slow") return std::make_unique<Proxmox>(kStepSeconds);
  if (name == "proxlb") return std::make_unique<ProxLb>(kStepsPerDay / 2);
  if (name == "proxlb-often") return std::make_unique<ProxLb>(1);
  if (name == "watcher") return std::make_unique<Watcher>();
  if (name == "neat") return std::make_unique<Neat>(false);
  if (name == "neat-best-move") return std::make_unique<Neat>(true);
  return nullptr;
}

}  // namespace wardom::replay
