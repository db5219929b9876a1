#include "libha/features/health/bmc/own_bmc.hpp"

#include <algorithm>
#include <fstream>
#include <system_error>
#include <utility>

#include "libha/adapters/power/bmc_name.hpp"
#include "libha/base/input/text.hpp"
#include "libha/base/proc/replace_file.hpp"
#include "libha/core/base/machine_guid.hpp"
#include "libha/features/health/bmc/parts.hpp"

namespace wardom::health_bmc {
namespace {

constexpr std::chrono::minutes kHoldRefused{30};
constexpr std::chrono::seconds kHoldBusy{15};
constexpr std::chrono::seconds kHoldSilent{1};
constexpr std::chrono::minutes kHoldLongest{4};
constexpr unsigned kMaxDoublings = 8;
constexpr std::size_t kMaxStateBytes = std::size_t{256} * 1024;

}  // namespace

std::string read_state(const std::filesystem::path& file) {
  std::ifstream stream(file, std::ios::binary);
  auto bytes = input::read_bytes(stream, kMaxStateBytes);
  return bytes ? std::move(bytes).value() : std::string();
}

void write_state(const std::filesystem::path& file, const std::string& content) {
  if (!file.has_parent_path()) return;  // there is no state directory
  std::error_code ignored;
  std::filesystem::create_directories(file.parent_path(), ignored);
  [[maybe_unused]] const auto written = proc::replace_file(file, content);
}

OwnBmc::OwnBmc(BmcConfig config, const SourceOptions& options)
    : config_(std::move(config)),
      refusal_file_(options.state_dir / "bmc-login-refused"),
      uuid_file_(options.root / "sys/class/dmi/id/product_uuid") {
  std::error_code error;
  const auto written = std::filesystem::last_write_time(refusal_file_, error);
  if (error) return;
  const auto age = std::filesystem::file_time_type::clock::now() - written;
  const auto text = read_state(refusal_file_);
  const auto line_end = text.find('\n');
  if (line_end == std::string::npos) return;
  held_until_ = Clock::now() + std::min<Clock::duration>(kHoldRefused - age, kHoldRefused);
  held_version_ = text.substr(0, line_end);
  held_because_ = clean_text(text.substr(line_end + 1), core::kMaxFindingTextBytes);
}

std::string OwnBmc::named(const std::string& why) const { return bmc_name(config_) + ": " + why; }

// Nothing of the password itself, since it is stored.
std::string OwnBmc::credentials_version() const {
  std::error_code ignored;
  const auto changed = std::filesystem::last_write_time(config_.password_file, ignored);
  auto settings = named(config_.user) + config_.password_file.string() +
                  std::to_string(changed.time_since_epoch().count()) + ' ' +
                  std::to_string(config_.cipher_suite.value_or(0)) + ' ' +
                  std::to_string(static_cast<int>(config_.privilege));
  for (const auto& workaround : config_.workarounds) settings += workaround;
  return digest(settings);
}

Result<void> OwnBmc::may_log_in() const {
  if (Clock::now() >= held_until_) return success();
  if (!held_version_.empty() && held_version_ != credentials_version()) return success();
  return failure(held_because_);
}

std::string OwnBmc::login_failed(Trouble trouble, const std::string& why) {
  held_because_ = named(why);
  if (trouble == Trouble::credentials) {
    held_because_ += " (the next try is after 30 minutes, or when the password's file changes)";
    held_version_ = credentials_version();
    held_until_ = Clock::now() + kHoldRefused;
    write_state(refusal_file_, held_version_ + '\n' + held_because_);
    return held_because_;
  }
  const auto first = trouble == Trouble::busy ? kHoldBusy : kHoldSilent;
  const auto factor = 1 << std::min(failures_++, kMaxDoublings);
  held_version_.clear();
  held_until_ = Clock::now() + std::min<Clock::duration>(first * factor, kHoldLongest);
  return held_because_;
}

Result<void> OwnBmc::check_guid(const Bits128& reported) const {
  const auto expected =
      config_.guid ? config_.guid : parse_bits(clean_text(read_state(uuid_file_)));
  if (!expected || core::is_placeholder_guid(*expected) || core::is_placeholder_guid(reported) ||
      core::canonical_guid(*expected) == core::canonical_guid(reported))
    return success();
  return failure(
      named("it reports another machine's GUID, so it is not read; correct `address` or `guid` of "
            "this host's bmc table in wardom.toml"));
}

}  // namespace wardom::health_bmc
