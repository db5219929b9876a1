// From a connection's credentials to a user's name and role. The name service may hang, so another
// thread asks it, and nobody waits for that longer than a second.
#pragma once

#include <sys/types.h>

#include <boost/asio/io_context.hpp>
#include <boost/asio/steady_timer.hpp>
#include <chrono>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "libha/control/caller.hpp"
#include "libha/control/mailbox.hpp"
#include "libha/core/base/result.hpp"

namespace wardom::control {

// As the kernel has recorded them when the peer connected.
struct Credentials {
  uid_t uid{0};
  std::vector<gid_t> groups;  // the primary one too
};

std::optional<Credentials> credentials_of(int socket);

// Each may block. nullopt: there is no such entry; an error: the service cannot say.
struct NameService {
  std::function<Result<std::optional<gid_t>>(const std::string& group)> group_id;
  std::function<Result<std::optional<std::string>>(uid_t)> user_name;
};

NameService system_name_service();

// Unix groups by name, each with the role that it gives.
using RoleGroups = std::vector<std::pair<std::string, Role>>;

// On the thread of its io_context, which must have stopped before this is destroyed.
class Identities {
 public:
  // `certain` is false if the caller may have a role that the name service has failed to tell.
  using Identified = std::function<void(const Caller& caller, bool certain)>;

  Identities(boost::asio::io_context& io, RoleGroups groups, NameService names);
  Identities(const Identities&) = delete;
  Identities& operator=(const Identities&) = delete;
  ~Identities() { mailbox_->close(); }

  // Calls `then` at once or within the time above.
  void identify(Credentials credentials, Identified then);

 private:
  using Clock = std::chrono::steady_clock;
  struct Waiting {
    Credentials credentials;
    Identified then;
  };
  struct User {
    std::string name;
    Clock::time_point looked_up;
  };
  // Without the entries about which the service could not say.
  struct Found {
    std::map<std::string, std::optional<gid_t>> groups;
    std::map<uid_t, std::optional<std::string>> users;
  };

  [[nodiscard]] Caller as_known(const Credentials& credentials) const;
  void answer(const Waiting& waiting) const;
  void look_up();
  void take(const std::vector<uid_t>& asked, const Found& found);
  void give_up_waiting();

  RoleGroups groups_;
  NameService names_;
  std::shared_ptr<Mailbox> mailbox_;
  boost::asio::steady_timer timer_;
  std::map<std::string, std::optional<gid_t>> group_ids_;
  std::map<uid_t, User> users_;
  std::vector<Waiting> waiting_;
  bool looking_{false};
  bool overdue_{false};  // that look-up
};

}  // namespace wardom::control
