#include "libha/features/guests/definition_exchange.hpp"

#include <boost/asio/post.hpp>
#include <boost/json.hpp>
#include <chrono>
#include <optional>
#include <string>
#include <tuple>
#include <utility>

#include "libha/base/proc/process.hpp"
#include "libha/base/proc/replace_file.hpp"
#include "libha/core/base/exit_codes.hpp"
#include "libha/core/model/needs.hpp"
#include "libha/core/model/unrecorded.hpp"
#include "libha/wire/table.hpp"

namespace wardom::daemon {
namespace {

namespace json = boost::json;

// For hosts whose wardomd was away.
constexpr Duration kAnnounceAgain = std::chrono::seconds{5};
// A wardomd that has started without the volume can be addressed only once that is back.
constexpr Duration kAnnounceInRecovery = std::chrono::milliseconds{500};
constexpr std::size_t kMaxKeptDefinitions = 4096;

json::object announcement_of(const core::UnrecordedDefinition& told) {
  const auto& definition = told.definition;
  return api::request_of<api::AnnounceDefinition>(
      {definition.guest, told.host, told.boot, told.generation,
       (told.defined_at - Instant{}).count(), definition.name, definition.memory_kib,
       definition.vcpus, definition.needs, definition.xml});
}

// Within the limits of a table's entry.
std::optional<core::UnrecordedDefinition> read_announcement(const api::AnnouncedDefinition& from) {
  if (from.xml.empty() || from.xml.size() > kMaxGuestXmlBytes ||
      from.name.size() > wire::kMaxGuestNameBytes)
    return std::nullopt;
  return core::UnrecordedDefinition{
      from.host, from.boot, from.generation, Instant{} + Duration{from.defined_at_ns},
      core::GuestDefinition{from.guest, from.name, from.xml, from.memory_kib, from.vcpus,
                            need::fit(from.needs, from.guest)}};
}

}  // namespace

DefinitionExchange::DefinitionExchange(CoreRequests& core, Relay& relay,
                                       std::filesystem::path folder)
    : core_(core), relay_(relay), folder_(std::move(folder)) {
  std::error_code absent;
  for (const auto& file : std::filesystem::directory_iterator(folder_, absent)) {
    const auto stored =
        mapping::parse<api::AnnouncedDefinition>(proc::read_file(file.path()).value_or(""));
    if (auto told = stored ? read_announcement(stored.value()) : std::nullopt) keep(*told);
  }
}

// Whoever keeps one repeats it, since its host may be dead, unless another has just done so.
void DefinitionExchange::every_second(const core::Member& member, Instant now) {
  now_ = now;
  for (const auto& told : member.unrecorded_definitions()) {
    if (!keep(told)) continue;
    store(told);
    relay_.announce(announcement_of(told));
  }
  drop_recorded(member);
  for (auto& [guest, kept] : kept_) {
    if (now < kept.heard_at + (member.uses_volume() ? kAnnounceInRecovery : kAnnounceAgain))
      continue;
    kept.heard_at = now;
    relay_.announce(announcement_of(kept.told));
  }
}

void DefinitionExchange::drop_recorded(const core::Member& member) {
  if (kept_.empty() || !member.uses_volume() || !has_read_all(member)) return;
  std::erase_if(kept_, [&](const auto& one) {
    const auto uuid = to_uuid(one.first);
    const auto view = member.guest_called(uuid);
    if (view && (view->entry.phase != GuestPhase::holding ||
                 view->entry.generation < one.second.told.generation ||
                 core::is_newer_than(one.second.told, view->recorded_on, view->entry)))
      return false;
    boost::asio::post(writer_, [file = folder_ / uuid] {
      std::error_code ignored;  // the record outranks what is left
      std::filesystem::remove(file, ignored);
    });
    return true;
  });
}

void DefinitionExchange::take(const Call<api::AnnounceDefinition>& call) {
  const auto told = read_announcement(call.request);
  if (!told) return call.fail(kUsage, "guest-definition: a field is missing");
  if (keep(*told)) store(*told);
  call.reply({});
}

void DefinitionExchange::store(const core::UnrecordedDefinition& told) {
  boost::asio::post(writer_, [folder = folder_, uuid = to_uuid(told.definition.guest),
                              text = json::serialize(announcement_of(told))] {
    std::error_code ignored;  // without the file, it lasts as long as this daemon
    std::filesystem::create_directories(folder, ignored);
    std::ignore = proc::replace_file(folder / uuid, text, proc::Flush::all);
  });
}

bool DefinitionExchange::keep(const core::UnrecordedDefinition& told) {
  if (const auto known = kept_.find(told.definition.guest); known != kept_.end()) {
    const auto heard = core::stamp_of(told);
    const auto kept = core::stamp_of(known->second.told);
    if (heard == kept) known->second.heard_at = now_;
    if (!core::is_older(kept, heard)) return false;
  } else if (kept_.size() >= kMaxKeptDefinitions) {
    return false;
  }
  core_.tell(told);
  kept_[told.definition.guest] = {told, now_};
  return true;
}

}  // namespace wardom::daemon
