#include "libha/admin/setup/host/agent.hpp"

#include <sys/stat.h>
#include <unistd.h>

#include <boost/json/serialize.hpp>
#include <boost/json/value_from.hpp>
#include <boost/json/value_to.hpp>
#include <functional>
#include <map>
#include <ostream>
#include <type_traits>

#include "libha/admin/setup/host/bmc.hpp"
#include "libha/admin/setup/host/facts.hpp"
#include "libha/admin/setup/host/files.hpp"
#include "libha/admin/setup/host/joining_guests.hpp"
#include "libha/admin/setup/host/services.hpp"
#include "libha/admin/setup/host/volume.hpp"
#include "libha/base/input/text.hpp"
#include "libha/config/rollout_lock.hpp"

namespace wardom::setup {
namespace {

using Handler = std::function<Result<boost::json::value>(const boost::json::value&)>;

constexpr std::size_t kMaxRequestBytes = 32 * 1024 * 1024;

template <class Reply>
Result<boost::json::value> as_json(const Result<Reply>& reply) {
  if (!reply) return failure(reply.error().message);
  if constexpr (std::is_void_v<Reply>)
    return boost::outcome_v2::success(boost::json::value(true));
  else
    return boost::outcome_v2::success(boost::json::value_from(reply.value()));
}

template <class Reply>
Handler handler_of(Result<Reply> (*work)()) {
  return [work](const boost::json::value&) { return as_json(work()); };
}

template <class Reply, class Request>
Handler handler_of(Result<Reply> (*work)(Request)) {
  return [work](const boost::json::value& request) -> Result<boost::json::value> {
    const auto typed = boost::json::try_value_to<std::remove_cvref_t<Request>>(request);
    if (!typed) return failure("the request is of another build; install one on all hosts");
    return as_json(work(*typed));
  };
}

// One setup at a time changes a host.
Handler in_turn(Handler handler) {
  return [handler = std::move(handler)](const auto& request) -> Result<boost::json::value> {
    const auto turn = take_turn();
    if (!turn) return failure(turn.error().message);
    return handler(request);
  };
}

Result<HostFacts> facts_unless_pushing(const FactsQuery& query) {
  if (const auto free = check_no_push(); !free) return free.error();
  return host_facts(query);
}

// Empty, or which other command that changes hosts was typed on this one.
Result<std::string> other_run() {
  const auto free = check_rollout_lock_free(RolloutLock::run);
  return free ? std::string() : free.error().message;
}

Result<boost::json::value> reply_to(const HostRequest& message) {
  const std::map<std::string, Handler> handlers{
      {"facts", handler_of(facts_unless_pushing)},
      {"other-run", handler_of(other_run)},
      {"disks", handler_of(empty_disks)},
      {"volume", handler_of(view_volume)},
      {"guests", handler_of(guests_in_the_way)},
      {"zeros", handler_of(check_room_is_zeros)},
      {"watchdog", handler_of(check_watchdog)},
      {"bmc", handler_of(read_bmc)},
      {"files", handler_of(read_files)},
      {"check-volume", handler_of(await_volume)},
      {"check-pacemaker", handler_of(check_pacemaker_is_stopped)},
      {"wait", handler_of(await_domain)},
      {"doctor", handler_of(run_doctor)},
      {"format", in_turn(handler_of(format_empty_volume))},
      {"pacemaker", in_turn(handler_of(disable_pacemaker))},
      {"write", in_turn(handler_of(write_files))},
      {"corosync", in_turn(handler_of(start_corosync))},
      {"sleep", in_turn(handler_of(mask_sleep))},
      {"start", in_turn(handler_of(start_wardom))},
      {"restart", in_turn(handler_of(restart_units))},
      {"quorum", in_turn(handler_of(set_up_quorum))},
      {"certificates", in_turn(handler_of(make_certificates))}};
  const auto found = handlers.find(message.action);
  if (found == handlers.end()) return failure("this command serves `wardomctl setup`; run that");
  if (::geteuid() != 0) return failure("setup needs root");
  return found->second(message.request);
}

}  // namespace

void serve_request(std::istream& in, std::ostream& out) {
  ::umask(S_IWGRP | S_IWOTH);
  const auto text = input::read_bytes(in, kMaxRequestBytes);
  const auto request = mapping::read<HostRequest>(parse_message(text ? text.value() : ""));
  const auto reply = reply_to(request ? request.value() : HostRequest{});
  HostReply message{WARDOM_VERSION};
  if (reply)
    message.reply = reply.value();
  else
    message.error = reply.error().message;
  out << boost::json::serialize(mapping::write(message)) << "\n";
}

}  // namespace wardom::setup
