// The vocabulary of GuestEntry::needs: "KIND:NAME" strings. Pure; any thread.
//
// Most kinds name something that a host must have; a host that lacks it lists it under
// HostTable::missing. The others record what the check of the definition found
// (docs/internals/decisions/0033). A release that does not know a kind takes it as met.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "libha/core/model/records.hpp"

namespace wardom::need {

// Read from the XML alone (guestxml::Summary::needs).
inline constexpr std::string_view kAccelerator = "accelerator:";
inline constexpr std::string_view kMachine = "machine:";
inline constexpr std::string_view kCpuModel = "cpu:";
inline constexpr std::string_view kNetwork = "network:";
inline constexpr std::string_view kInterface = "interface:";
inline constexpr std::string_view kPool = "pool:";
inline constexpr std::string_view kStore = "store:";
inline constexpr std::string_view kDisk = "disk:";
// UUID: the needs do not all fit the record, so each host derives them from the recorded XML.
inline constexpr std::string_view kRest = "rest:";

// Added by the check.
inline constexpr std::string_view kShared = "shared:";        // the path is on shared storage
inline constexpr std::string_view kMounted = "mounted:";      // TYPE:PATH, on that file system
inline constexpr std::string_view kState = "state:";          // TPM state or NVRAM that exists
inline constexpr std::string_view kNewState = "new-state:";   // the same before the first start
inline constexpr std::string_view kPath = "path:";            // firmware, kernel, emulator, folder
inline constexpr std::string_view kDevice = "device:";        // a block device
inline constexpr std::string_view kVolume = "volume:";        // POOL/VOLUME
inline constexpr std::string_view kSecret = "secret:";        // UUID or usage
inline constexpr std::string_view kFilter = "nwfilter:";      // name
inline constexpr std::string_view kAddress = "address:";      // an IP address to listen on
inline constexpr std::string_view kName = "name:";            // UUID: no other guest has its name
inline constexpr std::string_view kCpu = "cpu-definition:";   // MODEL/DIGEST of the whole <cpu>
inline constexpr std::string_view kHostCpu = "host-cpu:";     // a CPU list that must be online
inline constexpr std::string_view kNumaNode = "numa-node:";   // the same of NUMA nodes
inline constexpr std::string_view kSupport = "support:";      // efi|swtpm/TYPE/ARCH/MACHINE
inline constexpr std::string_view kCeph = "ceph:";            // FSID/POOL/USER: it can be opened
inline constexpr std::string_view kHugePages = "hugepages:";  // SIZE=MIB; SIZE: 2048KiB or default
// DEVICE=MODEL: a waived device, named as for --waive, and what the guest's host had there.
inline constexpr std::string_view kHostDevice = "host-device:";
// The MODEL while that host has had no device there. No host meets such a need.
inline constexpr std::string_view kUnseenModel = "unseen";
// ID=PATH: a waived block device that the guest writes. A host lacks it if it has another one
// there.
inline constexpr std::string_view kSameDevice = "same-device:";
// RESOURCE: Wardom promotes it (core/model/replicas.hpp). A host lacks it without a usable copy.
inline constexpr std::string_view kDrbd = "drbd:";
// Only under HostTable::missing. RESOURCE: it is up, and DRBD itself finds no usable data there.
inline constexpr std::string_view kDrbdData = "drbd-data:";

// POOL=COUNT: devices of a pool of wardom.toml (device_needs.hpp). From the XML, like the next.
inline constexpr std::string_view kDevices = "devices:";
// POOL/COUNT: each of them has so many PCI functions at least. Hosts offer the same.
inline constexpr std::string_view kFunctions = "functions:";
// NETWORK=COUNT: virtual functions of a libvirt network.
inline constexpr std::string_view kVirtualFunctions = "vfs:";
inline constexpr std::uint64_t kMaxGuestDevices = 64;  // of pools

// Facts, which no host lacks.
inline constexpr std::string_view kReplicaHost = "replica:";    // HOST ID: it has those resources
inline constexpr std::string_view kChecked = "checked:";        // hash of the checked definition
inline constexpr std::string_view kUnsafe = "unsafe:";          // id of a refusal
inline constexpr std::string_view kAccepted = "accepted:";      // the same, predating the check
inline constexpr std::string_view kFileSystem = "filesystem:";  // a disk is on this network one
inline constexpr std::string_view kImageLock = "image-lock:";   // nfs3 or nfs4
// Image ids with commas between them, for other domains (image_ids.hpp).
inline constexpr std::string_view kImages = "images:";
// A store as in StoreKeys. Everything that the guest writes is on the stores named so.
inline constexpr std::string_view kFenceable = "fenceable:";
inline constexpr std::string_view kUnfenceable = "unfenceable:";  // why, although it uses Ceph
inline constexpr std::string_view kCephLock = "ceph-lock:";       // USER, who cannot break it

// HOST ID: it writes to a file that only that host has (core/model/local_disks.hpp).
inline constexpr std::string_view kBound = "bound:";
// A reason for kBound. file:PATH or volume:POOL/NAME, cut to fit: a waived image of the host's own
// that has held the guest's data. It may be a backing file by now.
inline constexpr std::string_view kLocalImage = "local-image:";

// HOST ID: the definition is unsafe on every other host.
inline constexpr std::string_view kSuspended = "suspended:";
// The same for a decider that predates kSuspended: a kind that it knows, and no host offers.
inline constexpr std::string_view kSuspendedForOld = "machine:recovery-suspended";

// Offers: SIZE=MIB for each size that the host has, and the SIZE that "default" stands for.
inline constexpr std::string_view kFreeHugePages = "free-hugepages:";
inline constexpr std::string_view kDefaultHugePages = "default-hugepages:";
// Offers: KEY=COUNT, the devices of a pool that are free or in use by protected guests.
inline constexpr std::string_view kPoolSize = "pool-size:";
// Offers: an address by which a Ceph cluster has seen the host.
inline constexpr std::string_view kCephClient = "ceph-client:";
// Offers: UUID of a guest whose host misses its storage, and all of whose stores answer here.
inline constexpr std::string_view kReaches = "reaches:";
// Offers: UUID/DIGEST of a guest that is off and of a disk of it, which another guest had first.
inline constexpr std::string_view kJuniorDisk = "junior-disk:";

using Needs = std::vector<std::string>;

std::string make(std::string_view kind, std::string_view name);
// The NAMEs of that kind.
std::vector<std::string> names(const Needs& needs, std::string_view kind);
bool has_kind(const Needs& needs, std::string_view kind);

// Sorted, unique, within kMaxNeeds and kMaxOfferBytes. The first ones of `wanted` are kept; if any
// is left out, kRest stands for it. Of kFenceable, all are kept or none.
Needs fit(const Needs& wanted, GuestId guest);

// The needs of a changed definition until it is checked: those of its XML, and what the last check
// added, but for kFenceable.
Needs carry_over(const Needs& recorded, const Needs& of_xml, GuestId guest);

struct HostDevice {
  std::string name;
  std::string model;
};
// nullopt: the need is of another kind.
std::optional<HostDevice> host_device(const std::string& need);

// Whether recovery of the guest on that host is suspended.
bool suspended_on(const Needs& needs, HostId host);

// Everything that the guest writes is on the stores of this fence.
bool is_within(const Needs& needs, const StorageFence& fence);

// A store, a pool or a disk.
bool is_storage(const std::string& need);
// `missing`, which is a host's, has storage of these needs.
bool misses_storage(const Needs& needs, const std::vector<std::string>& missing);
bool reaches_stores(const std::vector<std::string>& offers, GuestId guest);

using Amounts = std::map<std::string, std::uint64_t>;
// Of the words KIND:NAME=NUMBER of that kind, by NAME.
Amounts amounts(const std::vector<std::string>& words, std::string_view kind);

// MiB by page size.
using HugePages = Amounts;
// Free on a host; nullopt: it does not say.
std::optional<HugePages> free_huge_pages(const std::vector<std::string>& offers);
// What a guest takes on a host with those offers.
HugePages huge_pages(const Needs& needs, const std::vector<std::string>& offers);

// Completes "host 3 ...", of a host that lacks it.
std::string lack_text(const std::string& need, const std::string& guest_name);

}  // namespace wardom::need
