#include "libha/control/identities.hpp"

#include <grp.h>
#include <pwd.h>
#include <sys/socket.h>

#include <algorithm>
#include <cerrno>
#include <cstddef>
#include <system_error>
#include <thread>

#include "libha/core/base/utf8.hpp"

namespace wardom::control {
namespace {

constexpr std::chrono::seconds kLookUpTimeout{1};
// How long a look-up counts. Who has no role may be waiting for a group that was just made.
constexpr std::chrono::seconds kNameLifetime{30};
constexpr std::chrono::seconds kNoRoleLifetime{1};
constexpr std::size_t kMaxWaitingForNames = 64;
constexpr std::size_t kMaxKnownUsers = 1024;
constexpr std::size_t kMaxUserNameBytes = 64;

// `call` is getgrnam_r or getpwuid_r, and `read` takes what is wanted from its entry.
template <class Entry, class Key, class Call, class Read>
auto ask_nss(Key key, Call call, Read read)
    -> Result<std::optional<decltype(read(std::declval<Entry>()))>> {
  using Value = std::optional<decltype(read(std::declval<Entry>()))>;
  constexpr std::size_t kMostBytes = 16 * 1024 * 1024;  // a group lists its members
  for (std::vector<char> buffer(4096);; buffer.resize(4 * buffer.size())) {
    Entry entry{};
    Entry* found = nullptr;
    const int error = call(key, &entry, buffer.data(), buffer.size(), &found);
    if (found != nullptr) return Value(read(entry));
    if (error == 0 || error == ENOENT || error == ESRCH) return Value();
    if (error != ERANGE || buffer.size() >= kMostBytes)
      return failure(std::generic_category().message(error));
  }
}

}  // namespace

std::optional<Credentials> credentials_of(int socket) {
  ucred peer{};
  socklen_t size = sizeof peer;
  if (::getsockopt(socket, SOL_SOCKET, SO_PEERCRED, &peer, &size) != 0) return std::nullopt;
  Credentials credentials{peer.uid, {}};
  // The first call fails with the size that is needed, unless there are no groups.
  size = 0;
  if (::getsockopt(socket, SOL_SOCKET, SO_PEERGROUPS, nullptr, &size) != 0 && errno == ERANGE) {
    credentials.groups.resize(size / sizeof(gid_t));
    if (::getsockopt(socket, SOL_SOCKET, SO_PEERGROUPS, credentials.groups.data(), &size) != 0)
      credentials.groups.clear();
  }
  credentials.groups.push_back(peer.gid);
  return credentials;
}

NameService system_name_service() {
  return {[](const std::string& name) {
            return ask_nss<group>(name.c_str(), ::getgrnam_r,
                                  [](const group& entry) { return entry.gr_gid; });
          },
          [](uid_t uid) {
            return ask_nss<passwd>(uid, ::getpwuid_r,
                                   [](const passwd& entry) { return std::string(entry.pw_name); });
          }};
}

Identities::Identities(boost::asio::io_context& io, RoleGroups groups, NameService names)
    : groups_(std::move(groups)),
      names_(std::move(names)),
      mailbox_(std::make_shared<Mailbox>(io)),
      timer_(io) {}

Caller Identities::as_known(const Credentials& credentials) const {
  const auto user = users_.find(credentials.uid);
  const bool named = user != users_.end() && !user->second.name.empty();
  Caller caller{credentials.uid, named ? user->second.name : std::to_string(credentials.uid),
                Role::none};
  for (const auto& [name, role] : groups_) {
    const auto known = group_ids_.find(name);
    const auto id = known == group_ids_.end() ? std::nullopt : known->second;
    if (id && std::ranges::contains(credentials.groups, *id))
      caller.role = std::max(caller.role, role);
  }
  return caller;
}

void Identities::answer(const Waiting& waiting) const {
  waiting.then(as_known(waiting.credentials), std::ranges::all_of(groups_, [&](const auto& one) {
                 return group_ids_.contains(one.first);
               }));
}

void Identities::identify(Credentials credentials, Identified then) {
  Waiting waiting{std::move(credentials), std::move(then)};
  const auto user = users_.find(waiting.credentials.uid);
  const auto lifetime =
      as_known(waiting.credentials).role == Role::none ? kNoRoleLifetime : kNameLifetime;
  const bool current = user != users_.end() && Clock::now() - user->second.looked_up < lifetime;
  if (current || overdue_ || waiting_.size() >= kMaxWaitingForNames) return answer(waiting);
  waiting_.push_back(std::move(waiting));
  if (!looking_) look_up();
}

void Identities::look_up() {
  std::vector<uid_t> asked;
  for (const auto& one : waiting_)
    if (!std::ranges::contains(asked, one.credentials.uid)) asked.push_back(one.credentials.uid);
  // Detached, since it may never return. It uses `this` only through the mailbox.
  auto work = [this, asked, groups = groups_, names = names_, mailbox = mailbox_] {
    Found found;
    for (const auto& [name, role] : groups)
      if (auto id = names.group_id(name)) found.groups[name] = id.value();
    for (const auto uid : asked)
      if (auto name = names.user_name(uid)) found.users[uid] = name.value();
    mailbox->post([this, asked, found = std::move(found)] { take(asked, found); });
  };
  try {
    std::thread(std::move(work)).detach();
  } catch (const std::system_error&) {
    return give_up_waiting();
  }
  looking_ = true;
  timer_.expires_after(kLookUpTimeout);
  timer_.async_wait([this](boost::system::error_code cancelled) {
    if (cancelled || !looking_ || timer_.expiry() > Clock::now()) return;
    overdue_ = true;
    give_up_waiting();
  });
}

void Identities::give_up_waiting() {
  for (const auto& one : std::exchange(waiting_, {})) answer(one);
}

void Identities::take(const std::vector<uid_t>& asked, const Found& found) {
  looking_ = overdue_ = false;
  for (const auto& [name, id] : found.groups) group_ids_[name] = id;
  if (users_.size() >= kMaxKnownUsers) users_.clear();
  for (const auto uid : asked) users_[uid].looked_up = Clock::now();
  for (const auto& [uid, name] : found.users)
    users_[uid].name = first_bytes(name.value_or(""), kMaxUserNameBytes);
  for (auto& one : std::exchange(waiting_, {})) {
    if (std::ranges::contains(asked, one.credentials.uid))
      answer(one);
    else
      waiting_.push_back(std::move(one));
  }
  if (!waiting_.empty()) look_up();
}

}  // namespace wardom::control
