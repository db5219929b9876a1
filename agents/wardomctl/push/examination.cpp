#include "agents/wardomctl/push/examination.hpp"

#include <netdb.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <optional>
#include <string>
#include <system_error>
#include <utility>

#include "agents/wardomctl/push/changes.hpp"
#include "agents/wardomctl/push/domain_state.hpp"
#include "agents/wardomctl/push/local_host.hpp"
#include "libha/config/changed_tables.hpp"
#include "libha/core/base/utf8.hpp"
#include "libha/corosync_conf/device_file.hpp"
#include "libha/disk/volume_file.hpp"
#include "libha/input/text.hpp"
#include "libha/json/lookup.hpp"
#include "libha/proc/child.hpp"
#include "libha/proc/descriptor.hpp"
#include "libha/wire/key.hpp"

namespace wardom::push {
namespace {

constexpr std::size_t kMaxDifferenceBytes = 32 * 1024;
constexpr std::chrono::seconds kDiffTimeout{20};
constexpr int kMaxVolumeMoves = 8;

bool path_exists(const std::filesystem::path& path) {
  std::error_code ignored;
  return std::filesystem::exists(path, ignored);
}

bool is_newer(const std::string& path, const std::string& than) {
  std::error_code ignored;
  return std::filesystem::last_write_time(path, ignored) >
         std::filesystem::last_write_time(than, ignored);
}

bool is_same_store(const std::string& one, const std::string& other) {
  struct stat a {};
  struct stat b {};
  if (::stat(one.c_str(), &a) != 0 || ::stat(other.c_str(), &b) != 0) return false;
  return S_ISBLK(a.st_mode) && S_ISBLK(b.st_mode) ? a.st_rdev == b.st_rdev
                                                  : a.st_dev == b.st_dev && a.st_ino == b.st_ino;
}

bool is_own_address(const std::string& address) {
  addrinfo hints{};
  hints.ai_flags = AI_NUMERICHOST;
  addrinfo* found = nullptr;
  if (::getaddrinfo(address.c_str(), nullptr, &hints, &found) != 0) return false;
  const proc::Descriptor probe(::socket(found->ai_family, SOCK_DGRAM | SOCK_CLOEXEC, 0));
  const bool own = ::bind(probe.get(), found->ai_addr, found->ai_addrlen) == 0;
  ::freeaddrinfo(found);
  return own;
}

std::string as_utf8_lines(const std::string& bytes) {
  const auto decoded = input::decode_lines(bytes);
  const auto& text = decoded ? decoded.value() : bytes;
  return input::is_utf8(text) ? text : input::latin1_to_utf8(text);
}

std::string difference_of(const std::string& before, const std::string& after) {
  if (before == after) return {};
  const auto old = as_utf8_lines(before);
  const proc::Descriptor file(::memfd_create("before", 0));  // diff inherits it
  if (::write(file.get(), old.data(), old.size()) != static_cast<ssize_t>(old.size()))
    return "(not compared)\n";
  const auto ran = proc::run_child(
      {"diff", "-a", "-u", "/proc/self/fd/" + std::to_string(file.get()), "-"}, kDiffTimeout,
      as_utf8_lines(after), {.max_output = 2 * kMaxDifferenceBytes, .separate_errors = true});
  if (ran.code == 0) return "(only the encoding or the line ends differ)\n";
  const auto first = ran.said.find("\n@@");
  if (first == std::string::npos) return "(not compared: diff has failed)\n";
  const auto hunks = std::string_view(ran.said).substr(first + 1);
  return std::string(first_bytes(hunks, kMaxDifferenceBytes)) +
         (hunks.size() > kMaxDifferenceBytes ? "\n(and more)\n" : "");
}

std::optional<Config> parsed(const std::optional<std::string>& text) {
  if (!text) return std::nullopt;
  auto config = parse_config(*text, "");
  if (!config) return std::nullopt;
  return std::move(config).value();
}

std::vector<std::uint32_t> corosync_node_ids() {
  const auto ids = corosync_conf::node_ids(content_of(corosync_conf::kCorosyncConf).value_or(""));
  return ids ? ids.value() : std::vector<std::uint32_t>{};
}

class Examination {
 public:
  Examination(const Request& request, const Config& config, const HostConfig& self)
      : request_(request), config_(config), self_(self) {}

