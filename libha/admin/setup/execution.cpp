#include "libha/admin/setup/execution.hpp"

#include <ostream>
#include <sstream>

#include "libha/base/text/table.hpp"

namespace wardom::setup {

void Execution::run(Hosts& hosts, std::ostream& progress,
                    const std::function<bool()>& is_interrupted) {
  for (; !is_complete() && !is_interrupted(); ++done_) {
    const auto& step = plan_->steps[done_];
    progress << "[" << done_ + 1 << "/" << plan_->steps.size() << "] " << printable(step.what)
             << " ... " << std::flush;
    const auto replies = hosts.call(step.calls);
    for (std::size_t at = 0; at < replies.size(); ++at)
      if (!replies[at]) errors_[step.calls[at].host] = replies[at].error().message;
    was_cut_off_ = !errors_.empty() && is_interrupted();
    progress << (errors_.empty() ? "done"
                 : was_cut_off_  ? "interrupted"
                                 : "FAILED")
             << "\n"
             << std::flush;
    if (!errors_.empty()) return;
  }
}

std::vector<std::string> Execution::hosts_of(std::size_t step, Part part) const {
  std::vector<std::string> names;
  for (const auto& call : plan_->steps[step].calls)
    if (part == Part::all || errors_.contains(call.host) == (part == Part::failed))
      names.push_back(cluster_->members[call.host].name());
  return names;
}

std::string Execution::step_text(std::size_t step, Part part) const {
  const auto names = hosts_of(step, part);
  return std::to_string(step + 1) + ". " + printable(plan_->steps[step].what) + " (on " +
         (names.size() == cluster_->members.size() ? "all hosts" : joined(names)) + ")";
}

std::string Execution::plan_text() const {
  std::vector<std::string> lines;
  lines.reserve(plan_->steps.size());
  for (std::size_t step = 0; step < plan_->steps.size(); ++step)
    lines.push_back(step_text(step, Part::all));
  auto text = lines.empty() ? "The hosts are set up; there is nothing to change.\n"
                            : "The plan:" + indented(lines) + "\n";
  for (const auto& note : plan_->notes) text += "Note: " + printable(note) + ".\n";
  return text;
}

std::string Execution::failure_line() const {
  constexpr std::size_t kMostNamed = 3;
  const auto step = "step " + std::to_string(done_ + 1) + " (" + plan_->steps[done_].name + ")";
  if (errors_.empty()) return "interrupted before " + step;
  if (was_cut_off_) return "interrupted in " + step;
  const auto names = hosts_of(done_, Part::failed);
  return step + " has failed on " +
         (names.size() > kMostNamed ? std::to_string(names.size()) + " hosts" : joined(names));
}

std::string Execution::failure_text() const {
  std::vector<std::string> errors;
  std::vector<std::string> done;
  std::vector<std::string> left;
  std::string unknown;
  errors.reserve(errors_.size());
  for (const auto& error : errors_) errors.push_back(printable_lines(error.second));
  for (std::size_t step = 0; step < plan_->steps.size(); ++step) {
    const bool has_failed = step == done_ && !errors_.empty();
    if (has_failed && !hosts_of(step, Part::succeeded).empty())
      done.push_back(step_text(step, Part::succeeded));
    const auto text = step_text(step, has_failed ? Part::failed : Part::all);
    if (has_failed && was_cut_off_)
      unknown = "\nNot known, and perhaps still under way:" + indented({text});
    else
      (step < done_ ? done : left).push_back(text);
  }
  return (errors.empty() || was_cut_off_ ? "" : "  " + joined(errors, "\n  ") + "\n") +
         "Done:" + (done.empty() ? " nothing" : indented(done)) + unknown +
         "\nLeft:" + (left.empty() ? " nothing" : indented(left)) +
         "\nRun setup again, on any of the hosts: it does what is left.";
}

std::vector<ReportedStep> Execution::steps() const {
  std::vector<ReportedStep> all;
  for (std::size_t step = 0; step < plan_->steps.size(); ++step) {
    auto& one = all.emplace_back(ReportedStep{plan_->steps[step].name, plan_->steps[step].what,
                                              hosts_of(step, Part::all),
                                              step < done_ ? StepState::done : StepState::left});
    if (step != done_ || errors_.empty()) continue;
    one.state = was_cut_off_ ? StepState::unknown : StepState::failed;
    for (const auto& [host, error] : errors_)
      one.errors.push_back({cluster_->members[host].name(), error});
  }
  return all;
}

std::string printable_lines(const std::string& text) {
  std::vector<std::string> lines;
  std::istringstream stream(text);
  for (std::string line; std::getline(stream, line);) lines.push_back(printable(line));
  return joined(lines, "\n");
}

}  // namespace wardom::setup
