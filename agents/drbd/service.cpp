#include "agents/drbd/service.hpp"

#include <sys/utsname.h>

#include <algorithm>
#include <boost/outcome/try.hpp>
#include <condition_variable>
#include <future>
#include <iostream>
#include <map>
#include <mutex>
#include <thread>
#include <utility>

#include "agents/drbd/fence_handler.hpp"
#include "agents/drbd/resource.hpp"
#include "libha/adapters/drbd/config.hpp"
#include "libha/adapters/drbd/published.hpp"
#include "libha/adapters/drbd/tools.hpp"
#include "libha/base/proc/child.hpp"
#include "libha/base/proc/clock.hpp"
#include "libha/control/client/call.hpp"

namespace wardom::drbd {
namespace {

constexpr Duration kRereadInterval = std::chrono::seconds{10};
constexpr Duration kBusyInterval = std::chrono::milliseconds{250};
constexpr Duration kSilentInterval = std::chrono::seconds{1};
constexpr std::chrono::seconds kReportTimeout{10};
// A promotion waits for the fence handler.
constexpr std::chrono::seconds kCommandTimeout{90};

std::string node_name() {
  utsname names{};
  ::uname(&names);
  return names.nodename;
}

Result<std::string> run_command(const std::string& resource,
                                const std::vector<std::string>& words) {
  if (words[1] == kResumeIo)
    if (const auto answer = control::call<api::FenceDrbdPeer>(
            control::kDefaultSocket, {resource, false}, kFenceAnswerTimeout);
        !answer.reply)
      return failure("stays frozen: " + answer.error);
  return run(words, kCommandTimeout);
}

class Service {
 public:
  void step() {
    api::DrbdReport report{.issued_ns = (proc::raw_now() - Instant{}).count()};
    const bool has_changed = collect_commands();
    if (const auto looked = look(has_changed); !looked) return pause(looked.error().message);
    report.error = config_error_;
    for (const auto& [name, resource] : resources_) report.resources.push_back(resource.report());
    if (const auto stored = publish(folders_.this_boot / "resources.json", report.resources);
        !stored)
      complain(stored.error().message);
    const bool is_busy = !commands_.empty() || std::ranges::any_of(resources_, [](const auto& one) {
      return one.second.is_unsettled();
    });
    if (!is_busy && !has_changed) report.known = orders_;
    const auto answer =
        control::call<api::ReportDrbd>(control::kDefaultSocket, report, kReportTimeout);
    orders_ = answer.reply;
    if (!orders_) return pause(resources_.empty() ? "" : answer.error);
    complaint_.clear();
    begin_commands();
    if (is_busy || !commands_.empty()) await_a_command();
  }

 private:
  void complain(const std::string& text) {
    if (std::exchange(complaint_, text) != text && !text.empty()) std::cerr << text << '\n';
  }

  void pause(const std::string& why) {
    complain(why);
    std::this_thread::sleep_for(kSilentInterval);
  }

  Result<void> look(bool has_changed) {
    const auto now = proc::raw_now();
    const bool rereads = now >= reread_at_;
    if (rereads) {
      reread_at_ = now + kRereadInterval;
      auto read = read_config(node_name());
      config_error_ = read ? "" : read.error().message;
      if (read) config_ = std::move(read).value();
    }
    BOOST_OUTCOME_TRY(auto running, config_.empty() ? RunningResources{} : read_status());
    const auto differs = [&](const auto& one) {
      return one.second.is_unsettled() || one.second.report().status != running[one.first].status;
    };
    if (!config_.empty() && (rereads || has_changed || std::ranges::any_of(resources_, differs))) {
      BOOST_OUTCOME_TRY(options_, read_options());
    }
    std::erase_if(resources_, [&](const auto& one) {
      return !std::ranges::contains(config_, one.first, &api::DrbdConfig::name);
    });
    for (const auto& config : config_) {
      const auto options = options_.find(config.name);
      resources_.try_emplace(config.name, config.name, folders_)
          .first->second.on_look(config, running[config.name],
                                 options == options_.end() ? nullptr : &options->second, now);
    }
    return success();
  }

  void begin_commands() {
    for (auto& [name, resource] : resources_) {
      if (commands_.contains(name)) continue;
      const auto order = orders_->orders.find(name);
      auto words = order == orders_->orders.end()
                       ? resource.next_command_without_order(proc::raw_now())
                       : resource.next_command(order->second, proc::raw_now());
      if (words.empty()) continue;
      words.insert(words.begin(), kDrbdadm);
      commands_[name] = std::async(std::launch::async, [this, name = name, words] {
        const auto ran = run_command(name, words);
        const std::scoped_lock lock(mutex_);
        ended_[name] = {words[1], ran ? "" : ran.error().message};
        has_ended_.notify_one();
      });
    }
  }

  void await_a_command() {
    std::unique_lock lock(mutex_);
    has_ended_.wait_for(lock, kBusyInterval, [&] { return !ended_.empty(); });
  }

  // true: one has ended.
  bool collect_commands() {
    std::unique_lock lock(mutex_);
    const auto ended = std::exchange(ended_, {});
    lock.unlock();
    for (const auto& [name, outcome] : ended) {
      commands_.erase(name);
      const auto resource = resources_.find(name);
      if (resource == resources_.end()) continue;
      if (outcome.error.empty() || outcome.error != resource->second.report().error)
        std::cerr << name << ": " << (outcome.error.empty() ? outcome.verb : outcome.error) << '\n';
      resource->second.on_command_done(outcome.error, proc::raw_now());
    }
    return !ended.empty();
  }

  struct Outcome {
    std::string verb;
    std::string error;
  };

  const MarkFolders folders_;
  std::vector<api::DrbdConfig> config_;  // as it was last readable
  std::string config_error_;
  ResourceOptions options_;
  Instant reread_at_{};
  std::map<std::string, Resource> resources_;
  std::optional<api::DrbdOrders> orders_;
  std::string complaint_;
  std::mutex mutex_;  // for ended_
  std::condition_variable has_ended_;
  std::map<std::string, Outcome> ended_;
  std::map<std::string, std::future<void>> commands_;  // at most one for each resource
};

}  // namespace

void serve() {
  for (Service service;;) service.step();
}

int take_down_for_shutdown() {
  if (!proc::system_stops(kQueryTimeout).value_or(false)) return kDone;
  int code = kDone;
  for (const auto& resource : published(MarkFolders{}.this_boot / "resources.json")) {
    if (!has_wardoms_handler(resource.config) || !resource.status.up) continue;
    if (const auto ran = run({kDrbdadm, "down", resource.config.name}); !ran) {
      std::cerr << ran.error().message << '\n';
      code = kFailed;
    }
  }
  return code;
}

}  // namespace wardom::drbd