  HostPlan run(FileCheck check_files) && {
    look_at_files(check_files);
    const auto units = active_units();
    plan_.running = daemon_listens();
    const auto on_disk = content_of(kDefaultConfigFile);
    if (on_disk != text()) plan_.writes.emplace_back(kDefaultConfigFile);
    if (!units) {
      plan_.refusals.push_back(units.error().message);
      return std::move(plan_);
    }
    const auto& active = units.value();
    const auto keepers =
        active.contains(kKeeperUnit) ? content_of(running_copy(kKeeperUnit)) : std::nullopt;
    const auto daemons = plan_.running ? content_of(running_copy(kDaemonUnit)) : std::nullopt;
    // A wardomd that has left no copy was most likely started with its keeper.
    const auto before = daemons ? daemons : plan_.running && keepers ? keepers : on_disk;
    plan_.difference = difference_of(before.value_or(""), text());
    if (active.contains(kKeeperUnit)) look_at_keeper(parsed(keepers));
    look_at_health(active.contains(kHealthUnit), before.value_or(""));
    if (!plan_.running) {
      look_at_stopped_host();
      return std::move(plan_);
    }
    if (daemons != text() || files_changed_ || !plan_.restarts.empty())
      plan_.restarts.emplace_back(kDaemonUnit);
    if (!active.contains(kDaemonUnit))
      plan_.refusals.emplace_back(
          "wardomd runs, but its unit is not active; wait for it, or start it with systemctl");
    look_at_daemon(parsed(before));
    return std::move(plan_);
  }

 private:
  const std::string& text() const { return request_.payload.text; }

  void look_at_files(FileCheck check_files) {
    for (const auto& file : request_.payload.files) {
      const bool is_key = file.path == config_.cluster.key_file;
      const bool differs = content_of(file.path) != file.content;
      if (!path_exists(file.path) || (differs && !is_key && request_.payload.replace_files))
        plan_.writes.push_back(file.path);
      else if (differs && !is_key)
        plan_.notes.push_back(
            file.path + " differs from the pushing host's, and stays; --replace-files replaces it");
      files_changed_ |= !is_key && changed_since_start(file.path);
    }
    files_changed_ |= !plan_.writes.empty();
    // What is brought along was checked where it comes from.
    for (const auto& problem : check_files(config_))
      if (std::ranges::none_of(plan_.writes, [&](const std::string& path) {
            return problem.what.find(path + ":") != std::string::npos;
          }))
        plan_.faults.push_back(to_text(problem, "wardom.toml"));
    for (const auto& address : {self_.mgmt, self_.storage})
      if (!is_own_address(address))
        plan_.faults.push_back("no interface has the address " + address +
                               "; add it first, or correct the host's entry");
  }

  static bool changed_since_start(const std::string& path) {
    const auto copy = running_copy(kDaemonUnit);
    return path_exists(copy) && is_newer(path, copy);
  }

  void look_at_keeper(const std::optional<Config>& before) {
    if (!before || keeper_is_affected(*before, config_, self_))
      plan_.restarts.emplace_back(kKeeperUnit);
    if (!before) return;
    const auto& device = before->watchdog.device;
    judge_keeper_change(*before, config_, device && path_exists(*device), plan_);
    keepers_config_ = before;
  }

  void look_at_health(bool active, const std::string& before) {
    if (active &&
        (files_changed_ || health_is_affected(changed_tables(before, text(), self_.id.value))))
      plan_.restarts.emplace_back(kHealthUnit);
    if (!active && config_.health.given && config_.health.mode != core::HealthMode::off)
      plan_.notes.emplace_back(
          "wardom-health does not run; start it with `systemctl enable --now wardom-health`");
  }

  void look_at_stopped_host() {
    if (std::ranges::find(plan_.restarts, kKeeperUnit) != plan_.restarts.end())
      plan_.refusals.emplace_back(
          "wardom-keeper would have to restart, and without wardomd nothing tells whether that is "
          "safe; start wardomd first");
    plan_.notes.emplace_back("wardomd does not run, and the push does not start it");
  }

