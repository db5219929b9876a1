#include "agents/health/service_source.hpp"

#include <cstdint>
#include <future>
#include <optional>
#include <thread>
#include <utility>

#include "agents/health/mailbox.hpp"
#include "agents/health/pid_file.hpp"
#include "libha/base/proc/process.hpp"
#include "libha/base/text/table.hpp"

namespace wardom::collector {
namespace {

// A libvirtd that has just been started answers only when it has found all its guests again.
constexpr Duration kMayStartFor = std::chrono::minutes{2};
// Time is counted in these, so that a stall of this process is not taken for a service's.
constexpr int kWaitSlices = 20;

class ServiceWatch {
 public:
  ServiceWatch(Service service, const std::filesystem::path& run_dir)
      : service_(std::move(service)), pid_file_(run_dir / (service_.name + ".pid")) {}

  // Finds its process, and puts the question.
  void begin() {
    const auto pid = pid_in(pid_file_);
    const auto found = pid ? living(*pid) : std::nullopt;
    missing_ = pid && !found ? missing_ + 1 : 0;
    runs_ = found.has_value();
    known_ = known_ || pid;
    if (!pid) process_.reset();
    if (found && found != process_) meet(*found);
    if (!runs_ || answer_.valid()) return;
    std::packaged_task<bool()> question(service_.answers);
    answer_ = question.get_future();
    slices_left_ = kWaitSlices;
    std::thread(std::move(question)).detach();
  }

  // Waits for the answer. nullopt: this host has never been seen to have the service.
  std::optional<core::Part> finish() {
    if (!known_) return std::nullopt;
    core::Part part{.component = core::Component::service, .name = service_.name};
    if (runs_) {
      hear(part);
    } else if (missing_ > 1) {  // the first time, its restart may be under way
      part.condition = core::Condition::failed;
      part.says = "its process has died, and was not started again";
    }
    part.measures = {{core::metric::kRestarts, static_cast<double>(restarts_)},
                     {core::metric::kHangs, static_cast<double>(hangs_)}};
    return part;
  }

 private:
  using Process = std::pair<std::int32_t, std::uint64_t>;  // with its start time

  std::optional<Process> living(std::int32_t pid) const {
    const auto stat = proc::stat_of(pid);
    if (!stat || stat->state == 'Z' ||
        proc::read_file("/proc/" + std::to_string(pid) + "/comm") != service_.name + "\n")
      return std::nullopt;
    return Process{pid, stat->start_time};
  }

  void meet(const Process& process) {
    if (process_) ++restarts_;
    process_ = process;
    starts_until_ = Clock::now() + kMayStartFor;
    hung_ = false;
  }

  void hear(core::Part& part) {
    const auto answered_within = [&](Duration time) {
      return answer_.wait_for(time) == std::future_status::ready;
    };
    while (slices_left_ > 0 && !answered_within(service_.hung_after / kWaitSlices)) --slices_left_;
    if (answered_within({})) {
      hung_ = false;
      if (!answer_.get()) return;
      part.condition = core::Condition::ok;
      starts_until_ = {};
    } else if (Clock::now() >= starts_until_) {
      if (!std::exchange(hung_, true)) ++hangs_;
      part.condition = core::Condition::failed;
      part.says = "it has not answered within " + span_text(whole_ms(service_.hung_after));
    }
  }

  Service service_;
  std::filesystem::path pid_file_;
  bool known_{false};
  bool runs_{false};
  unsigned missing_{0};             // readings in a row at which its pid file named no such process
  std::optional<Process> process_;  // the last one, unless it has ended in order
  Clock::time_point starts_until_{};
  std::future<bool> answer_;  // valid while a question is open
  int slices_left_{0};
  bool hung_{false};
  std::uint64_t restarts_{0};
  std::uint64_t hangs_{0};
};

class ServiceSource final : public port::HealthSource {
 public:
  ServiceSource(std::vector<Service> services, const std::filesystem::path& run_dir) {
    for (auto& service : services) watches_.emplace_back(std::move(service), run_dir);
  }

  std::string name() const override { return "services"; }

  core::Sample read(Duration) override {
    core::Sample sample{.source = name()};
    for (auto& watch : watches_) watch.begin();
    for (auto& watch : watches_)
      if (auto part = watch.finish()) sample.parts.push_back(std::move(*part));
    return sample;
  }

 private:
  std::vector<ServiceWatch> watches_;
};

}  // namespace

std::unique_ptr<port::HealthSource> make_service_source(std::vector<Service> services,
                                                        const std::filesystem::path& run_dir) {
  return std::make_unique<ServiceSource>(std::move(services), run_dir);
}

}  // namespace wardom::collector
