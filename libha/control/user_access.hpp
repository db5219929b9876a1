// What a control server needs in order to serve users who are not root.
#pragma once

#include <sys/types.h>
#include <unistd.h>

#include <boost/json/object.hpp>
#include <boost/json/value.hpp>
#include <chrono>
#include <cstddef>
#include <functional>
#include <optional>
#include <vector>

#include "libha/control/caller.hpp"
#include "libha/control/identities.hpp"
#include "libha/control/user_limiter.hpp"

namespace wardom::control {

// On what terms a request is served.
struct RequestTerms {
  std::optional<boost::json::value> refusal;  // the reply; the handler then never sees the request
  std::size_t at_once{4};                     // of one user, for this command; more of them queue
  std::chrono::milliseconds surcharge{0};     // for work that it causes off the loop's thread
  bool may_wait{false};                       // its `patience_ms` counts, as root's does
  JobNeeds needs;
};

struct UserTimeouts {
  std::chrono::milliseconds read{std::chrono::seconds{5}};  // for the whole line
  std::chrono::milliseconds queue{std::chrono::seconds{4}};
  std::chrono::milliseconds write{std::chrono::seconds{10}};
};

struct UserAccess {
  RoleGroups groups;
  // These two are called on the users' thread.
  std::function<RequestTerms(const Caller&, const boost::json::object& request)> terms;
  std::function<void(boost::json::value& reply)> redact;
  // On the loop's thread.
  std::function<void(const Refusal&)> on_refusal;

  std::vector<uid_t> as_root{0, ::geteuid()};
  UserLimits limits;
  UserTimeouts timeouts;
  NameService names{system_name_service()};
};

}  // namespace wardom::control
