// Carries a plan out, step by step, and knows what is done and what is left.
#pragma once

#include <cstddef>
#include <functional>
#include <iosfwd>
#include <map>
#include <string>

#include "libha/admin/setup/plan.hpp"
#include "libha/admin/setup/report.hpp"

namespace wardom::setup {

class Execution {
 public:
  // Both must outlive this.
  Execution(const Cluster& cluster, const Plan& plan) : cluster_(&cluster), plan_(&plan) {}

  // Stops after a step that has failed on any host, and before a step if `is_interrupted`.
  void run(Hosts& hosts, std::ostream& progress, const std::function<bool()>& is_interrupted);

  [[nodiscard]] bool is_complete() const { return done_ == plan_->steps.size(); }
  // The numbered steps, and the notes.
  [[nodiscard]] std::string plan_text() const;
  // Where it has stopped, in one short line.
  [[nodiscard]] std::string failure_line() const;
  // The lines below that: the errors, what is done, what is not known, and what is left.
  [[nodiscard]] std::string failure_text() const;
  [[nodiscard]] std::vector<ReportedStep> steps() const;

 private:
  enum class Part { all, succeeded, failed };
  [[nodiscard]] std::vector<std::string> hosts_of(std::size_t step, Part part) const;
  [[nodiscard]] std::string step_text(std::size_t step, Part part) const;

  const Cluster* cluster_;
  const Plan* plan_;
  std::size_t done_{0};                        // steps
  std::map<std::size_t, std::string> errors_;  // of the step after those, by host
  bool was_cut_off_{false};  // those errors came with an interruption, which ends ssh but no step
};

// A host's message, which may have several lines, made safe for a terminal.
std::string printable_lines(const std::string& text);

}  // namespace wardom::setup
