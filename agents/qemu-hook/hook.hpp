// What libvirt's qemu hook decides (libvirt docs/hooks.rst). The hook never calls libvirt, which
// waits for it and would deadlock.
#pragma once

#include <chrono>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "libha/base/proc/abort_start.hpp"

namespace wardom::hook {

inline constexpr std::size_t kMaxStdinBytes = 1024 * 1024;
inline constexpr std::size_t kMaxReplyBytes = 16 * 1024;
inline constexpr std::size_t kMaxListBytes = 1024 * 1024;  // about 28,000 protected guests
inline constexpr std::chrono::milliseconds kDeadline{2000};
// For a guest on shared storage: wardomd may be restarting, and has to read the tables.
inline constexpr int kLongDeadlineFactor = 10;
// A person's word that guests may start unchecked holds for so long.
inline constexpr std::chrono::seconds kOverrideLasts{300};
// A host that boots: libvirtd starts its guests before wardomd knows whose they are by now. So long
// after the start of wardom-keeper its word is waited for, once in a boot.
inline constexpr std::chrono::seconds kBootPatience{60};

struct Places {
  std::string socket{"/run/wardom/wardomd.sock"};
  std::string protected_list{"/var/lib/wardom/protected"};  // core/base/local_formats.hpp
  std::string keeper{"/run/wardom/keeper.sock"};
  std::string listed{"/run/wardom/protected-listed"};
  std::string waited{"/run/wardom/hook-waited"};  // made by the first such wait
  std::string allow_start{"/var/lib/wardom/allow-start"};  // touched by a person
  std::string pid_dir{proc::kLibvirtPidDir};
};
// With WARDOM_RUN_DIR set (tests), all lie there. libvirtd hands its hooks a clean environment, so
// nobody can set this from outside.
Places places_from(const char* run_dir);

// "start", "migrate" or "restore" for the operations that bring a guest to life here; nullopt for
// all others, which are none of our business.
std::optional<std::string_view> guarded(std::string_view operation, std::string_view sub_operation);

// What the XML on stdin tells. `known` is false for XML that cannot be read.
struct Guest {
  bool known{false};
  std::string uuid;  // empty when unknown
  bool marked{false};  // and the mark does not name another UUID, as a clone's does
  bool mark_names_it{false};
};
Guest guest_from(std::string_view xml);

// True when the list names the guest. With an unknown guest: when any listed UUID stands somewhere
// in its XML, for a doubt about a protected guest is not resolved by starting it.
bool is_listed(std::string_view list, const Guest& guest, std::string_view xml);

// `everywhere`: by the tables of all domains, read after this question.
std::string request(const Guest& guest, std::string_view name, std::string_view operation,
                    bool everywhere = false, std::string_view images = {});

struct Reply {
  bool ok{false};
  bool unread{false};  // wardomd has not read the state volume, and does not know
  std::string error;
  bool other_domains{false};  // not final for a guest on shared storage: ask with `everywhere`
  std::optional<std::string> images{};  // not final for images with other ids: ask with `images`
};
// nullopt: not an answer that this hook understands.
std::optional<Reply> parse_reply(std::string_view line);

// Asks wardomd; nullopt when it is away, or silent until the deadline. `why` then says which.
std::optional<Reply> ask(const std::string& socket, const std::string& line,
                         std::chrono::milliseconds deadline, std::string& why);

// guests.shared_paths, as wardomd has left them for the hook.
std::vector<std::string> shared_paths(const Places& places);

// The whole decision. nullopt: allowed. Else the sentence that libvirt shows to who asked.
std::optional<std::string> refusal(const Places& places, std::string_view name,
                                   std::string_view operation, std::string_view xml,
                                   std::chrono::milliseconds deadline = kDeadline);

}  // namespace wardom::hook
