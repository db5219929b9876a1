#include "libha/adapters/cluster/pacemaker/controller.hpp"

#include <crm/common/ipc_controld.h>
#include <crm/common/results.h>

#include "libha/base/proc/within.hpp"

namespace wardom::pacemaker {
namespace {

using NodeNames = std::map<std::uint32_t, std::string>;

// NOLINTNEXTLINE(bugprone-easily-swappable-parameters): libcrmcommon sets the signature
void on_event(pcmk_ipc_api_t* /*api*/, pcmk_ipc_event event, crm_exit_t status, void* data,
              void* names) {
  if (event != pcmk_ipc_event_reply || status != CRM_EX_OK) return;
  const auto* reply = static_cast<const pcmk_controld_api_reply_t*>(data);
  if (reply->reply_type != pcmk_controld_reply_nodes) return;
  // NOLINTNEXTLINE(cppcoreguidelines-pro-type-union-access): reply_type says which member
  for (const GList* item = reply->data.nodes; item != nullptr; item = item->next) {
    const auto* node = static_cast<const pcmk_controld_api_node_t*>(item->data);
    if (node->id != 0 && node->uname != nullptr && *node->uname != '\0')
      static_cast<NodeNames*>(names)->emplace(node->id, node->uname);
  }
}

// Connecting and sending block for as long as the controller does.
NodeNames ask_controller(std::chrono::milliseconds timeout) {
  const auto until = std::chrono::steady_clock::now() + timeout;
  NodeNames names;
  pcmk_ipc_api_t* api = nullptr;
  if (pcmk_new_ipc_api(&api, pcmk_ipc_controld) != pcmk_rc_ok) return names;
  pcmk_register_ipc_callback(api, on_event, &names);
  if (pcmk_connect_ipc(api, pcmk_ipc_dispatch_poll) == pcmk_rc_ok) {
    // The reply is an event that follows the acknowledgement; a synchronous call would miss it.
    const bool sent = pcmk_controld_api_list_nodes(api) == pcmk_rc_ok;
    while (sent && names.empty() && std::chrono::steady_clock::now() < until &&
           pcmk_poll_ipc(api, static_cast<int>(timeout.count())) == pcmk_rc_ok)
      pcmk_dispatch_ipc(api);
    pcmk_disconnect_ipc(api);
  }
  pcmk_free_ipc_api(api);
  return names;
}

}  // namespace

NodeNames node_names(
    std::chrono::milliseconds timeout) {  // The client blocks for as long as the daemon does.
  auto answer = proc::within(timeout, [timeout] { return ask_controller(timeout); });
  return answer.value_or(decltype(answer)::value_type{});
}

}  // namespace wardom::pacemaker
