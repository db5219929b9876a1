// The commands behind `wardomctl migration tls-setup` (decision 0050).
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

#include "libha/api/command.hpp"

namespace wardom::api {

struct TlsHost {
  std::string name{};
  std::string mgmt{};
  std::string storage{};
  std::string unreachable{};  // why; empty: it can be asked
};
BOOST_DESCRIBE_STRUCT(TlsHost, (), (name, mgmt, storage, unreachable))
struct TlsHosts {
  std::vector<TlsHost> hosts{};
};
BOOST_DESCRIBE_STRUCT(TlsHosts, (), (hosts))
struct ListTlsHosts : Command<NoArguments, TlsHosts> {
  static constexpr std::string_view kName = "migration-tls-hosts";
};

BOOST_DEFINE_ENUM_CLASS(TlsStep, look, begin, trust, install, finish, switch_)

// Here and in the reply, a comment begins with the steps that have that key.
struct TlsStepRequest {
  TlsStep step{TlsStep::look};
  std::string run{};                  // begin to finish: the same in all
  bool replace{false};                // look, begin: certificates that Wardom has not made
  std::string authority{};            // trust: the new CA
  std::vector<std::uint64_t> keep{};  // trust: the CAs that some host's certificate needs
  std::string certificate{};          // install
  std::uint32_t epoch{0};             // switch
  std::string host{};
  bool audited{false};  // all: the client records the whole setup as one entry
};
BOOST_DESCRIBE_STRUCT(TlsStepRequest, (),
                      (step, run, replace, authority, keep, certificate, epoch, host, audited))
inline void json_keys(mapping::Keys<TlsStepRequest>& keys) {
  keys.omit_default().require(&TlsStepRequest::step);
}

struct TlsStepReply {
  std::uint32_t epoch{0};                // look, begin, switch
  std::string directory{};               // look, begin
  std::string request{};                 // begin: for a certificate
  std::vector<std::uint64_t> issuers{};  // begin: of the present certificates
  std::string backup{};                  // trust: where the replaced files are
  std::int64_t not_after{0};             // finish: seconds since 1970
  bool configured{false};                // switch: wardom.toml requires encryption
};
BOOST_DESCRIBE_STRUCT(TlsStepReply, (),
                      (epoch, directory, request, issuers, backup, not_after, configured))
inline void json_keys(mapping::Keys<TlsStepReply>& keys) { keys.omit_default(); }

// Passes the step on to `host`.
struct ForwardTlsStep : Command<TlsStepRequest, TlsStepReply> {
  static constexpr std::string_view kName = "migration-tls-forward";
};
struct RunTlsStep : Command<TlsStepRequest, TlsStepReply> {
  static constexpr std::string_view kName = "migration-tls-step";
};

using MigrationTlsCommands = std::tuple<ListTlsHosts, ForwardTlsStep, RunTlsStep>;

}  // namespace wardom::api
