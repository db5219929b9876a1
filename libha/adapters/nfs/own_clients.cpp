#include "libha/adapters/nfs/own_clients.hpp"

#include <sys/utsname.h>

#include <algorithm>
#include <charconv>

#include "libha/base/proc/process.hpp"
#include "libha/core/model/records.hpp"

namespace wardom::nfs {
namespace {

constexpr std::uint16_t kNfsPort = 2049;

std::string first_line(const std::string& file) {
  const auto text = proc::read_file(file).value_or("");
  return text.substr(0, text.find('\n'));
}

// 0: it is none.
template <class Number>
Number number_in(const std::string& text) {
  Number number{0};
  std::from_chars(text.data(), text.data() + text.size(), number);
  return number;
}

// The port of a mount by RDMA is not one of TCP.
std::uint16_t tcp_port(const proc::Mount& mount) {
  const auto port = number_in<std::uint16_t>(mount.option("port"));
  return port == 0 || mount.option("proto").starts_with("rdma") ? kNfsPort : port;
}

}  // namespace

std::string own_client_name(const std::string& sysfs) {
  auto unique = first_line(sysfs + "/fs/nfs/net/nfs_client/identifier");
  if (unique.empty() || unique == "(null)")
    unique = first_line(sysfs + "/module/nfs/parameters/nfs4_unique_id");
  utsname machine{};
  ::uname(&machine);
  return (unique.empty() ? "" : unique + "/") + static_cast<const char*>(machine.nodename);
}

std::vector<NfsClient> clients_of(const proc::Mounts& mounts, const std::string& client_name,
                                  const std::string& own_address) {
  std::vector<NfsClient> clients;
  for (const auto& mount : mounts.all()) {
    const auto version = mount.option("vers");
    if (mount.lock_keeper() != "nfs4" || !version.starts_with("4.")) continue;
    std::string owner = "Linux NFSv";
    owner.append(version).append(" ").append(client_name);
    auto address = mount.option("clientaddr");
    if (address.empty() || address == "0.0.0.0" || address == "::") address = own_address;
    const NfsClient client{mount.option("addr"), tcp_port(mount),
                           number_in<std::uint8_t>(version.substr(2)), owner, address};
    const bool fits = client.server.size() <= kMaxAddressBytes &&
                      client.address.size() <= kMaxAddressBytes &&
                      client.owner.size() <= kMaxNfsOwnerBytes && clients.size() < kMaxNfsClients;
    if (client.minor_version > 0 && fits && !std::ranges::contains(clients, client))
      clients.push_back(client);
  }
  return clients;
}

}  // namespace wardom::nfs
