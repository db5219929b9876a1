// From the raw samples of one host to its findings. The rules and their thresholds stand in
// docs/reference/health.md, "How it is judged".
#pragma once

#include <cstddef>
#include <memory>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "libha/core/base/time.hpp"
#include "libha/core/health/sample.hpp"
#include "libha/core/model/health.hpp"
#include "libha/core/model/inputs.hpp"

namespace wardom::core {

struct DiskModel;

// What comes beyond these is not judged.
inline constexpr std::size_t kMaxJudgedSources = 32;
inline constexpr std::size_t kMaxJudgedParts = 4096;  // of all sources together

class HostJudge {
 public:
  // `ignored`: names of parts about which nothing is found.
  explicit HostJudge(const HealthPolicy& settings, std::vector<std::string> ignored = {});
  HostJudge(HostJudge&&) noexcept;
  HostJudge& operator=(HostJudge&&) noexcept;
  ~HostJudge();

  // Takes effect with each drive's next reading. nullptr: drives are judged by facts alone.
  void set_disk_model(std::shared_ptr<const DiskModel> model);
  // A reading of a drive from history, for the model: oldest first, and before the first add().
  // The drive is known by its serial number, or by its name if it has none.
  void recall(const Part& drive, WallTime read_at);
  // What judge() returned last before wardom-health was restarted: latched findings stay, cleared
  // ones stay cleared, and a supply or a fan that had failed is known to have worked. Before the
  // first add().
  void restore(const HostHealth& earlier);
  // The supplies and fans that have been seen to work, to be kept over a restart: any other that
  // is said to have failed may never have been fitted or cabled.
  [[nodiscard]] const std::set<std::string>& worked() const;
  void restore_worked(std::set<std::string> earlier);

  // Each reading once, also one that has failed.
  void add(const Sample& sample, Now now);
  HostHealth judge(Now now);
  // The newest `wardomctl host clear`. Call it with every answer of wardomd, also with WallTime{}:
  // one that is known already changes nothing.
  void clear(WallTime when);

 private:
  friend HostHealth judge_once(std::span<const Sample>, const std::shared_ptr<const DiskModel>&);
  struct State;
  std::unique_ptr<State> state_;
};

// A single look, which demands no second reading. A part that says that it fails is never
// `healthy`; without a part that can be read the host is `unknown`.
HostHealth judge_once(std::span<const Sample> samples,
                      const std::shared_ptr<const DiskModel>& model = nullptr);

}  // namespace wardom::core
