#include "libha/base/proc/identity.hpp"

#include <fstream>
#include <optional>
#include <string>

namespace wardom::proc {
namespace {

std::optional<Bits128> bits_in(const std::string& path) {
  std::ifstream file(path);
  std::string word;
  if (!(file >> word)) return std::nullopt;
  return parse_bits(word);
}

}  // namespace

Result<Identity> read_identity() {
  Identity identity;
  const auto boot = bits_in("/proc/sys/kernel/random/boot_id");
  if (!boot) return failure("cannot read /proc/sys/kernel/random/boot_id; is /proc mounted?");
  identity.boot_id = *boot;
  identity.machine_id = bits_in("/etc/machine-id").value_or(Bits128{});
  identity.dmi_uuid = bits_in("/sys/class/dmi/id/product_uuid").value_or(Bits128{});
  return identity;
}

const std::string& this_boot() {
  static const auto id = [] {
    const auto identity = read_identity();
    return identity ? to_uuid(identity.value().boot_id) : "";
  }();
  return id;
}

}  // namespace wardom::proc
