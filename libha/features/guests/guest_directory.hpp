// The guests that rules may name, by id and by name.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "libha/base/input/text.hpp"
#include "libha/core/member/member.hpp"

namespace wardom::daemon {

class GuestDirectory {
 public:
  struct Guest {
    std::string name;
    GuestWishes policy{};
    bool is_protected{false};
  };

  explicit GuestDirectory(const std::vector<core::GuestView>& views) {
    for (const auto& view : views)
      add(view.entry.guest, {view.entry.name, static_cast<const GuestWishes&>(view.entry), true});
  }

  void add(GuestId id, Guest guest) {
    const auto [added, is_new] = guests_.emplace(id, std::move(guest));
    if (is_new) by_name_.emplace(added->second.name, id);
  }

  Result<GuestId> find(const std::string& name_or_uuid) const {
    if (const auto bits = parse_bits(name_or_uuid); bits && guests_.contains(GuestId{*bits}))
      return GuestId{*bits};
    const auto count = by_name_.count(name_or_uuid);
    if (count == 1) return by_name_.find(name_or_uuid)->second;
    return failure(count == 0
                       ? "no host of this domain has a guest " + input::printable(name_or_uuid) +
                             "; see `wardomctl guest list`, and `guest list --unprotected`"
                       : "several guests are called " + input::printable(name_or_uuid) +
                             "; give the UUID");
  }

  std::string unique_name(GuestId id) const {
    const auto& name = guests_.at(id).name;
    return by_name_.count(name) == 1 && input::is_utf8(name) ? name : to_uuid(id);
  }

  std::optional<std::string> name_if_known(GuestId id) const {
    return guests_.contains(id) ? std::optional(unique_name(id)) : std::nullopt;
  }

  std::map<GuestId, Guest>& all() { return guests_; }
  const std::map<GuestId, Guest>& all() const { return guests_; }

 private:
  std::map<GuestId, Guest> guests_;
  std::multimap<std::string, GuestId> by_name_;
};

}  // namespace wardom::daemon
