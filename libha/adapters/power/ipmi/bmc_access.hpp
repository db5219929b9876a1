// How a host's BMC is reached: what stands in wardom.toml about it. Plain data.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "libha/core/base/bmc.hpp"
#include "libha/core/base/ids.hpp"
#include "libha/core/base/result.hpp"

namespace wardom {

// The parts of remedies that depend on where the settings come from.
struct IpmiWording {
  std::string user{"`user` in wardom.toml and restart wardomd"};
  std::string password{"the file named by `password_file` and restart wardomd"};
  std::string address{"`address` in wardom.toml"};
  std::string set_privilege{"correct `privilege` in wardom.toml"};
  std::string workarounds{"`workarounds` in wardom.toml(5)"};
  std::string set_cipher_suite{"set bmc.cipher_suite to"};
};

struct BmcAccess {
  HostId host;
  // "address" or "address:port"; an IPv6 address with a port as "[address]:port". A name works as
  // well, but it is looked up for each new session, so that fencing then waits for the resolver.
  std::string address;
  std::string user;
  std::string password;
  // RMCP+ cipher suites, in order of preference (CipherChoice in bmc_session.hpp). Older BMCs lack
  // 17 (SHA-256), and OpenBMC lacks 3 (SHA-1).
  std::vector<std::uint8_t> cipher_suites{17, 3};
  BmcPrivilege privilege{BmcPrivilege::operator_level};
  // Names as in FreeIPMI's ipmipower(8): authcap intel20 supermicro20 sun20 opensesspriv
  // integritycheckvalue nochecksumcheck.
  std::vector<std::string> workarounds;
  IpmiWording wording{};
};

// FreeIPMI's flag bits for the names. Error: the first unknown name, and the known ones.
Result<unsigned> workaround_flags(const std::vector<std::string>& names);

// Everything that can be found wrong without asking the BMC, named by host.
Result<void> check(const BmcAccess& access);

}  // namespace wardom
