// Requests to an API of OpenStack, with a token of Keystone's API v3. One thread at a time; each
// call blocks for a few timeouts of its request at most.
#pragma once

#include <filesystem>
#include <optional>
#include <string>
#include <vector>

#include "libha/features/reports/delivery/http.hpp"

namespace wardom::report {

struct KeystoneAccount {
  std::string url;  // empty: no login; the token is "USER:PROJECT", as `noauth2` wants it
  std::string user;
  std::string project;
  std::filesystem::path password_file;  // read at each login
  std::string domain{"Default"};        // of the user and the project
};

struct LoginFailure {
  bool unreachable{false};  // nothing was sent to Keystone
  std::string why;
};

// One entry of Keystone's catalog.
struct CatalogEndpoint {
  std::string type;  // "compute"
  std::string interface;
  std::string region;
  std::string url;
};

class KeystoneSession {
 public:
  explicit KeystoneSession(KeystoneAccount account);

  // Does nothing while there is a token. `like` gives the timeouts, the authorities and the limit
  // of the answer, without which the catalog is not read.
  std::optional<LoginFailure> log_in(const HttpRequest& like);
  // The next request logs in anew.
  void log_out();
  // Of the last login.
  const std::vector<CatalogEndpoint>& catalog() const { return catalog_; }

  struct Answer {
    HttpAnswer http;                       // the token is removed from a refusal
    std::optional<LoginFailure> no_login;  // the request was not sent, or was answered with 401
  };
  // Logs in first where needed, and once more if the token has expired.
  Answer send(const HttpRequest& request);

 private:
  KeystoneAccount account_;
  std::string token_;  // empty: none yet
  std::vector<CatalogEndpoint> catalog_;
};

}  // namespace wardom::report
