#include "agents/ceph/requests.hpp"

#include <algorithm>
#include <cerrno>
#include <cstdlib>

#include "agents/ceph/blocklist.hpp"
#include "agents/ceph/image.hpp"
#include "libha/base/text/join.hpp"
#include "libha/wire/block.hpp"
#include "libha/wire/layout.hpp"
#include "libha/wire/superblock.hpp"

namespace wardom::ceph {
namespace {

// Of the state volume that the image must be. A zero UUID stands for any.
Geometry geometry_of(const Image& image, const Request& request) {
  const auto wanted = parse_bits(request.volume).value_or(Bits128{});
  for (std::uint8_t copy = 0; copy < wire::kSuperblockCopies; ++copy) {
    const auto block = image.read(wire::kSuperblockOffsets[copy], wire::kBlockBytes);
    const auto extent =
        wire::decode_extent(block, {std::nullopt, wire::superblock_cell(), wire::Twin{copy}});
    const auto said = wire::decode_superblock(extent.payload);
    if (extent.state != wire::ExtentState::valid || !said) continue;
    const auto& [geometry, state] = said.value();
    const bool used = state.use == VolumeUse::in_use ||
                      (state.use == VolumeUse::held && request.action == Action::examine);
    if (used && (wanted.is_zero() || wanted == geometry.volume_uuid)) return geometry;
    break;
  }
  throw Failure(Fault::other, "the image " + request.images.front() +
                                  " is not the state volume in use; correct ceph.volume");
}

// An OSD that has answered a client with the newest map refuses the blocklisted ones from then on.
// A fencer that is blocklisted itself fails here.
void pass_barrier(const Cluster& cluster, const Request& request) {
  cluster.wait_for_latest_map();
  for (const auto& name : request.images) {
    const Image image(cluster, name, Image::Mode::read);
    const auto size = wire::Layout(geometry_of(image, request)).size();
    const auto step = image.object_bytes();
    for (std::uint64_t offset = 0; offset < size; offset += step) (void)image.read(offset, 1);
  }
}

void probe(const Cluster& cluster, const Request& request, Reply& reply) {
  const int found =
      rados_stat(cluster.open_pool(request.pool).get(), "rbd_directory", nullptr, nullptr);
  if (found != -ENOENT) checked(found, "read pool " + request.pool);
  if (request.rights) {
    reply.may_blocklist = may_change_blocklist(cluster, Change::add);
    reply.may_unblock = !request.volume.empty() && may_change_blocklist(cluster, Change::remove);
  }
  if (request.action != Action::examine) return;
  for (const auto& name : request.images) {
    const Image image(cluster, name, Image::Mode::read);
    reply.features |= image.features();
    if (request.volume.empty()) continue;
    geometry_of(image, request);
    reply.watchers = image.watchers();
    reply.sources = cluster.source_addresses();
  }
}

// One client serves all images that a kernel has mapped, the state volume perhaps among them.
bool is_kernel(const Locker& locker) {
  constexpr std::uint64_t kFirstKernelCookie = 0xffff000000000000;
  const auto number = locker.cookie.substr(locker.cookie.find(' ') + 1);
  return std::strtoull(number.c_str(), nullptr, 10) >= kFirstKernelCookie;
}

// The client is blocklisted even if its whole address is, so that it stays out, for Ceph's usual
// hour, if somebody removes that entry. A kernel's is spared unless its host has to reboot anyway.
void break_lock(const Cluster& cluster, const std::string& name, const Locker& locker,
                bool barred) {
  const auto attempt = [&](bool blocklists) {
    cluster.set("rbd_blocklist_on_break_lock", blocklists ? "true" : "false");
    Image(cluster, name, Image::Mode::write).break_lock(locker);
  };
  try {
    attempt(barred || !is_kernel(locker));
  } catch (const Failure& failure) {
    if (failure.fault != Fault::denied) throw;
    attempt(false);
  }
}

void break_locks(const Cluster& cluster, const Request& request, Reply& reply) {
  if (!request.fenced.empty())
    if (const auto open = unchanged(cluster, Change::add, request.fenced); !open.empty())
      throw Failure(Fault::other, "Ceph's blocklist lacks " + joined(open));
  for (const auto& name : request.images)
    for (const auto& locker : Image(cluster, name, Image::Mode::read).lockers()) {
      const bool barred = std::ranges::contains(request.fenced, locker.address);
      const auto who = locker.client + " at " + locker.address;
      if (barred || std::ranges::contains(request.addresses, locker.address)) {
        break_lock(cluster, name, locker, barred);
        reply.broken.push_back((name + ": ").append(who));
      } else if (!request.fenced.empty()) {
        throw Failure(Fault::other,
                      (name + " is locked by ").append(who) + ", which is not fenced");
      }
    }
}

void carry_out(const Request& request, Reply& reply) {
  const Cluster cluster(request.login, request.timeout_ms);
  reply.fsid = cluster.fsid();
  reply.address = cluster.address();
  if (!request.fsid.empty() && request.fsid != reply.fsid)
    throw Failure(Fault::other,
                  "the monitors are of cluster " + reply.fsid + ", not " + request.fsid);
  switch (request.action) {
    case Action::probe:
    case Action::examine:
      return probe(cluster, request, reply);
    case Action::break_locks:
      return break_locks(cluster, request, reply);
    case Action::fence:
      change_blocklist(cluster, Change::add, request.addresses, request.not_after_ns);
      [[fallthrough]];
    case Action::verify:
      reply.barred = unchanged(cluster, Change::add, request.addresses).empty();
      if (reply.barred) pass_barrier(cluster, request);
      return;
    case Action::lift:
      change_blocklist(cluster, Change::remove, request.addresses, request.not_after_ns);
      reply.barred = !unchanged(cluster, Change::remove, request.addresses).empty();
  }
}

}  // namespace

Reply serve(const Request& request) {
  Reply reply;
  try {
    carry_out(request, reply);
  } catch (const Failure& failure) {
    reply.fault = failure.fault;
    reply.error = failure.what();
  } catch (const std::exception& failure) {
    reply.fault = Fault::other;
    reply.error = std::string("an answer of Ceph cannot be read: ") + failure.what();
  }
  return reply;
}

}  // namespace wardom::ceph
