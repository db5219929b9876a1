#include "agents/wardomd/guests_feature.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

#include "libha/adapters/volume/disk/cell_copies.hpp"
#include "libha/base/proc/abort_start.hpp"
#include "libha/core/base/host_text.hpp"
#include "libha/core/base/local_formats.hpp"
#include "libha/features/domains/site/keeper_source.hpp"
#include "libha/features/guests/copy_search.hpp"
#include "libha/features/guests/disks/disk_list.hpp"
#include "libha/features/guests/needs/ceph_facts.hpp"
#include "libha/features/guests/needs/host_check.hpp"
#include "libha/features/guests/probes/guest_findings.hpp"
#include "libha/features/migration/image_check.hpp"
#include "libha/features/timeline/history/observation.hpp"
#include "libha/wire/layout.hpp"
#include "libha/wire/table.hpp"

namespace wardom::daemon {

GuestsFeature::GuestsFeature(const Context& context, std::function<bool()> started_any)
    : Feature(context),
      started_any_(std::move(started_any)),
      needs_(context.io, context.config, context.self.id, context.options.libvirt_uri,
             context.state_dir(),
             {context.arrives<core::Input>(), context.teller(),
              [this](GuestId guest, ImageIds images, OwnerFound then) {
                context_.to_core.find_foreign_owner({guest, std::move(images), true},
                                                    std::move(then));
              }}),
      disk_guard_(context.options.protected_list + guestdisks::kDiskListSuffix,
                  proc::kLibvirtPidDir),
      up_watch_(context.io, {[this](GuestId guest) {
                               context_.ask_agent(guest, [this, guest](bool answers) {
                                 up_watch_.on_agent(guest, answers);
                               });
                             },
                             context.is_input<core::GuestUp>()}),
      hang_watch_(context.io, context.config.guests.failures, context.history_dir() / "screenshots",
                  context.is_input<core::GuestProbed>()),
      stall_watch_(needs_.site(), context.config.guests.failures, context.run_dir() / "stores",
                   context.is_input<core::DisksWaiting>()),
      protected_list_(context.options.protected_list, context.run_dir() / kListedInBoot,
                      needs_.site().shared_paths) {
  needs_.disk_copies().set_confirmer([this](HostId host, GuestId guest, const auto& done) {
    context_.relay->ask(host, images_confirm_request(guest), kRelayAcceptTimeout,
                        [done](const boost::json::value& reply) { done(images_confirmed(reply)); });
  });
}

void GuestsFeature::subscribe(runtime::LoopEvents& events) {
  listen(events.note, [this](const core::Note& note, WallTime at) { on_note(note, at); });
  listen(events.described, [this](const auto& done) { protection_->on_described(done); });
  listen(events.protected_, [this](const auto& guests) { write_protected(guests); });
}

void GuestsFeature::open(CommandHandlers& handlers) {
  auto& to_core = context_.to_core;
  auto& relay = *context_.relay;
  protection_.emplace(to_core, *context_.hypervisor, needs_.inspections(), conflict_check());
  router_.emplace(context_.sight, relay);
  second_copies_.emplace(context_.sight, relay);
  definitions_.emplace(to_core, relay, context_.state_dir() / "unrecorded");
  new_guests_.emplace(context_.sight, serving(handlers, Socket::control),
                      context_.state_dir() / "known-guests", context_.teller());
  handlers.add(requests_, hook_, *protection_, *router_, *definitions_, needs_.disk_copies(), drbd_,
               devices_);
  hook_.update_disks_by([this] { return update_disk_list(); });
  hook_.check_starts_by(std::bind_front(&GuestNeeds::check_start, &needs_));
  to_core.search_copies_by([this](const Newcomer& guest, CopiesChecked then) {
    search_copies(context_.sight(), *context_.relay, guest, std::move(then));
  });
  if (context_.config.domains.size() <= 1) return;
  owners_.emplace(context_.io, context_.config, context_.self.domain,
                  site::through_keeper(context_.options.keeper_socket),
                  [] { return read_clocks().at; });
  handlers.add(locator_.emplace(context_.io, context_.sight,
                                site::through_keeper(context_.options.keeper_socket)));
  to_core.search_owners_by([this](OwnerQuery query, OwnerFound then) {
    owners_->find(std::move(query), std::move(then));
  });
}

void GuestsFeature::after_turn() {
  needs_.after_turn(context_.member());
  router_->tick();
  hook_.tick();
  drbd_.after_turn();
  devices_.after_turn();
  announcements_.tick();
  if (owners_) owners_->confirm_claims(context_.to_core);
  if (!hurries_stores_ && stall_watch_.owes_probe(context_.member())) poll_stores();
}

ConflictCheck GuestsFeature::conflict_check() {
  return [this](const std::string& xml, const auto& answer) {
    disk_guard_.learn(needs_.site().ceph->clusters());
    disk_guard_.check(xml, [this, answer](const auto& why) {
      boost::asio::post(context_.io, [answer, why] { answer(why); });
    });
  };
}

void GuestsFeature::write_protected(const std::vector<GuestId>& guests) {
  disk_guard_.look(context_.member());
  if (const auto error = protected_list_.write(guests, context_.member().reads_all()))
    context_.journal.write(core::Severity::error, *error);
}

Result<void> GuestsFeature::update_disk_list() {
  disk_guard_.look(context_.member());
  if (auto error = disk_guard_.trouble(); !error.empty()) return failure(std::move(error));
  return success();
}

void GuestsFeature::on_note(const core::Note& note, WallTime at) {
  if (note.step != core::Step::hung) return;
  const history::Subject subject{note.host, note.guest, note.recovery};
  hang_watch_.keep_screenshot(*context_.hypervisor, note.guest, at, [this, subject](auto file) {
    history::record(
        *context_.loop, history::Observation::screenshot, subject, context_.loop->now().wall,
        file ? "its screen is kept on " + core::host_text(subject.host) + " in " + file.value()
             : "no picture of its screen was kept: " + file.error().message);
  });
}

// Whether a host that lacks the volume fences itself depends on its guests' disks.
void GuestsFeature::recall_guests() {
  const disk::CellCopies copies(
      std::filesystem::path(context_.options.keeper_socket).parent_path());
  core::TablesRecalled recalled;
  for (const HostId host : context_.member().evidence().members())
    if (const auto copy = copies.load(wire::table_cell(host)))
      if (auto table = wire::decode_table(copy->payload, copy->head.level)) {
        std::erase_if(table.value().guests, [](const GuestEntry& entry) {
          return !core::is_active(entry.phase) || entry.wanted != Wanted::running;
        });
        recalled.tables[host] = std::move(table).value();
      }
  stall_watch_.recall(recalled.tables[context_.self.id].guests);
  context_.inbox.put(core::Input{std::move(recalled)});
}

void GuestsFeature::poll_stores() {
  stall_watch_.poll(context_.member(), read_clocks().at);
  hurries_stores_ = stall_watch_.owes_probe(context_.member());
  store_timer_
      .emplace(context_.io,
               hurries_stores_ ? StallWatch::kHurriedPollInterval : StallWatch::kPollInterval)
      .async_wait([this](boost::system::error_code cancelled) {
        if (!cancelled) poll_stores();
      });
}

// The most urgent first, since the list may be cut.
std::vector<std::string> GuestsFeature::find_missing() const {
  auto missing = disk_guard_.conflicts();
  std::ranges::copy(drbd_.missing(), std::back_inserter(missing));
  std::ranges::copy(stall_watch_.lost_needs(read_clocks().at), std::back_inserter(missing));
  std::ranges::copy(needs_.missing(), std::back_inserter(missing));
  return needs::fit_missing(std::move(missing));
}

void GuestsFeature::publish_offers() {
  auto offers = announcements_.offers();
  std::ranges::copy(stall_watch_.offers(read_clocks().at), std::back_inserter(offers));
  std::ranges::copy(disk_guard_.offers(), std::back_inserter(offers));
  std::ranges::copy(devices_.offers(), std::back_inserter(offers));
  needs_.set_store_offers(std::move(offers));
}

void GuestsFeature::every_second() {
  const auto& member = context_.member();
  if (!store_timer_) {
    if (!member.ready()) recall_guests();
    poll_stores();
  }
  up_watch_.look(member, read_clocks().at);
  hang_watch_.every_second(*context_.hypervisor, member, stall_watch_.waiting(), read_clocks().at);
  disk_guard_.look(member);
  disk_guard_.learn(needs_.site().ceph->clusters());
  devices_.every_second();
  publish_offers();
  needs_.every_second(member, context_.sight().geometry, read_clocks().at);
  drbd_.every_second();
  if (auto missing = find_missing(); missing != reported_missing_) {
    reported_missing_ = missing;
    context_.inbox.put(core::Input{core::HostMisses{std::move(missing)}});
  }
  restore_marks(*context_.hypervisor, member, context_.self.id);
  if (std::error_code absent; member.has_recorded_all())
    std::filesystem::remove(context_.options.keeper_socket + kGuestsChangedSuffix, absent);
  if (member.ready() && protected_list_.needs_rewrite(member.reads_all()))
    write_protected(member.protected_guests());
  definitions_->every_second(member, read_clocks().at);
  second_copies_->every_second();
  new_guests_->every_second();
}

void GuestsFeature::add_to(StatusContext& status) {
  auto& problems = status.problems;
  second_copies_->add_problems(context_.member(), problems);
  if (started_any_() && !hook_.asked())
    problems.push_back({"hook-not-called"_problem, core::about(context_.self.id)});
  needs_.add_problems(context_.self.id, problems);
  drbd_.add_problems(problems);
  devices_.add_problems(problems);
  stall_watch_.add_problems(context_.self.id, problems);
  hang_watch_.add_problems(context_.member(), problems);
  needs_.disk_copies().add_problems(context_.member(), context_.loop->now().at, problems);
  if (const auto error = disk_guard_.trouble(); !error.empty())
    problems.push_back(
        {"host-disk-full/hook"_problem, core::about(context_.self.id), {{"error", error}}});
  add_guest_findings(*context_.hypervisor, context_.member(), context_.self.id, problems);
  new_guests_->add_problems(problems);
}

}  // namespace wardom::daemon
