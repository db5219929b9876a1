#include "libha/wire/storage_fence.hpp"

#include <algorithm>
#include <string_view>

#include "libha/wire/wishes.hpp"

namespace wardom::wire {
namespace {

void write_stores(Writer& out, const std::vector<StoreKeys>& stores) {
  out.u16(static_cast<std::uint16_t>(stores.size()));
  for (const auto& one : stores) {
    out.text8(one.store);
    write_words(out, one.keys);
    out.flag(one.holds_volume);
  }
}

std::vector<StoreKeys> read_stores(Reader& in) {
  std::vector<StoreKeys> stores(in.count16(kMaxStores, 1 + 2 + 1));
  for (auto& one : stores) {
    one.store = in.text8(kMaxStoreWordBytes);
    one.keys = read_words(in, kMaxStoreKeys, kMaxStoreWordBytes);
    one.holds_volume = in.flag();
  }
  return stores;
}

}  // namespace

bool fits(const std::vector<StoreKeys>& stores) {
  return stores.size() <= kMaxStores && std::ranges::all_of(stores, [](const StoreKeys& one) {
           return one.store.size() <= kMaxStoreWordBytes &&
                  within(one.keys, kMaxStoreKeys, kMaxStoreWordBytes);
         });
}

void write(Writer& out, const StoreAccess& access) {
  write_stores(out, access.stores);
  out.text8(std::string_view(access.obstacle).substr(0, kMaxObstacleBytes));
}

StoreAccess read_access(Reader& in) {
  StoreAccess access;
  access.stores = read_stores(in);
  access.obstacle = in.text8(kMaxObstacleBytes);
  return access;
}

void write(Writer& out, const StorageFence& fence) {
  out.u16(fence.host.value);
  out.u64(fence.number);
  out.u8(static_cast<std::uint8_t>(fence.stage));
  out.incarnation(fence.boot);
  out.u64(fence.version.value);
  out.bits(fence.recovery);
  write_stores(out, fence.stores);
}

StorageFence read_fence(Reader& in) {
  StorageFence fence;
  fence.host = HostId{in.u16()};
  fence.number = in.u64();
  fence.stage = in.enumeration(FenceStage::lifted);
  fence.boot = in.incarnation();
  fence.version = LockVersion{in.u64()};
  fence.recovery = RecoveryId{in.bits()};
  fence.stores = read_stores(in);
  if (fence.host == kNoHost || fence.boot.is_none()) in.fail();
  return fence;
}

}  // namespace wardom::wire
