// One run of `wardomctl migration tls-setup` (decision 0050): the CA, and the order of the steps.
// A step ends on all hosts before the next begins on any. So hosts that could migrate to each other
// still can, wherever a run stops.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "libha/api/migration_tls.hpp"
#include "libha/core/base/result.hpp"
#include "libha/features/migration/tls/certificates.hpp"

namespace wardom::tls {

struct SetupLink {
  // Has SetupHost::step of that host carry the request out.
  std::function<Result<api::TlsStepReply>(const std::string& host, const api::TlsStepRequest&)> ask;
  std::function<void(const std::string& line)> progress;
};

struct SetupWishes {
  std::vector<HostNames> hosts;
  std::int64_t now{0};  // seconds since 1970
  std::chrono::seconds lifetime{};
  bool replace{false};  // certificates that Wardom has not made
  bool partial{false};  // `hosts` are not all of the domain's
};

struct HostSetUp {
  std::string name;
  std::string directory{};
  std::string backup{};  // of what was replaced; empty: nothing was
  std::int64_t not_after{0};
};

// Makes or renews the certificates, and then requires encryption. An error says what holds now.
Result<std::vector<HostSetUp>> set_up(const SetupLink& link, const SetupWishes& wishes);
// Ends the requirement, and leaves the certificates. Other hosts learn it from these.
Result<void> disable(const SetupLink& link, const std::vector<HostNames>& hosts);

}  // namespace wardom::tls
