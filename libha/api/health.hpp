// The health of hosts: what wardom-health reports, what wardomd answers, and what it shows.
#pragma once

#include <tuple>

#include "libha/api/command.hpp"
#include "libha/api/words.hpp"
#include "libha/core/health/sample.hpp"

namespace wardom::core {

BOOST_DESCRIBE_ENUM(HealthMode, off, advise, act)
BOOST_DESCRIBE_ENUM(Component, power, fan, temperature, voltage, memory, pcie, cpu, disk,
                    filesystem, network, storage, load, service, bmc, host)
BOOST_DESCRIBE_ENUM(Basis, fact, trend, model, change, correlation)

BOOST_DESCRIBE_STRUCT(GuestLoad, (),
                      (guest, name, vcpus, cpus, steal, memory_mib, disk_bytes_per_second,
                       disk_latency_ms, network_bytes_per_second))
void json_keys(mapping::Keys<GuestLoad>& keys);
BOOST_DESCRIBE_STRUCT(HostHealth, (), (state, findings, guests, memory_pressure, cleared))
void json_keys(mapping::Keys<HostHealth>& keys);

}  // namespace wardom::core

namespace wardom::health {

struct SourceState {
  std::string name{};
  enum class Is : std::uint8_t { pending, ok, absent, failed } is{Is::pending};
  std::string why{};          // of absent and failed, or the last piece that was rejected
  std::uint64_t parts{0};     // in its last sample
  std::uint64_t failures{0};  // readings, since wardom-health started
  std::uint64_t rejected{0};  // pieces of input, since then
  friend bool operator==(const SourceState&, const SourceState&) = default;
};
BOOST_DESCRIBE_ENUM(SourceState::Is, pending, ok, absent, failed)
BOOST_DESCRIBE_STRUCT(SourceState, (), (name, is, why, parts, failures, rejected))
void json_keys(mapping::Keys<SourceState>& keys);

// An entry for `wardomctl status`, such as a history that cannot be written.
struct Trouble {
  std::string what{};
  std::string remedy{};
  bool note{false};  // nothing is broken
  friend bool operator==(const Trouble&, const Trouble&) = default;
};
BOOST_DESCRIBE_STRUCT(Trouble, (), (what, remedy, note))
void json_keys(mapping::Keys<Trouble>& keys);

struct Report {
  core::HostHealth health{};
  std::vector<SourceState> sources{};
  std::vector<Trouble> troubles{};
  // What wardom-health has done since the last report that was answered, such as a restart of
  // libvirtd: one sentence each, which wardomd logs, records and reports.
  std::vector<std::string> actions{};
  friend bool operator==(const Report&, const Report&) = default;
};
BOOST_DESCRIBE_STRUCT(Report, (), (health, sources, troubles, actions))
void json_keys(mapping::Keys<Report>& keys);

struct Guidance {
  core::HealthState state{core::HealthState::unknown};  // of this host; never well while ill
  bool in_force{false};
  std::string why{};
  bool armed{true};
  bool maintenance{false};
  WallTime cleared{};  // HealthView::cleared
  bool libvirt_silent{false};
  // Completes "libvirtd is not restarted while", such as "g1 migrates"; empty: nothing that
  // wardomd knows of speaks against it.
  std::string restart_barred{};
  // The source "wardomd": loss and jitter of the beats on each link, the state volume's latency.
  core::Sample sample{};
  friend bool operator==(const Guidance&, const Guidance&) = default;
};
BOOST_DESCRIBE_STRUCT(Guidance, (),
                      (state, in_force, why, armed, maintenance, cleared, libvirt_silent,
                       restart_barred, sample))
void json_keys(mapping::Keys<Guidance>& keys);

}  // namespace wardom::health

