// The way to the host's own BMC over the network: when a login may be tried, and whether the BMC
// that answers is the right one.
#pragma once

#include <chrono>
#include <cstdint>
#include <filesystem>
#include <string>

#include "libha/config/config.hpp"
#include "libha/core/base/ids.hpp"
#include "libha/core/base/result.hpp"
#include "libha/features/health/bmc/sources.hpp"

namespace wardom::health_bmc {

using Clock = std::chrono::steady_clock;

class OwnBmc {
 public:
  enum class Trouble : std::uint8_t { silent, busy, credentials };

  OwnBmc(BmcConfig config, const SourceOptions& options);

  const BmcConfig& config() const { return config_; }
  // `why` behind the BMC's name.
  std::string named(const std::string& why) const;

  // Error: no login now, and why the last one failed. The hosts that fence this one use the same
  // account, so refused credentials are rarely tried again, also by a restarted process.
  Result<void> may_log_in() const;
  void logged_in() { failures_ = 0; }
  // Returns the message for the sample.
  std::string login_failed(Trouble trouble, const std::string& why);

  // Error: it is another machine's. One that cannot be compared passes.
  Result<void> check_guid(const Bits128& reported) const;

 private:
  std::string credentials_version() const;

  const BmcConfig config_;
  const std::filesystem::path refusal_file_;
  const std::filesystem::path uuid_file_;
  unsigned failures_{0};  // in a row
  Clock::time_point held_until_;
  std::string held_version_;  // empty: the hold is not about credentials
  std::string held_because_;
};

// A small file of the state directory; empty if it cannot be read.
std::string read_state(const std::filesystem::path& file);
// A failure costs only what the next process would have known.
void write_state(const std::filesystem::path& file, const std::string& content);

}  // namespace wardom::health_bmc
