// The handlers of requests, from this host's sockets or from other hosts. They need the loop.
#pragma once

#include <memory>

#include "agents/wardomd/context.hpp"
#include "agents/wardomd/guests_feature.hpp"
#include "libha/features/audit/audit_desk.hpp"
#include "libha/features/balance/balance_applier.hpp"
#include "libha/features/balance/balance_desk.hpp"
#include "libha/features/commands.hpp"
#include "libha/features/domains/owner_search.hpp"
#include "libha/features/guests/definition_exchange.hpp"
#include "libha/features/guests/guest_router.hpp"
#include "libha/features/guests/second_copy_watch.hpp"
#include "libha/features/health/history_client.hpp"
#include "libha/features/hosts/volume_client.hpp"
#include "libha/features/loop_link.hpp"
#include "libha/features/requests.hpp"
#include "libha/features/status/live_views.hpp"
#include "libha/features/status/what_if.hpp"

namespace wardom::daemon {

struct Handlers {
  Handlers(const Context& context, GuestsFeature& guests,
           const std::function<control::Handler(Socket)>& serve);
  Handlers(const Handlers&) = delete;  // the parts refer to each other

  LoopLink link;
  Relay relay;
  GuestRouter router;
  SecondCopyWatch second_copies;
  Requests requests;
  DefinitionExchange definitions;
  OwnerSearch owners;
  HistoryClient history;
  VolumeClient volume_service;
  BalanceApplier applier;
  LiveViews live;
  WhatIfDesk what_if;
  AuditDesk audit;
  std::unique_ptr<BalanceDesk> balance;  // once there are migrations
};

}  // namespace wardom::daemon