namespace wardom::api {

// See core::Finding. A host of a later release may name other components and bases.
struct HealthFinding {
  std::string component{"host"};
  std::string part{};
  std::optional<std::string> rule{};
  std::string basis{"fact"};
  HealthState calls_for{HealthState::watch};
  std::string what{};
  std::optional<double> risk{};
  std::optional<std::int64_t> within_s{};
  bool latched{false};
  bool may_be_shared{false};
  bool load_related{false};
  std::int64_t since_ms{0};  // 0: not known
};
BOOST_DESCRIBE_STRUCT(HealthFinding, (),
                      (component, part, rule, basis, calls_for, what, risk, within_s, latched,
                       may_be_shared, load_related, since_ms))
void json_keys(mapping::Keys<HealthFinding>& keys);

struct MeasuredPart {
  core::Component component{core::Component::host};
  std::string name{};
  std::map<std::string, std::optional<double>> measures{};
};
BOOST_DESCRIBE_STRUCT(MeasuredPart, (), (component, name, measures))
inline void json_keys(mapping::Keys<MeasuredPart>& keys) { keys.may_lack(); }

struct HealthMove {
  std::string guest{};
  std::optional<std::string> to{};  // none: it fits nowhere
};
BOOST_DESCRIBE_STRUCT(HealthMove, (), (guest, to))

// See core::HealthView.
struct HealthOfHost {
  std::string name{};
  HealthState state{HealthState::unknown};
  HealthState reported{HealthState::unknown};
  bool in_force{false};
  bool latched{false};
  bool probation{false};
  bool sheds{false};
  std::string why{};
  std::string brake{};
  std::optional<Collector> collector{};  // none: the host's report is missing
  std::vector<HealthFinding> findings{};
  unsigned findings_omitted{0};
  std::vector<HealthMove> plan{};  // of an evacuation that is only advice
  std::optional<std::vector<health::SourceState>> sources{};  // only from the host itself
};
BOOST_DESCRIBE_STRUCT(HealthOfHost, (),
                      (name, state, reported, in_force, latched, probation, sheds, why, brake,
                       collector, findings, findings_omitted, plan, sources))
inline void json_keys(mapping::Keys<HealthOfHost>& keys) {
  keys.null_if_default(&HealthOfHost::why, &HealthOfHost::brake)
      .omit_default(&HealthOfHost::sources);
}

struct SharedHealthCause {
  std::string component{};
  std::vector<std::string> hosts{};
  std::string what{};
};
BOOST_DESCRIBE_STRUCT(SharedHealthCause, (), (component, hosts, what))

struct Health {
  core::HealthMode mode{core::HealthMode::advise};
  bool armed{true};
  std::int64_t now_ms{0};
  std::vector<HealthOfHost> hosts{};
  std::vector<SharedHealthCause> shared{};
};
BOOST_DESCRIBE_STRUCT(Health, (), (mode, armed, now_ms, hosts, shared))

struct HealthRequest {
  std::string host{};  // empty: all
};
BOOST_DESCRIBE_STRUCT(HealthRequest, (), (host))
inline void json_keys(mapping::Keys<HealthRequest>& keys) { keys.may_lack(); }

struct GetHealth : Command<HealthRequest, Health> {
  static constexpr std::string_view kName = "health";
};
struct GetHealthHere : Command<NoArguments, Health> {
  static constexpr std::string_view kName = "health-here";
};
struct ReportHealth : Command<health::Report, health::Guidance> {
  static constexpr std::string_view kName = "health-report";
};

using HealthCommands = std::tuple<GetHealth, GetHealthHere, ReportHealth>;

}  // namespace wardom::api

namespace wardom::mapping {

template <>
struct WrittenAs<core::Finding> {
  using As = api::HealthFinding;
  static constexpr const char* kMustBe =
      "must have a known component and basis, and no risk outside 0 to 1";
  static As to(const core::Finding& finding);
  static std::optional<core::Finding> from(const As& written);
};

// wardomd's sample has parts with measures, and nothing else. Unknown metrics are ignored.
template <>
struct WrittenAs<core::Sample> {
  using As = std::vector<api::MeasuredPart>;
  static constexpr const char* kMustBe = "must be a list of parts";
  static As to(const core::Sample& sample);
  static std::optional<core::Sample> from(const As& written);
};

}  // namespace wardom::mapping
