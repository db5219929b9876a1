// The few calls of Nova's compute API that empty a host. One thread at a time; each call blocks.
// No call here rebuilds an instance (Nova's `evacuate`), names a target or forces anything.
#pragma once

#include <atomic>
#include <boost/json/value.hpp>
#include <optional>
#include <string>
#include <vector>

#include "libha/config/config.hpp"
#include "libha/core/base/result.hpp"
#include "libha/features/reports/delivery/keystone.hpp"

namespace wardom::health {

struct NovaService {
  std::string id;
  bool disabled{false};
  std::string reason{};  // why it is disabled
};

struct NovaInstance {
  std::string id;
  std::string name{};    // printable, and short
  std::string status{};  // "ACTIVE", "SHUTOFF"
  std::string task{};    // "migrating"; empty: none
  std::string host{};
};

class NovaApi {
 public:
  // `cancel` breaks a request off, and must outlive this object.
  NovaApi(Config::Nova settings, const std::atomic<bool>& cancel);

  // The nova-compute of that host.
  Result<NovaService> service_of(const std::string& host);
  Result<void> disable(const NovaService& service, const std::string& reason);
  Result<void> enable(const NovaService& service);

  // Of all projects.
  Result<std::vector<NovaInstance>> instances_on(const std::string& host);
  // nullopt: it was deleted.
  Result<std::optional<NovaInstance>> instance(const std::string& id);

  struct Asked {
    enum class Is {
      accepted,
      refused,
      unanswered,  // it may have begun
      not_sent,
    } is{Is::accepted};
    std::string why{};
  };
  // To a host of the scheduler's choice.
  Asked live_migrate(const std::string& id);
  // Of its last live migration; empty: Nova does not tell.
  std::string why_migration_failed(const std::string& id);

 private:
  struct Call {
    std::string path;
    boost::json::value body{};  // null: GET
    bool put{false};
    const char* microversion{"2.53"};  // Pike: the first that knows a service by its UUID
  };
  struct Reply {
    bool sent{false};
    long status{0};  // 0: none
    boost::json::value body{};
    std::string error{};  // empty: a status of 2xx
  };
  Reply call(const Call& call);
  Result<std::string> endpoint(const report::HttpRequest& like);
  Result<void> update(const NovaService& service, boost::json::value change);

  Config::Nova settings_;
  const std::atomic<bool>& cancel_;
  report::KeystoneSession keystone_;
};

}  // namespace wardom::health
