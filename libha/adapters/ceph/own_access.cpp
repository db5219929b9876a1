#include "libha/adapters/ceph/own_access.hpp"

#include <algorithm>
#include <set>

#include "libha/adapters/ceph/helper.hpp"
#include "libha/adapters/ceph/mapped_image.hpp"

namespace wardom::ceph {
namespace {

std::string obstacle_of(const AccessQuestion& question, const Reply& reply,
                        const std::optional<MappedImage>& mapped) {
  const auto& ceph = question.ceph;
  if (question.rights && (!reply.may_blocklist || !reply.may_unblock))
    return "client." + ceph.user + " may not " + (reply.may_blocklist ? "remove" : "add") +
           " blocklist entries; give it the monitor caps 'profile rbd, allow command \"osd "
           "blocklist\"'";
  if (ceph.fence && !std::ranges::contains(reply.sources, reply.address))
    return "Ceph sees it as " + reply.address +
           ", which is not its own address; connect it to Ceph without NAT";
  const bool is_used =
      mapped ? mapped->name == ceph.volume && mapped->fsid == reply.fsid
             : std::ranges::find_first_of(reply.watchers, reply.sources) != reply.watchers.end();
  if (!is_used)
    return question.volume_path + " is not the image " + ceph.volume +
           "; correct ceph.volume in wardom.toml";
  return why_unsafe({ceph.volume, "", "", reply.features, mapped && mapped->reads_replicas})
      .message;
}

}  // namespace

OwnAccess examine_access(const AccessQuestion& question, std::chrono::milliseconds timeout) {
  const auto login = login_of(question.ceph);
  if (!login) return {{{}, login.error().message}, Fault::other};
  const auto reply = ask({.action = Action::examine,
                          .login = login.value(),
                          .pool = pool_of(question.ceph.volume),
                          .images = {question.ceph.volume},
                          .rights = question.rights,
                          .volume = to_uuid(question.volume_uuid)},
                         timeout);
  if (reply.fault != Fault::none) return {{{}, reply.error}, reply.fault};
  // A guest may name the monitors by addresses on another network.
  std::set<std::string> keys(reply.sources.begin(), reply.sources.end());
  keys.insert({reply.address, question.self.mgmt, question.self.storage});
  const auto mapped = mapped_image(question.volume_path);
  if (mapped && !mapped->address.empty()) keys.insert(mapped->address);
  auto obstacle = obstacle_of(question, reply, mapped);
  const auto fault = obstacle.empty() ? Fault::none : Fault::other;
  return {{{{store_name(reply.fsid), {keys.begin(), keys.end()}, true}}, std::move(obstacle)},
          fault};
}

}  // namespace wardom::ceph