  void look_at_daemon(const std::optional<Config>& before) {
    const auto status = ask_daemon("status");
    if (!status) return plan_.refusals.push_back(status.error().message);
    plan_.decider = decider_id(status.value());
    for (auto& refusal :
         membership_refusals(status.value(), config_, request_.exceptions, corosync_node_ids()))
      plan_.refusals.push_back(std::move(refusal));
    if (before) judge_member_change(*before, config_, self_, down_hosts(status.value()), plan_);
    if (plan_.restarts.empty()) return;
    look_at_key();
    if (keepers_config_) look_at_volume(*keepers_config_);
  }

  // A daemon that restarts with another key is isolated.
  void look_at_key() {
    const auto status = ask_daemon("key-status");
    if (!status) return plan_.refusals.push_back(status.error().message);
    const auto stage = json_lookup::text_at(status.value(), "/stage");
    if (stage != "none" && stage != "held") {
      plan_.refusals.emplace_back(
          "the cluster key is being changed; wait for that, see `wardomctl key status`");
      return;
    }
    auto path = config_.cluster.key_file;
    const proc::Descriptor brought(::memfd_create("key", MFD_CLOEXEC));
    for (const auto& file : request_.payload.files)
      if (file.path == path && !path_exists(path) && ::fchmod(brought.get(), 0600) == 0 &&
          ::write(brought.get(), file.content.data(), file.content.size()) > 0)
        path = "/proc/self/fd/" + std::to_string(brought.get());
    const auto key = load_key(path);
    const auto present = json_lookup::text_at(status.value(), "/present");
    if (key && wire::Key(key.value()).id().value != std::strtoull(present.c_str(), nullptr, 16))
      plan_.refusals.push_back(config_.cluster.key_file.string() +
                               " is not the key that wardomd uses; restore that key, and change it "
                               "with `wardomctl key rotate`");
  }

  void look_at_volume(const Config& before) {
    if (const auto fit = check_volume(before); !fit) plan_.refusals.push_back(fit.error().message);
  }

  // A copy of the volume has its UUID too, so a new path must be the very store that is in use.
  Result<void> check_volume(const Config& before) const {
    std::string path = before.volume.path;
    for (int moves = 0; moves < kMaxVolumeMoves; ++moves) {
      const auto opened = disk::VolumeFile::open(path, disk::Access::read_only, {});
      if (!opened) return failure(opened.error().message);
      const auto& state = opened.value().state();
      if (state.use == VolumeUse::in_use) return check_geometry(before, path, opened.value());
      if (state.use != VolumeUse::moved) break;
      path = state.path;
    }
    return failure("the state volume is held; end that first, see `wardomctl volume show`");
  }

  Result<void> check_geometry(const Config& before, const std::string& path,
                              const disk::VolumeFile& volume) const {
    const auto& geometry = volume.geometry();
    if (before.volume.path != config_.volume.path && !is_same_store(path, config_.volume.path))
      return failure("volume.path is not the volume in use, " + path + "; first run `wardomctl " +
                     "volume move " + config_.volume.path.string() + "`");
    if (config_.volume.uuid && *config_.volume.uuid != geometry.volume_uuid)
      return failure("volume.uuid is not that of the volume in use; give " +
                     to_uuid(geometry.volume_uuid));
    if (before.timing.profile != config_.timing.profile &&
        config_.timing.feed_window != std::chrono::milliseconds{geometry.t_f_ms})
      return failure(std::string("timing.profile is not the state volume's; first run `wardomctl "
                                 "volume profile ") +
                     to_text(config_.timing.profile) + "`");
    if (config_.hosts.back().id.value > geometry.hosts ||
        config_.domains.back().id.value > geometry.domains)
      return failure("the state volume has room for host ids up to " +
                     std::to_string(geometry.hosts) + " and domain ids up to " +
                     std::to_string(geometry.domains) +
                     "; choose lower ids, or enlarge it with `wardomctl volume move`");
    return success();
  }

  const Request& request_;
  const Config& config_;
  const HostConfig& self_;
  HostPlan plan_;
  std::optional<Config> keepers_config_;
  bool files_changed_{false};  // since wardomd has read them
};

}  // namespace

HostPlan examine(const Request& request, const Config& config, FileCheck check_files) {
  const auto* self = own_host(config, own_name());
  if (self != nullptr && self->name == request.host)
    return Examination(request, config, *self).run(check_files);
  return {.faults = {"ssh has reached the machine \"" + own_name() +
                     "\", which has neither the name nor both addresses of this entry; correct the "
                     "entry, or where ssh takes the name to"}};
}

}  // namespace wardom::push
