#include "libha/features/status/metrics.hpp"

#include "libha/wire/step_proof.hpp"

namespace wardom::daemon {
namespace {

using metric_text::head;
using metric_text::label;
using metric_text::number;
using metric_text::one;

// One line for each host: `figure` gives the labels beside the host's name, and the value.
template <class Hosts, class Figure>
std::string each_host(const Hosts& hosts, const std::string& name, const char* help,
                      Figure figure) {
  std::string text = head(name, "gauge", help);
  for (const auto& host : hosts) {
    const auto line = [&](const std::string& labels, double value) {
      text += name + "{" + label("host", host.name) + labels + "} " + number(value) + "\n";
    };
    figure(host, line);
  }
  return text;
}

double in_seconds(std::int64_t ms) { return static_cast<double>(ms) / 1000; }

std::string hosts_text(const std::vector<api::Host>& hosts) {
  const auto mgmt = "," + label("link", "mgmt");
  const auto storage = "," + label("link", "storage");
  std::string text = each_host(hosts, "wardom_host_state", "1 for the state that a host is in.",
                               [](const api::Host& host, const auto& line) {
                                 line("," + label("state", api::word_of(host.state)), 1);
                               });
  text += each_host(hosts, "wardom_link_up", "Whether a host is heard on a link.",
                    [&](const api::Host& host, const auto& line) {
                      line(mgmt, host.links.mgmt == api::LinkState::up ? 1 : 0);
                      line(storage, host.links.storage == api::LinkState::up ? 1 : 0);
                    });
  text += each_host(hosts, "wardom_disk_heartbeat_up", "Whether a host's disk heartbeat moves.",
                    [](const api::Host& host, const auto& line) {
                      line("", host.disk == api::DiskState::ok ? 1 : 0);
                    });
  text += each_host(hosts, "wardom_last_seen_seconds", "Since a host's last sign of life.",
                    [](const api::Host& host, const auto& line) {
                      if (host.last_seen_ms) line("", in_seconds(*host.last_seen_ms));
                    });
  text += each_host(hosts, "wardom_slot_age_seconds",
                    "Since a host's heartbeat on the state volume was seen to move.",
                    [](const api::Host& host, const auto& line) {
                      if (host.slot_age_ms) line("", in_seconds(*host.slot_age_ms));
                    });
  text += each_host(hosts, "wardom_link_longest_gap_seconds",
                    "Longest silence between two heartbeats of the last minute or two.",
                    [&](const api::Host& host, const auto& line) {
                      const auto& gaps = host.longest_gap_ms;
                      if (gaps.mgmt) line(mgmt, in_seconds(*gaps.mgmt));
                      if (gaps.storage) line(storage, in_seconds(*gaps.storage));
                    });
  return text;
}

std::string guests_text(const std::vector<api::Guest>& guests) {
  std::map<std::string, std::uint64_t> states;
  std::uint64_t down = 0;
  for (const auto& guest : guests) {
    ++states[api::word_of(guest.state)];
    if (guest.condition == api::GuestCondition::down ||
        (guest.wanted == Wanted::running && guest.state != api::GuestState::running &&
         guest.state != api::GuestState::migrating))
      ++down;
  }
  std::string text = head("wardom_guests", "gauge", "Protected guests of the domain by state.");
  for (const auto& [state, count] : states)
    text += "wardom_guests{" + label("state", state) + "} " + std::to_string(count) + "\n";
  return text + one("wardom_guests_down", "Protected guests that are to run, and do not.",
                    static_cast<double>(down));
}

std::string tls_text(const api::Status& status) {
  const auto& tls = status.migration_tls;
  if (!tls) return {};
  return one("wardom_migration_tls_required", "Whether migrations must be encrypted.",
             tls->required ? 1 : 0) +
         each_host(tls->hosts, "wardom_migration_certificate_expiry_seconds",
                   "When a host's certificates for migration expire, since 1970.",
                   [](const api::HostCertificates& host, const auto& line) {
                     if (host.expires_ms) line("", in_seconds(*host.expires_ms));
                   });
}

std::string unprotected_text(const api::Status& status) {
  return one("wardom_guests_unprotected_now",
             "Guests that would find no place if their host died now.",
             static_cast<double>(status.unprotected.size()));
}

std::string tolerance_text(const api::Status& status) {
  if (!status.tolerated) return {};
  return one("wardom_host_failures_to_tolerate", "placement.tolerate of wardom.toml.",
             status.tolerate) +
         one("wardom_host_failures_tolerated",
             "Hosts that may die with room for all guests, up to placement.tolerate.",
             *status.tolerated);
}

}  // namespace

void Metrics::on_step(const wire::StepMessage& step, WallTime first_sign, HostId self) {
  // The verdict that follows a storage fence is no further recovery.
  if (step.step == core::Step::storage_fenced) fenced_[step.host] = step.recovery;
  const auto fenced = fenced_.find(step.host);
  if (step.teller != self || (step.step == core::Step::verdict && fenced != fenced_.end() &&
                              fenced->second == step.recovery))
    return;
  const double since = static_cast<double>(step.at.ms - first_sign.ms) / 1000;
  if (wire::is_proof(step)) {
    if (const auto proof = wire::proof_of(step); proof != Proof::none) ++recoveries_[proof.text()];
    decided_.add(since);
  }
  if (step.step == core::Step::failed) ++restarted_;
  if (step.step == core::Step::running) down_.add(since);
}

std::string Metrics::text(const api::Status& all) const {
  // A series of its own: one more label on the others would break queries that match them with
  // series of other exporters, such as `up`.
  std::string text = head("wardom_domain_info", "gauge", "This host's detection domain.");
  text += "wardom_domain_info{" + label("domain", all.domain) + "} 1\n";
  text += one("wardom_decides", "Whether this host decides for its domain.",
                         all.decider == all.self ? 1 : 0);
  text += one("wardom_decider_known", "Whether any host decides.", all.decider ? 1 : 0);
  text += one("wardom_lock_version", "How often the domain lock has changed hands.",
              static_cast<double>(all.lock_version.value));
  text += one("wardom_armed", "0 while the domain only observes.", all.armed ? 1 : 0);
  text += one("wardom_problems", "What `wardomctl status` names on this host.",
              static_cast<double>(all.problems.size()));
  if (all.volume_write_ms)
    text += one("wardom_volume_write_seconds",
                "Median of this host's newest heartbeats on the state volume.",
                in_seconds(*all.volume_write_ms));
  text += head("wardom_reports_waiting", "gauge", "Reports that their sink has not taken yet.");
  for (const auto& [sink, count] : all.reports_waiting)
    text += "wardom_reports_waiting{" + label("sink", sink) + "} " + std::to_string(count) + "\n";
  text += hosts_text(all.hosts);
  text += tls_text(all) + tolerance_text(all);
  text += guests_text(all.guests) + unprotected_text(all);
  text += head("wardom_recoveries_total", "counter",
               "Deaths that this host has decided, by proof.");
  for (const auto& [proof, count] : recoveries_)
    text += "wardom_recoveries_total{" + label("proof", proof) + "} " + std::to_string(count) +
            "\n";
  text += head("wardom_guest_failures_total", "counter",
               "New starts of guests that had failed on this host while it lived, also those "
               "that are left to Pacemaker.");
  text += "wardom_guest_failures_total " + std::to_string(restarted_) + "\n";
  text += head("wardom_decision_seconds", "histogram", "From a host's last sign to its verdict.");
  text += decided_.text("wardom_decision_seconds");
  text += head("wardom_guest_down_seconds", "histogram",
               "From the first sign of a failure until a guest runs on this host.");
  return text + down_.text("wardom_guest_down_seconds");
}

std::string health_metrics(const api::Health& health, const api::Health& own) {
  const auto& hosts = health.hosts;
  std::string text = head("wardom_health_mode", "gauge", "1 for this host's [health] mode.");
  text += "wardom_health_mode{" + label("mode", api::word_of(health.mode)) + "} 1\n";
  text += each_host(hosts, "wardom_host_health", "1 for the health state that a host is in.",
                    [](const api::HealthOfHost& host, const auto& line) {
                      line("," + label("state", api::word_of(host.state)), 1);
                    });
  text += each_host(hosts, "wardom_host_health_in_force", "0 where that state is only advice.",
                    [](const api::HealthOfHost& host, const auto& line) {
                      line("", host.in_force ? 1 : 0);
                    });
  text += one("wardom_health_shared_causes", "Faults that many hosts show at once.",
              static_cast<double>(health.shared.size()));
  const auto& self = own.hosts.at(0);
  text += one("wardom_health_collector_up", "Whether this host's wardom-health reports.",
              self.collector == api::Collector::running ? 1 : 0);
  std::map<std::string, unsigned> findings;
  for (const auto& finding : self.findings)
    ++findings[label("component", finding.component) + "," +
               label("calls_for", api::word_of(finding.calls_for))];
  text += head("wardom_health_findings", "gauge", "This host's findings.");
  for (const auto& [labels, count] : findings)
    text += "wardom_health_findings{" + labels + "} " + std::to_string(count) + "\n";
  const auto each_source = [&](const std::string& name, auto count, const char* help) {
    text += head(name, "counter", help);
    if (!self.sources) return;
    for (const auto& source : *self.sources)
      text += name + "{" + label("source", source.name) + "} " +
              number(static_cast<double>(source.*count)) + "\n";
  };
  each_source("wardom_health_source_failures_total", &health::SourceState::failures,
              "Readings that have failed.");
  each_source("wardom_health_source_rejected_total", &health::SourceState::rejected,
              "Input cut short or absurd.");
  return text;
}

std::string balance_metrics(const api::BalanceState& state) {
  std::string text = head("wardom_balance_mode", "gauge", "1 for this host's [balance] mode.");
  text += "wardom_balance_mode{" + label("mode", state.mode) + "} 1\n";
  text += one("wardom_balance_in_force", "0 where plans are only advice.",
              state.in_force ? 1 : 0);
  text += head("wardom_balance_held", "gauge", "1 for what holds balancing back.");
  if (state.held) text += "wardom_balance_held{" + label("by", state.held->by) + "} 1\n";
  const auto advice = state.advice.value_or(api::BalanceAdvice{});
  text += one("wardom_balance_planned_migrations", "In the decider's newest plan.",
              static_cast<double>(advice.moves.size()));
  text += one("wardom_balance_rule_conflicts", "Broken rules that no migration can mend.",
              static_cast<double>(advice.conflicts.size()));
  return text + one("wardom_balance_round_migrations", "Of the round under way.",
                    static_cast<double>(state.round.size()));
}

}  // namespace wardom::daemon
