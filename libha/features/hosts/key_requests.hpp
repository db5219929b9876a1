// An operator's requests about the cluster's key.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <utility>

#include "libha/api/commands.hpp"
#include "libha/control/control_server.hpp"
#include "libha/features/request_parts.hpp"

namespace wardom::daemon {

// See runtime::KeyChange.
struct KeyWishes {
  std::function<Result<void>(const std::optional<wire::Secret>& drawn, const std::string& by)>
      change;
  std::function<Result<void>(const std::string& by)> give_up;
};

class KeyRequests {
 public:
  KeyRequests(SightSource sight, KeyWishes key) : sight_(std::move(sight)), key_(std::move(key)) {}

  void change_key(const Call<api::RotateKey>& call);
  void give_up_key(const Call<api::GiveUpKey>& call);

 private:
  SightSource sight_;
  KeyWishes key_;
};

api::KeyStatus key_status(const Sight& sight);

}  // namespace wardom::daemon
