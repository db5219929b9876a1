// Reads the state volume for the doctor, past the keeper and without a write.
#include <algorithm>
#include <boost/json.hpp>
#include <thread>

#include "libha/adapters/volume/disk/device_stack.hpp"
#include "libha/adapters/volume/disk/planned_hold.hpp"
#include "libha/adapters/volume/disk/survey.hpp"
#include "libha/admin/doctor/permissions.hpp"
#include "libha/admin/doctor/probes.hpp"
#include "libha/base/proc/forked.hpp"

namespace wardom::doctor {
namespace {

// Every field, for the way out of the reading process.
void each_field(VolumeFacts& facts, const auto& visit) {
  visit(facts.error.message);
  visit(facts.error.remedy_bytes);
  visit(facts.warnings);
  visit(facts.hold);
  visit(facts.max_host_id);
  visit(facts.max_domain_id);
  visit(facts.feed_window_ms);
  visit(facts.late_writes_ms);
  visit(facts.slowest_proof_s);
  visit(facts.damaged);
  visit(facts.still);
  visit(facts.leased);
  visit(facts.denied);
  visit(facts.may_split);
}

std::string hold_of(const VolumeState& state) {
  if (const auto hold = disk::planned_hold(state)) return disk::describe(*hold);
  if (state.use == VolumeUse::in_use) return {};
  return state.use == VolumeUse::moved ? "was moved to " + state.path
                                       : "is held for a change, by a command on " + state.by;
}

template <class Record>
const disk::Surveyed<Record>* cell_of(const std::vector<disk::Surveyed<Record>>& cells,
                                      const HostConfig& host) {
  const auto found = std::ranges::find_if(
      cells, [&](const auto& cell) { return cell.view.cell.index == host.id.value; });
  return found == cells.end() ? nullptr : &*found;
}

// A cell that is being written looks damaged for a moment, so it counts only if it stays so.
bool is_damaged(const disk::Survey& survey, const HostConfig& host) {
  const auto* slot = cell_of(survey.slots, host);
  const auto* decision = cell_of(survey.decisions, host);
  return (slot != nullptr && !slot->record) || (decision != nullptr && !decision->record);
}

// Also true of a host that has left in order.
bool beats(const disk::Survey& before, const disk::Survey& after, const HostConfig& host) {
  const auto* then = cell_of(before.slots, host);
  const auto* now = cell_of(after.slots, host);
  if (now == nullptr || !now->record) return false;
  return now->record->state == SlotState::left || then == nullptr ||
         then->view.sequence != now->view.sequence;
}

VolumeFacts read_volume(const Setup& setup, bool watch_heartbeats, Timeout watch_limit) {
  const auto& config = setup.config;
  VolumeFacts facts;
  const auto opened = disk::VolumeFile::open(config.volume.path.string(), disk::Access::read_only,
                                             {config.cluster.name, config.volume.uuid});
  if (!opened) {
    facts.error = {.message = opened.error().message, .remedy_bytes = opened.error().remedy_bytes};
    facts.denied = is_denied(config.volume.path);
    return facts;
  }
  const auto& volume = opened.value();
  const auto& geometry = volume.geometry();
  facts.may_split = disk::why_may_split(config.volume.path.string());
  facts.warnings = volume.warnings();
  facts.hold = hold_of(volume.state());
  facts.max_host_id = geometry.hosts;
  facts.max_domain_id = geometry.domains;
  facts.feed_window_ms = geometry.t_f_ms;
  facts.late_writes_ms = geometry.l_late_ms;
  const auto proof =
      lease_silence(Timeout{geometry.t_f_ms}, Timeout{geometry.w_ms}) + Timeout{geometry.l_late_ms};
  facts.slowest_proof_s = std::chrono::round<std::chrono::seconds>(proof).count();

  const auto first = disk::survey_hosts(volume);
  const auto* own = cell_of(first.slots, setup.self);
  facts.leased = own != nullptr && own->record && own->record->w_ms != 0 &&
                 own->record->state == SlotState::up;
  auto damaged = config.members(setup.self.domain);
  auto still = watch_heartbeats ? damaged : decltype(damaged){};
  std::erase_if(damaged, [&](const auto* host) { return !is_damaged(first, *host); });
  const auto until = std::chrono::steady_clock::now() + watch_limit;
  while (!(damaged.empty() && still.empty()) && std::chrono::steady_clock::now() < until) {
    std::this_thread::sleep_for(config.timing.beat_interval);
    const auto next = disk::survey_hosts(volume);
    std::erase_if(damaged, [&](const auto* host) { return !is_damaged(next, *host); });
    std::erase_if(still, [&](const auto* host) { return beats(first, next, *host); });
  }
  for (const auto* host : damaged) facts.damaged.push_back(host->name);
  for (const auto* host : still) facts.still.push_back(host->name);
  return facts;
}

}  // namespace

VolumeFacts probe_volume(const Setup& setup, bool watch_heartbeats, Timeout timeout) {
  const auto watch_limit =
      std::max(timeout / 4, std::chrono::ceil<Timeout>(disk_silent_after(setup.config.timing)));
  const auto read = proc::run_forked(
      [&] {
        auto facts = read_volume(setup, watch_heartbeats, watch_limit);
        boost::json::array fields;
        each_field(facts, [&](auto& field) { fields.push_back(boost::json::value_from(field)); });
        return boost::json::serialize(fields);
      },
      watch_heartbeats ? timeout + watch_limit : timeout);
  VolumeFacts facts;
  if (read.text.empty()) {
    facts.error.message =
        setup.config.volume.path.string() +
        (read.timed_out ? ": reads do not complete" : ": the reading process died");
    return facts;
  }
  boost::json::parse_options any_bytes;
  any_bytes.allow_invalid_utf8 = true;
  const auto fields = boost::json::parse(read.text, {}, any_bytes);
  std::size_t next = 0;
  each_field(facts, [&]<class Field>(Field& field) {
    field = boost::json::value_to<Field>(fields.at(next++));
  });
  return facts;
}

}  // namespace wardom::doctor
