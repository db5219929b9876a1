// What `wardomctl quorum` prints of all hosts of the domain.
#include <boost/json.hpp>
#include <iostream>

#include "agents/wardomctl/command.hpp"
#include "agents/wardomctl/quorum_command.hpp"
#include "libha/admin/quorum/device_change.hpp"

namespace wardom::ctl {
namespace {

namespace json = boost::json;
using quorum::Row;
using quorum::Rows;

// Returns what became of the hosts' files.
json::array report_written(const Rows& tried, const Rows& wrote, bool as_json) {
  json::array hosts;
  for (const auto& row : tried)
    if (!row.text.empty()) std::cerr << "wardomctl: " << row.name << ": " << row.text << "\n";
  for (const auto& row : wrote)
    hosts.push_back(json::object{{"name", row.name},
                                 {"left_out", !row.answers()},
                                 {"changed", row.answers() && row.changes}});
  if (as_json) return hosts;
  const auto changed = names(wrote, [](const Row& row) { return row.answers() && row.changes; });
  const auto left = names(wrote, [](const Row& row) { return !row.answers(); });
  std::cout << (changed.empty() ? "all files say so already\n" : "changed on " + changed + "\n");
  if (!left.empty())
    std::cout << "left as it was: " << left << "; run this again once it is back\n";
  return hosts;
}

TextCell device_cell(const Row& row) {
  if (!row.answers()) return {"?", Colour::warning};
  if (row.model.empty()) return {row.ok ? "none" : "?", row.ok ? Colour::none : Colour::warning};
  const bool ours = row.model == corosync_conf::kDeviceModel;
  return {ours ? "Wardom" : row.model, ours ? Colour::good : Colour::warning};
}

std::string remark(const Row& row) {
  if (!row.answers()) return why_unheard(row);
  if (!row.ok) return row.text;
  const bool ours = row.model == corosync_conf::kDeviceModel;
  if (ours && !row.in_force) return "not in force: corosync has not read the file, or is down";
  if (!ours && row.in_force) return "still in force: corosync has not read the file";
  return row.text;
}

std::string print_quorum(const api::DeviceRound& result, const Paint& paint) {
  const auto rows = quorum::rows_of(result);
  TextTable table({"HOST", "IN ITS FILE", "TIMEOUT", "SYNC_TIMEOUT", "IN FORCE", ""});
  const auto ms = [](const Row& row, const std::string& text) -> TextCell {
    return {row.model.empty() ? "" : text.empty() ? "default" : text + " ms"};
  };
  for (const auto& row : rows)
    table.add({{row.name},
               device_cell(row),
               ms(row, row.timeout),
               ms(row, row.sync_timeout),
               {!row.answers() ? "?" : row.in_force ? "yes" : "no"},
               {remark(row)}});
  std::string out = table.print(paint);
  const auto with = [](const Row& row) { return row.model == corosync_conf::kDeviceModel; };
  const auto lacks = [](const Row& row) {
    return row.answers() && row.ok && row.model != corosync_conf::kDeviceModel;
  };
  const auto have = names(rows, with);
  const auto have_not = names(rows, lacks);
  if (!have.empty() && !have_not.empty())
    out += "\nNot alike: with the device " + have + ", without it " + have_not +
           "; `wardomctl quorum setup` completes it, `wardomctl quorum remove` takes it out "
           "everywhere\n";
  std::string first;
  bool differ = false;
  for (const auto& row : rows) {
    if (row.digest.empty()) continue;
    if (first.empty()) first = row.digest;
    differ = differ || row.digest != first;
  }
  if (differ && (have.empty() || have_not.empty()))
    out += "\nThe hosts' files are not the same: see `wardomctl status`\n";
  return out;
}

}  // namespace

int change_quorum_on_all(const QuorumOptions& options, const corosync_conf::Wish& wish) {
  json::array hosts;
  const auto obstacle = quorum::change_on_all(
      {options.socket, wish, options.without, std::chrono::seconds{options.wait_s},
       [&](const Rows& tried, const Rows& wrote) {
         hosts = report_written(tried, wrote, options.as_json);
       }});
  if (obstacle.code != kDone) return fail(obstacle.code, obstacle.text);
  if (options.as_json)
    std::cout << json::object{{"hosts", hosts}, {"in_force", wish.has_value()}} << "\n";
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
