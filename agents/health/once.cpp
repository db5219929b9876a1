#include "agents/health/once.hpp"

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <memory>
#include <string>
#include <system_error>
#include <thread>
#include <utility>
#include <vector>

#include "agents/health/model_watch.hpp"
#include "agents/health/once_text.hpp"
#include "agents/health/sources.hpp"
#include "libha/core/base/exit_codes.hpp"
#include "libha/core/health/host_judge.hpp"

namespace wardom::collector {
namespace {

constexpr std::chrono::minutes kOnceTimeout{10};
// Between two readings, for those who wait for a session of the BMC.
constexpr std::chrono::seconds kSessionPause{1};

// All at the same time.
Look read_all(std::vector<TimedSource> sources) {
  const auto main = std::make_shared<Mailbox>();
  Look look{.samples = std::vector<core::Sample>(sources.size())};
  std::vector<std::unique_ptr<SourceLane>> lanes;
  for (auto& source : sources) {
    source.interval = std::chrono::hours{24};
    auto& into = look.samples[lanes.size()];
    lanes.push_back(
        std::make_unique<SourceLane>(std::move(source), Clock::now(), main,
                                     [&into](core::Sample sample) { into = std::move(sample); }));
  }
  const auto pending = [](const auto& lane) {
    return lane->state().is == health::SourceState::Is::pending;
  };
  for (;;) {
    auto next = Clock::time_point::max();
    for (const auto& lane : lanes) next = std::min(next, lane->tick(Clock::now()));
    if (std::ranges::none_of(lanes, pending)) break;
    main->deliver(next);
  }
  for (const auto& lane : lanes) look.sources.push_back(lane->state());
  return look;
}

// A slow BMC takes several readings. Each has all parts that are known by then, but only new
// events.
void read_the_rest(const TimedSource& timed, core::Sample& sample, health::SourceState& state) {
  const auto deadline = Clock::now() + kOnceTimeout;
  while (state.is == health::SourceState::Is::ok && timed.source->has_unread_parts()) {
    if (Clock::now() >= deadline) {
      state.is = health::SourceState::Is::failed;
      state.why = "not all was read within " + std::to_string(kOnceTimeout.count()) +
                  " minutes; ask the service with `wardomctl health HOST`";
      return;
    }
    std::fprintf(stderr, "wardom-health: %s: %zu parts are read, and more follow\n",
                 state.name.c_str(), state.parts);
    std::this_thread::sleep_for(kSessionPause);
    auto next = read_all({timed});
    auto& newer = next.samples.front();
    state = next.sources.front();
    sample.events.insert(sample.events.end(), newer.events.begin(), newer.events.end());
    if (newer.failure.empty()) sample.parts = std::move(newer.parts);
  }
}

std::vector<core::Sample> without(std::vector<core::Sample> samples,
                                  const std::vector<std::string>& ignored) {
  for (auto& sample : samples)
    for (const auto& name : ignored) {
      std::erase_if(sample.parts, [&](const auto& part) { return part.name == name; });
      std::erase_if(sample.events, [&](const auto& event) { return event.part == name; });
    }
  return samples;
}

}  // namespace

int run_once(const Options& options, bool json) {
  // The service keeps its place in the BMC's event log in the state directory.
  std::string scratch = "/tmp/wardom-health.XXXXXX";
  if (::mkdtemp(scratch.data()) == nullptr) {
    std::fprintf(stderr, "wardom-health: cannot make a directory in /tmp: %s\n",
                 std::strerror(errno));
    return kFailed;
  }
  auto apart = options;
  apart.state_dir = scratch;
  const auto sources = make_sources(apart, {});
  auto look = read_all(sources);
  for (std::size_t i = 0; i < sources.size(); ++i)
    read_the_rest(sources[i], look.samples[i], look.sources[i]);
  std::error_code left_to_the_system;
  std::filesystem::remove_all(scratch, left_to_the_system);

  const health_model::ModelChoice choice(site_model_file(options.state_dir));
  if (!choice.problem().empty())
    std::fprintf(stderr, "wardom-health: %s\n", choice.problem().c_str());
  look.health =
      core::judge_once(without(look.samples, options.config.health.ignore), choice.model());
  std::fputs((json ? look_json(look) : look_text(look)).c_str(), stdout);
  return kDone;
}

}  // namespace wardom::collector
