#include "libha/admin/setup/host/bmc.hpp"

#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>
#include <future>

#include "libha/adapters/power/host_power.hpp"
#include "libha/base/proc/descriptor.hpp"
#include "libha/config/config.hpp"

namespace wardom::setup {
namespace {

constexpr int kBmcAttempts = 3;

// The adapters read files, and nothing may be written to a disk yet.
Result<proc::Descriptor> file_in_memory(const std::string& content) {
  proc::Descriptor file(::memfd_create("wardom-setup", MFD_CLOEXEC));
  if (file.get() < 0 || ::fchmod(file.get(), S_IRUSR) != 0 ||
      ::write(file.get(), content.data(), content.size()) != static_cast<ssize_t>(content.size()))
    return failure(std::string("no file can be made in memory: ") + std::strerror(errno));
  return file;
}

std::string path_of(const proc::Descriptor& file) {
  return "/proc/self/fd/" + std::to_string(file.get());
}

BmcWording wording_for(const BmcQuery& query) {
  constexpr const char* kCaFile = "the CA file";  // its path is that of a copy in memory
  if (!query.from_answers) return {.redfish = {.ca_file = kCaFile}};
  const std::string again = "try --set ";
  const auto of_host = again + "host." + query.host + ".bmc.";
  return {
      {.user = "the user",
       .password = "the password",
       .address = "the address",
       .set_privilege =
           again + R"(bmc.privilege=admin, or with --set 'bmc.workarounds=["opensesspriv"]')",
       .workarounds = again + R"('bmc.workarounds=["NAME"]' for one of those in wardom.toml(5))",
       .set_cipher_suite = again + "bmc.cipher_suite=N for"},
      {.account = "the user or the password",
       .set_system = of_host + "system=NAME for",
       .set_fingerprint = of_host + "fingerprint=SHA256",
       .ca_setting = "--bmc-ca-file",
       .ca_file = kCaFile}};
}

// An adapter answers each request once, within its timeout, and tells the GUID before that.
Result<port::PowerReading> read_once(const Timing& timing, const HostConfig& host,
                                     const BmcWording& wording, Bits128& guid) {
  std::promise<port::PowerReading> answer;
  const auto power = HostPower::create(
      timing, {&host}, kNoHost,
      {[&](port::PowerReading reading) { answer.set_value(std::move(reading)); },
       [](const port::PowerOffSent&) {}, [&](const port::BmcIdentified& bmc) { guid = bmc.guid; }},
      wording);
  if (!power) return power.error();
  auto answered = answer.get_future();
  power.value()->ask(Ticket{}.next(), host.id);
  return answered.get();
}

// A refused login is not repeated: it may lock the account.
Result<BmcReading> read_repeatedly(const BmcQuery& query, bool repeats_silence) {
  const auto config = check_config(query.config).config;
  const auto* configured = config.find_host(query.host);
  if (configured == nullptr || !configured->bmc) return failure("the request names no BMC");
  const auto password = file_in_memory(query.password + "\n");
  const auto ca = file_in_memory(query.ca);
  if (!password) return password.error();
  if (!ca) return ca.error();
  auto host = *configured;
  host.bmc->password_file = path_of(password.value());
  if (!host.bmc->ca_file.empty()) host.bmc->ca_file = path_of(ca.value());
  for (int attempt = 1;; ++attempt) {
    Bits128 guid;
    const auto reading = read_once(config.timing, host, wording_for(query), guid);
    if (!reading) return BmcReading{.error = reading.error().message};
    const auto fault = reading.value().fault;
    if (attempt < kBmcAttempts &&
        (fault == PowerFault::slow_session || (repeats_silence && fault == PowerFault::silence)))
      continue;
    return BmcReading{reading.value().error, reading.value().state != port::PowerState::off,
                      to_hex(guid)};
  }
}

}  // namespace

Result<BmcReading> read_bmc(const BmcQuery& query) { return read_repeatedly(query, false); }

BmcReading read_busy_bmc(const BmcQuery& query) {
  const auto reading = read_repeatedly(query, true);
  return reading ? reading.value() : BmcReading{.error = reading.error().message};
}

}  // namespace wardom::setup
