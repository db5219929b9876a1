#include "libha/features/guests/copy_search.hpp"

#include <algorithm>
#include <boost/json.hpp>
#include <chrono>
#include <memory>
#include <utility>

#include "libha/adapters/libvirt/states.hpp"
#include "libha/base/text/join.hpp"
#include "libha/core/base/exit_codes.hpp"
#include "libha/core/base/second_level.hpp"
#include "libha/features/guests/guest_names.hpp"

namespace wardom::daemon {
namespace {

namespace json = boost::json;
using guestdisks::GuestCopy;

constexpr Duration kCopyTimeout = std::chrono::seconds{3};

// `listed`: as "guest-find" has it, which is all that a host of an earlier release can tell.
void take_copy_reply(GuestCopy listed, const json::value& reply, FoundCopies& found) {
  if (const auto shown = api::reply_of_line<api::ShowCopy>(reply)) {
    const auto& copy = shown.value();
    if (copy.absent) return;
    listed.runs = copy.runs;
    listed.saved = copy.saved;
    listed.digest = copy.digest;
    listed.written.insert(copy.written.begin(), copy.written.end());
  } else if (api::error_in(reply).exit != kUsage) {
    found.unreadable[listed.host] = shown.error().message;
  }
  found.copies.push_back(std::move(listed));
}

// Of two copies one has to go. `outdated`: the likelier one.
std::string copy_remedy(const GuestCopy& outdated, const GuestCopy& current) {
  return "to keep the copy on " + current.host + ", run " + guestdisks::command_to_drop(outdated) +
         " on " + outdated.host + "; to keep the other, run " +
         guestdisks::command_to_drop(current) + " on " + current.host + "; then try again";
}

std::string file_remedy(const GuestCopy& other) {
  const auto keep = other.runs || other.saved
                        ? "shut the guest down"
                        : "write the file anew with `virsh dumpxml --security-info " +
                              shell_word(other.name) + "`";
  return keep + " on " + other.host + ", or give that copy up with " +
         guestdisks::command_to_drop(other) + "; then run `pcs resource cleanup`";
}

}  // namespace

json::value copy_reply(const port::ActDone& described) {
  if (described.state == port::RunState::absent)
    return control::reply_with(mapping::write(api::CopyOfGuest{.absent = true}));
  if (!described.ok) return control::reply_error(kFailed, described.error);
  const auto copy = guestdisks::copy_of("", described.xml);
  return control::reply_with(
      mapping::write(api::CopyOfGuest{.runs = !libvirt::is_off(described.state),
                                      .saved = described.cause == port::StopCause::saved,
                                      .digest = copy.digest.value_or(""),
                                      .written = {copy.written.begin(), copy.written.end()}}));
}

std::optional<CopyObstacle> copy_obstacle(const Newcomer& guest, const FoundCopies& found) {
  const bool from_file = guest.source == Newcomer::Source::file;
  auto kept = guestdisks::copy_of(from_file ? "the resource's file" : found.self, guest.xml);
  if (from_file) kept.digest.reset();  // libvirt has not filled in its defaults
  kept.runs = std::ranges::any_of(
      found.copies, [&](const GuestCopy& copy) { return copy.host == found.self && copy.runs; });
  // Pacemaker answers a refusal by stopping the guest, which is worse than a removed definition.
  const bool only_running = from_file && kept.runs;
  std::vector<std::string> losses;
  std::string remedy;
  for (const auto& other : found.copies) {
    if (other.host == found.self && (!from_file || kept.runs)) continue;
    const auto loss = guestdisks::loss_of(other, kept);
    if (!loss || (only_running && !other.runs)) continue;
    const bool is_newer =
        !kept.runs && (other.runs || other.saved || other.host == found.last_host);
    if (losses.empty() || is_newer)
      remedy = from_file  ? file_remedy(other)
               : is_newer ? copy_remedy(kept, other)
                          : copy_remedy(other, kept);
    losses.push_back(*loss);
  }
  const auto last = kept.name + " was last protected on " + found.last_host.value_or("");
  if (!losses.empty())
    return CopyObstacle{joined(losses, "; ") + (found.last_host ? "; " + last : ""), remedy};
  if (!found.unreadable.empty() && !only_running) {
    const auto& [host, error] = *found.unreadable.begin();
    return CopyObstacle{
        host + " has a definition of " + kept.name + " that cannot be compared: " + error,
        "try again when `virsh dumpxml " + shell_word(kept.name) + "` works there"};
  }
  if (!found.last_host_is_silent || kept.runs || guest.source != Newcomer::Source::found)
    return std::nullopt;
  return CopyObstacle{last + ", which does not answer; it may run on " +
                          found.last_host.value_or("") + ", or have a newer definition there",
                      "if the one on " + found.self +
                          " names the current disks, run `wardomctl guest protect " +
                          shell_word(kept.name) + " --on " + found.self + "`"};
}

void search_copies(const Sight& sight, Relay& relay, const Newcomer& guest, CopiesChecked then) {
  struct Search {
    Newcomer guest;
    CopiesChecked then;
    FoundCopies found;
    std::size_t open{1};  // questions

    void on_answer() {
      if (--open == 0) then(copy_obstacle(guest, found));
    }
  };
  const auto& member = sight.loop.member();
  const Names names(sight.config, member);
  const auto search = std::make_shared<Search>(Search{guest, std::move(then), {sight.self.name}});
  // At format level 1 no host can be asked, so its silence means nothing.
  const HostId last =
      member.level() >= kSecondLevel ? member.last_recorded_on(guest.guest) : kNoHost;
  if (last != kNoHost) search->found.last_host = names.host_text(last);
  const auto uuid = to_uuid(guest.guest);
  const auto describe = [&relay, names, search, uuid](const FoundGuest& one) {
    const GuestCopy listed{.host = names.host_text(one.host), .name = one.name, .runs = one.runs};
    // The caller has this host's definition, unless Pacemaker's file is to replace it.
    if (listed.host == search->found.self && search->guest.source != Newcomer::Source::file)
      return search->found.copies.push_back(listed);
    ++search->open;
    relay.ask(one.host, api::request_of<api::ShowCopy>({uuid}), kCopyTimeout,
              [search, listed](const json::value& reply) {
                take_copy_reply(listed, reply, search->found);
                search->on_answer();
              });
  };
  relay.ask_all(api::request_of<api::FindGuests>({uuid}), kCopyTimeout,
                [search, describe, last](const Relay::Replies& replies) {
                  search->found.last_host_is_silent = replies.silent.contains(last);
                  for (const auto& [host, reply] : replies.by_host) {
                    const auto listed = read_found(host, reply);
                    if (host == last) search->found.last_host_is_silent = !listed;
                    if (listed) std::ranges::for_each(listed.value(), describe);
                  }
                  search->on_answer();
                });
}

}  // namespace wardom::daemon
