#include "test/bench/balance/replay.hpp"

#include <algorithm>
#include <cstdint>
#include <map>
#include <utility>

namespace wardom::replay {
namespace {

constexpr double kMigrationCpus = 1;  // on each of its hosts

struct Migration {
  std::size_t guest{0};
  std::size_t from{0};
  std::size_t to{0};
  double begins{0};  // seconds since the trace began
  double ends{0};
};

class Replay {
 public:
  Replay(const Domain& domain, bool free_moves, Outcome& outcome)
      : domain_(domain), free_moves_(free_moves), outcome_(outcome), ran_(domain.guests.size()) {
    view_.host_cpus = domain.host_cpus;
    view_.host_mib = domain.host_mib;
    view_.free_mib.assign(domain.hosts, static_cast<std::int64_t>(domain.host_mib));
    for (const auto* guest : domain.guests)
      view_.guests.push_back(
          {.vcpus = guest->vcpus, .memory_mib = guest->memory_mib, .need_mib = need_mib(*guest)});
  }

  const View& play(std::size_t step) {
    view_.step = step;
    for (std::size_t guest = 0; guest < view_.guests.size(); ++guest)
      if (view_.guests[guest].runs && !sample(guest).runs) stop(guest);
    for (std::size_t guest = 0; guest < view_.guests.size(); ++guest)
      if (sample(guest).runs) measure(guest);
    const double end = static_cast<double>(step + 1) * kStepSeconds;
    while (now_ < end) {
      serve_until(next_change(end));
      end_migrations();
    }
    view_.migrating = !migrations_.empty();
    return view_;
  }

  void begin(const Move& move) {
    const auto& guest = view_.guests.at(move.guest);
    if (view_.migrating || !guest.runs || guest.host == move.to ||
        view_.free_mib.at(move.to) < need(move.guest) ||
        migration_of(move.guest) != migrations_.end()) {
      ++outcome_.refused;
      return;
    }
    double begins = now_;
    for (const auto& earlier : migrations_)
      for (const auto host : {earlier.from, earlier.to})
        if (host == guest.host || host == move.to) begins = std::max(begins, earlier.ends);
    const double seconds = free_moves_ ? 0 : migration_seconds(guest);
    migrations_.push_back({move.guest, guest.host, move.to, begins, begins + seconds});
    view_.free_mib[move.to] -= need(move.guest);

    const auto left = left_.find({move.guest, move.to});
    const bool undoes = left != left_.end() && view_.step - left->second <= kStepsPerDay;
    left_[{move.guest, guest.host}] = view_.step;
    outcome_.moves.push_back(
        {view_.step, domain_.guests[move.guest], guest.host, move.to, seconds, undoes});
  }

 private:
  const Sample& sample(std::size_t guest) const {
    return domain_.guests[guest]->samples[view_.step];
  }
  double cpus(std::size_t guest) const { return sample(guest).cpu_mhz / domain_.cpu_mhz; }
  std::int64_t need(std::size_t guest) const {
    return static_cast<std::int64_t>(view_.guests[guest].need_mib);
  }
  std::vector<Migration>::iterator migration_of(std::size_t guest) {
    return std::ranges::find(migrations_, guest, &Migration::guest);
  }

  // Where it ran last, or else on the host with the most free memory.
  void start(std::size_t index) {
    auto& guest = view_.guests[index];
    auto& free = view_.free_mib;
    if (!ran_[index] || free[guest.host] < need(index))
      guest.host = static_cast<std::size_t>(std::ranges::max_element(free) - free.begin());
    free[guest.host] -= need(index);
    guest.runs = ran_[index] = true;
    guest.resident_mib = 0;
  }

  void stop(std::size_t index) {
    auto& guest = view_.guests[index];
    guest.runs = false;
    guest.used = guest.steal = 0;
    view_.free_mib[guest.host] += need(index);
    if (const auto migration = migration_of(index); migration != migrations_.end()) {
      view_.free_mib[migration->to] += need(index);
      migrations_.erase(migration);
    }
  }

  void measure(std::size_t index) {
    auto& guest = view_.guests[index];
    if (!guest.runs) start(index);
    const auto& now = sample(index);
    guest.used = guest.steal = 0;
    guest.resident_mib = std::max<double>(guest.resident_mib, now.memory_used_mib);
    guest.disk_kib_per_second = now.disk_kib_per_second;
    guest.network_kib_per_second = now.network_kib_per_second;
    outcome_.guest_days += 1.0 / kStepsPerDay;
  }

  double next_change(double latest) const {
    for (const auto& migration : migrations_)
      latest = std::min(latest, migration.begins > now_ ? migration.begins : migration.ends);
    return latest;
  }

  void serve_until(double then) {
    std::vector<double> asked(domain_.hosts);
    std::vector<double> offered(domain_.hosts, domain_.host_cpus);
    for (std::size_t guest = 0; guest < view_.guests.size(); ++guest)
      asked[view_.guests[guest].host] += cpus(guest);
    for (const auto& migration : migrations_)
      if (migration.begins <= now_)
        for (const auto host : {migration.from, migration.to})
          offered[host] = std::max(0.0, offered[host] - kMigrationCpus);
    const double seconds = then - now_;
    for (std::size_t index = 0; index < view_.guests.size(); ++index) {
      auto& guest = view_.guests[index];
      const double all = asked[guest.host];
      const double missed = all > offered[guest.host] ? 1 - offered[guest.host] / all : 0;
      guest.used += cpus(index) * (1 - missed) * seconds / kStepSeconds;
      guest.steal += cpus(index) * missed * seconds / kStepSeconds;
      outcome_.demand += sample(index).cpu_mhz * seconds;
      outcome_.unserved += sample(index).cpu_mhz * seconds * missed;
    }
    now_ = then;
  }

  void end_migrations() {
    const auto ended = [&](const Migration& migration) { return migration.ends <= now_; };
    for (const auto& migration : migrations_) {
      if (!ended(migration)) continue;
      view_.guests[migration.guest].host = migration.to;
      view_.free_mib[migration.from] += need(migration.guest);
    }
    std::erase_if(migrations_, ended);
  }

  const Domain& domain_;
  bool free_moves_;
  Outcome& outcome_;
  View view_;
  double now_{0};
  std::vector<bool> ran_;
  std::vector<Migration> migrations_;
  std::map<std::pair<std::size_t, std::size_t>, std::size_t> left_;  // guest, host: the last step
};

}  // namespace

void replay(const Domain& domain, Rule& rule, bool free_moves, Outcome& outcome) {
  Replay played(domain, free_moves, outcome);
  for (std::size_t step = 0; step < domain.steps; ++step) {
    const View& view = played.play(step);
    if (step + 1 == domain.steps) break;
    for (const auto& move : rule.decide(view)) played.begin(move);
  }
}

}  // namespace wardom::replay
