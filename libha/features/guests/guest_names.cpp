#include "libha/features/guests/guest_names.hpp"

#include <algorithm>
#include <map>
#include <set>
#include <tuple>

#include "libha/core/model/guest_life.hpp"
#include "libha/core/model/local_guest.hpp"

namespace wardom::daemon {
namespace {

// `guest`: empty for all.
std::vector<FoundGuest> in_libvirt_as(const Sight& sight, const std::string& guest) {
  const auto uuid = parse_bits(guest);
  std::vector<FoundGuest> found;
  for (const auto& [id, seen] : sight.loop.member().all_seen_here())
    if ((seen.defined || core::runs(&seen)) &&
        core::open_copy(sight.loop.member().own_table(), id) == nullptr &&
        (guest.empty() || seen.name == guest || (uuid && GuestId{*uuid} == id)))
      found.push_back({id, seen.name, sight.self.id, core::runs(&seen)});
  return found;
}

}  // namespace

Result<api::FindGuests::Reply> find_guests(const Sight& sight, const api::FindRequest& request) {
  const auto& member = sight.loop.member();
  if (!member.hypervisor_answers()) return failure("libvirt does not answer on " + sight.self.name);
  const auto& guest = request.guest;
  std::set<GuestId> left_out;
  if (guest.empty())
    for (const auto& id : member.protected_guests()) left_out.insert(id);
  api::FindGuests::Reply list;
  for (const auto& one : in_libvirt_as(sight, guest))
    if (!left_out.contains(one.guest)) list.push_back({{one.guest, one.name}, one.runs});
  return list;
}

Result<std::vector<FoundGuest>> read_found(HostId host, const boost::json::value& line) {
  const auto listed = api::reply_of_line<api::FindGuests>(line);
  if (!listed) return listed.error();
  std::vector<FoundGuest> found;
  for (const auto& one : listed.value()) found.push_back({one.uuid, one.name, host, one.runs});
  return found;
}

std::vector<FoundGuest> recorded_as(const Sight& sight, const std::string& guest) {
  const auto uuid = parse_bits(guest);
  std::vector<FoundGuest> found;
  for (const auto& view : sight.loop.member().guests())
    if (view.entry.name == guest || (uuid && GuestId{*uuid} == view.entry.guest))
      found.push_back({view.entry.guest, view.entry.name, view.recorded_on});
  return found;
}

std::string ambiguity(const Sight& sight, const std::string& name,
                      const std::vector<FoundGuest>& found) {
  std::map<GuestId, HostId> distinct;
  for (const auto& one : found) {
    if (to_uuid(one.guest) == name) return {};
    distinct.emplace(one.guest, one.host);
  }
  if (distinct.size() < 2) return {};
  const Names names(sight.config, sight.loop.member());
  std::string list;
  for (const auto& [guest, host] : distinct)
    list += (list.empty() ? "" : ", ") + to_uuid(guest) + " (on " + names.host_text(host) + ")";
  return "the name is ambiguous: several guests are called " + name +
         "; name one by its UUID: " + list;
}

std::string namesakes_here(const Sight& sight, const std::string& name) {
  auto found = recorded_as(sight, name);
  if (found.empty()) return {};
  for (auto& one : in_libvirt_as(sight, name)) found.push_back(std::move(one));
  return ambiguity(sight, name, found);
}

std::string unique_name(const Sight& sight, const core::GuestView& view) {
  const auto& entry = view.entry;
  return namesakes_here(sight, entry.name).empty() ? entry.name : to_uuid(entry.guest);
}

bool holder_has_rebooted(const Sight& sight, const core::GuestView& view) {
  if (view.owner == kNoHost) return false;
  const auto& member = sight.loop.member();
  const auto* owner = member.evidence().find(view.owner);
  if (owner == nullptr) return false;  // wardom.toml names it no more
  const auto now = view.owner == sight.self.id ? member.incarnation() : owner->incarnation();
  return now.number > view.entry.holder.number;
}

// In the order of their names: ids mean nothing to people.
std::vector<core::GuestView> guests_by_name(const Sight& sight) {
  auto views = sight.loop.member().guests();
  std::ranges::sort(views, [](const auto& a, const auto& b) {
    return std::tie(a.entry.name, a.entry.guest) < std::tie(b.entry.name, b.entry.guest);
  });
  return views;
}

const DomainConfig* other_domain_of(const Sight& sight, const core::GuestView& view) {
  if (sight.config.domains.size() < 2 || sight.loop.member().evidence().has(view.owner))
    return nullptr;
  const auto* host = sight.config.find_host(view.owner);
  return host == nullptr ? nullptr : sight.config.find_domain(host->domain);
}

Error no_guest(const std::string& name) {
  return {"no protected guest is called \"" + name + "\"; `wardomctl guest list`",
          ErrorId::no_such_guest};
}

}  // namespace wardom::daemon
