#include "libha/admin/setup/bmc_remedies.hpp"

#include <string>
#include <utility>
#include <vector>

namespace wardom::setup {

std::string with_setups_remedy(std::string error, const std::string& host) {
  const std::string again = "run setup again with --set ";
  const auto of_host = again + "host." + host + ".bmc.";
  const std::vector<std::pair<std::string, std::string>> remedies{
      {"`user` in wardom.toml and restart wardomd", "the user"},
      {"the file named by `password_file` and restart wardomd", "the password"},
      {"`user` or the password file and restart wardomd", "the user or the password"},
      {"`address` in wardom.toml", "the address"},
      {"correct `privilege` in wardom.toml",
       again + R"(bmc.privilege=admin, or with --set 'bmc.workarounds=["opensesspriv"]')"},
      {"`workarounds` in wardom.toml(5)",
       again + R"('bmc.workarounds=["NAME"]' for one of those in wardom.toml(5))"},
      {"set bmc.cipher_suite to one", again + "bmc.cipher_suite=N for one"},
      {"set `system` in this host's bmc table to one", of_host + "system=NAME for one"},
      {"set `fingerprint`", of_host + "fingerprint=SHA256"},
      {"`ca_file`", "--bmc-ca-file"}};
  for (const auto& [of_the_file, of_setup] : remedies)
    if (const auto at = error.find(of_the_file); at != std::string::npos)
      error.replace(at, of_the_file.size(), of_setup);
  return error;
}

}  // namespace wardom::setup
