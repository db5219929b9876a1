// What `wardomctl quorum` prints of all hosts of the domain.
#include <boost/json.hpp>
#include <iostream>

#include "agents/wardomctl/command.hpp"
#include "agents/wardomctl/quorum_command.hpp"
#include "libha/admin/quorum/device_change.hpp"

namespace wardom::ctl {
namespace {

using quorum::Row;
using quorum::Rows;

// Returns what became of the hosts' files.
std::vector<QuorumHostChange> report_written(const Rows& tried, const Rows& wrote, bool as_json) {
  std::vector<QuorumHostChange> hosts;
  for (const auto& row : tried)
    if (row.text && !row.text->empty())
      std::cerr << "wardomctl: " << row.name << ": " << *row.text << "\n";
  for (const auto& row : wrote) hosts.push_back({row.name, !row.answers(), row.changes == true});
  if (as_json) return hosts;
  const auto changed = quorum::names(wrote, [](const Row& row) { return row.changes == true; });
  const auto left = quorum::names(wrote, [](const Row& row) { return !row.answers(); });
  std::cout << (changed.empty() ? "all files say so already\n" : "changed on " + changed + "\n");
  if (!left.empty())
    std::cout << "left as it was: " << left << "; run this again once it is back\n";
  return hosts;
}

bool has_our_device(const Row& row) {
  return row.device && row.device->model == corosync_conf::kDeviceModel;
}

TextCell device_cell(const Row& row) {
  if (has_our_device(row)) return {"Wardom", Colour::good};
  if (row.device) return {row.device->model, Colour::warning};
  return row.ok == true ? TextCell{"none"} : TextCell{"?", Colour::warning};
}

std::string remark(const Row& row) {
  if (!row.answers()) return quorum::why_unheard(row);
  const bool ours = has_our_device(row);
  if (row.ok != true || ours == row.in_force.value_or(false)) return row.text.value_or("");
  return ours ? "not in force: corosync has not read the file, or is down"
              : "still in force: corosync has not read the file";
}

std::string print_quorum(const api::DeviceRound& result, const Paint& paint) {
  const auto rows = quorum::rows_of(result);
  TextTable table({"HOST", "IN ITS FILE", "TIMEOUT", "SYNC_TIMEOUT", "IN FORCE", ""});
  const auto ms = [](const std::optional<std::uint32_t>& time) {
    return time ? std::to_string(*time) + " ms" : "default";
  };
  for (const auto& row : rows)
    table.add({{row.name},
               device_cell(row),
               {row.device ? ms(row.device->timeout_ms) : ""},
               {row.device ? ms(row.device->sync_timeout_ms) : ""},
               {!row.answers() ? "?" : row.in_force == true ? "yes" : "no"},
               {remark(row)}});
  std::string out = table.print(paint);
  const auto lacks = [](const Row& row) { return row.ok == true && !has_our_device(row); };
  const auto have = quorum::names(rows, has_our_device);
  const auto have_not = quorum::names(rows, lacks);
  if (!have.empty() && !have_not.empty())
    out += "\nNot alike: with the device " + have + ", without it " + have_not +
           "; `wardomctl quorum setup` completes it, `wardomctl quorum remove` takes it out "
           "everywhere\n";
  std::string first;
  bool differ = false;
  for (const auto& row : rows) {
    if (!row.digest) continue;
    if (first.empty()) first = *row.digest;
    differ = differ || row.digest != first;
  }
  if (differ && (have.empty() || have_not.empty()))
    out += "\nThe hosts' files are not the same: see `wardomctl status`\n";
  return out;
}

}  // namespace

int change_quorum_on_all(const QuorumOptions& options, const corosync_conf::Wish& wish) {
  std::vector<QuorumHostChange> hosts;
  const auto obstacle = quorum::change_on_all(
      {options.socket, wish, options.without, std::chrono::seconds{options.wait_s},
       [&](const Rows& tried, const Rows& wrote) {
         hosts = report_written(tried, wrote, options.as_json);
       }});
  if (obstacle.code != kDone) return fail(obstacle.code, obstacle.text);
  if (options.as_json)
    print_json(mapping::write(QuorumChange{hosts, wish.has_value()}));
  else
    std::cout << (wish ? "in force: Wardom is corosync's quorum device; whether each host "
                         "casts its vote: wardomctl status\n"
                       : "corosync has no quorum device any more\n");
  return kDone;
}

int show_quorum_of_all(const QuorumOptions& options) {
  const auto answer = quorum::look(options.socket);
  if (answer.exit_code != kDone)
    return fail(answer.exit_code, answer.error + "\nThis host's file alone: --this-host");
  if (options.as_json)
    std::cout << answer.result << "\n";
  else
    std::cout << print_quorum(*answer.reply, Paint(stdout_takes_colours()));
  return kDone;
}

}  // namespace wardom::ctl
