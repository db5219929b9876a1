#include "libha/features/guests/definition_exchange.hpp"

#include <boost/asio/post.hpp>
#include <boost/json.hpp>
#include <chrono>
#include <optional>
#include <string>
#include <tuple>
#include <utility>

#include "libha/base/json/fields.hpp"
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
  return {{"do", "guest-definition"},
          {"guest", to_uuid(definition.guest)},
          {"host", told.host.value},
          {"boot", told.boot},
          {"generation", told.generation.value},
          {"defined_at_ns", (told.defined_at - Instant{}).count()},
          {"name", definition.name},
          {"memory_kib", definition.memory_kib},
          {"vcpus", definition.vcpus},
          {"needs", json::value_from(definition.needs)},
          {"xml", definition.xml}};
}

// Within the limits of a table's entry.
std::optional<core::UnrecordedDefinition> read_announcement(const json::object& from) {
  const auto number = [&](const char* key) {
    return static_cast<std::uint64_t>(count_of(from, key).value_or(0));
  };
  const auto guest = parse_bits(text_of(from, "guest"));
  const auto* needs = from.if_contains("needs");
  if (!guest || needs == nullptr || !needs->is_array()) return std::nullopt;
  core::GuestDefinition definition{GuestId{*guest}, text_of(from, "name"), text_of(from, "xml"),
                                   number("memory_kib"),
                                   static_cast<std::uint32_t>(number("vcpus"))};
  for (const auto& one : needs->get_array())
    if (one.is_string()) definition.needs.emplace_back(one.get_string());
  definition.needs = need::fit(definition.needs, definition.guest);
  if (definition.xml.empty() || definition.xml.size() > kMaxGuestXmlBytes ||
      definition.name.size() > wire::kMaxGuestNameBytes)
    return std::nullopt;
  return core::UnrecordedDefinition{
      HostId{static_cast<std::uint16_t>(number("host"))}, number("boot"),
      Generation{number("generation")},
      Instant{} + Duration{count_of(from, "defined_at_ns").value_or(0)}, std::move(definition)};
}

}  // namespace

DefinitionExchange::DefinitionExchange(CoreRequests& core, Relay& relay,
                                       std::filesystem::path folder)
    : core_(core), relay_(relay), folder_(std::move(folder)) {
  std::error_code absent;
  for (const auto& file : std::filesystem::directory_iterator(folder_, absent)) {
    boost::system::error_code damaged;
    const auto stored = json::parse(proc::read_file(file.path()).value_or(""), damaged);
    if (auto told = stored.is_object() ? read_announcement(stored.get_object()) : std::nullopt)
      keep(*told);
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

void DefinitionExchange::take(const json::object& request, const control::Answer& answer) {
  const auto told = read_announcement(request);
  if (!told) return answer(control::reply_error(kUsage, "guest-definition: a field is missing"));
  if (keep(*told)) store(*told);
  answer(control::reply_with(json::object{}));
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
  const auto age = [](const core::UnrecordedDefinition& one) {
    return std::tie(one.generation, one.defined_at);
  };
  const auto known = kept_.find(told.definition.guest);
  if (known != kept_.end() && age(told) == age(known->second.told)) known->second.heard_at = now_;
  if (known == kept_.end() ? kept_.size() >= kMaxKeptDefinitions
                           : age(told) <= age(known->second.told))
    return false;
  core_.tell(told);
  kept_[told.definition.guest] = {told, now_};
  return true;
}

}  // namespace wardom::daemon
