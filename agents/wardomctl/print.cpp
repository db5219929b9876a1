#include "agents/wardomctl/print.hpp"

#include <algorithm>
#include <cmath>
#include <optional>

#include "agents/wardomctl/command.hpp"
#include "agents/wardomctl/result_fields.hpp"
#include "libha/core/base/timing.hpp"

namespace wardom::ctl {
namespace {

namespace json = boost::json;

std::string findings(const json::array& list, const std::string& label, const Paint& paint) {
  std::string out;
  for (const auto& one : list) {
    out += label + "  ";
    if (find(one, {"where"}) != nullptr) out += text(one, {"where"}) + ": ";
    out += text(one, {"what"});
    if (find(one, {"id"}) != nullptr) out += paint(Colour::faint, " [" + text(one, {"id"}) + "]");
    out += "\n";
    if (text(one, {"do"}) != "-")
      out += paint(Colour::strong, "     do") + "  " + text(one, {"do"}) + "\n";
  }
  return out;
}

std::string problems(const json::value& status, const Paint& paint) {
  const auto* known = find(status, {"problems"});
  if (known == nullptr || !known->is_array())
    return paint(Colour::warning, "problems: unknown, wardomd does not tell") + "\n";
  const auto out = findings(field_list(status, "problems"), paint(Colour::bad, "problem"), paint);
  const auto none =
      field_list(status, "unreported").empty()
          ? paint(Colour::good, "no problems")
          : paint(Colour::warning, "no problem is known here, but not all hosts report");
  return (out.empty() ? none + "\n" : out) +
         findings(field_list(status, "notes"), paint(Colour::warning, "   note"), paint);
}

std::string in_seconds(const json::value& status, const char* key) {
  const auto* value = find(status, {"profile", key});
  return value == nullptr ? "-" : scalar(*value) + " s";
}

std::string disarmed_text(const json::value& status) {
  const auto left = find(status, {"disarmed", "left_ms"});
  return "disarmed" + (left == nullptr || !left->is_int64()
                           ? std::string()
                           : " for at most " + span_text(left->get_int64())) +
         ": nothing is restarted";
}

std::string quorum_text(const json::value& status, bool verbose, const Paint& paint) {
  const auto* casts = find(status, {"quorum_device", "casts"});
  if (casts == nullptr || !casts->is_bool()) return {};
  const auto ring = verbose ? ", ring " + text(status, {"quorum_device", "ring"}) : "";
  if (casts->get_bool() && !verbose) return "\nquorum device: votes";
  if (casts->get_bool())
    return "\nquorum device: votes under lock version " +
           text(status, {"quorum_device", "lock_version"}) + ring;
  return "\nquorum device: " + paint(Colour::warning, "does not vote") + ring + ": " +
         text(status, {"quorum_device", "why"});
}

// What follows from the state volume is out of date, or not known at all.
bool without_volume(const json::value& status) { return text(status, {"volume_read"}) == "no"; }

std::string outage_text(const json::value& status) {
  const auto* outage = find(status, {"volume_outage"});
  if (outage == nullptr || !outage->is_object()) return {};
  const auto* limit = find(*outage, {"limit_ms"});
  if (limit == nullptr || !limit->is_int64())
    return "\nguests survive an outage of the volume of any length, while all hosts stay up";
  return "\nguests would be killed by an outage of the volume of more than " +
         wardom::to_text(std::chrono::milliseconds{limit->get_int64()});
}

std::string lease_text(const json::value& status, bool verbose) {
  if (find(status, {"profile"}) == nullptr) return {};
  if (verbose)
    return "\nlease T_F " + in_seconds(status, "t_f_s") + ", W " + in_seconds(status, "w_s") +
           ", D " + in_seconds(status, "d_s") + ", L_late " + in_seconds(status, "l_late_s");
  const auto* lease = find(status, {"profile", "d_s"});
  const auto* late_writes = find(status, {"profile", "after_lease_s"});
  if (late_writes == nullptr) late_writes = find(status, {"profile", "l_late_s"});
  if (lease == nullptr || late_writes == nullptr || !lease->is_number() ||
      !late_writes->is_number())
    return {};
  const auto seconds = std::lround(lease->to_number<double>() + late_writes->to_number<double>());
  const bool unleased = std::ranges::any_of(field_list(status, "problems"), [](const auto& one) {
    return text(one, {"id"}) == "no-lease";
  });
  return "\na dead host's guests restart as soon as its BMC reads off, or by its watchdog after " +
         std::to_string(seconds) + (unleased ? " s if it holds a lease" : " s");
}

std::string headline(const json::value& status, bool verbose, const Paint& paint) {
  if (without_volume(status))
    return "domain " + paint(Colour::strong, text(status, {"domain"})) +
           ", without the state volume: decider, lock and lease times are not known here" +
           quorum_text(status, verbose, paint) + "\n";
  const auto* armed = find(status, {"armed"});
  std::string out = "domain " + paint(Colour::strong, text(status, {"domain"})) + ", decider " +
                    text(status, {"decider"}) + ", ";
  if (verbose) out += "lock version " + text(status, {"lock_version"}) + ", ";
  if (armed == nullptr || !armed->is_bool())
    out += "armed or not: unknown";
  else
    out += armed->get_bool() ? "armed" : paint(Colour::warning, disarmed_text(status));
  out += lease_text(status, verbose);
  return out + outage_text(status) + quorum_text(status, verbose, paint) + "\n";
}

// The column HEALTH is there only if something is known of it.
TextTable host_table(const json::array& hosts, const json::value* self, bool verbose) {
  const bool with_health = std::ranges::any_of(hosts, [](const json::value& host) {
    return field_text(host, "health", "unknown") != "unknown";
  });
  std::vector<std::string> titles{"HOST", "STATE", "MGMT", "STORAGE", "DISK", "POWER", "LAST SEEN"};
  if (verbose) titles.emplace_back("INCARNATION");
  if (with_health) titles.emplace_back("HEALTH");
  TextTable table(std::move(titles));
  for (const auto& host : hosts) {
    const auto name = text(host, {"name"});
    std::vector<TextCell> row{{self != nullptr && name == scalar(*self) ? name + " (here)" : name},
                              state_cell(text(host, {"state"})),
                              signal_cell(host, {"links", "mgmt"}),
                              signal_cell(host, {"links", "storage"}),
                              signal_cell(host, {"disk"}),
                              signal_cell(host, {"power"}),
                              {span(host, "last_seen_ms"), Colour::none, true}};
    if (verbose) row.push_back({text(host, {"incarnation"}), Colour::faint});
    if (with_health)
      row.push_back(
          health_state_cell(text(host, {"health"}), text(host, {"health_in_force"}) == "yes"));
    table.add(std::move(row));
  }
  return table;
}

// With `all`, also the columns that only `guest list` has.
TextTable guest_table(const json::array& guests, bool verbose, bool all) {
  std::vector<std::string> titles = {"GUEST", "OWNER", "STATE", "WANTED"};
  if (verbose) titles.emplace_back("GENERATION");
  titles.emplace_back("PRIORITY");
  if (all) titles.insert(titles.end(), {"ISOLATION", "VCPUS", "MEMORY", "REASON"});
  TextTable table(std::move(titles));
  for (const auto& guest : guests) {
    std::vector<TextCell> row = {{text(guest, {"name"})},
                                 {text(guest, {"owner"})},
                                 state_cell(text(guest, {"state"})),
                                 {text(guest, {"wanted"})}};
    if (verbose) row.push_back({text(guest, {"generation"}), Colour::none, true});
    row.push_back({text(guest, {"priority"}), Colour::none, true});
    if (all) {
      row.push_back({text(guest, {"isolation"})});
      row.push_back({text(guest, {"vcpus"}), Colour::none, true});
      row.push_back({memory_text(guest), Colour::none, true});
      const auto reason = text(guest, {"reason"});
      row.push_back({reason == "-" ? "" : reason});
    }
    table.add(std::move(row));
  }
  return table;
}

}  // namespace

std::string print_status(const json::value& status, bool verbose, const Paint& paint) {
  std::string out = problems(status, paint) + "\n" + headline(status, verbose, paint);
  const auto hosts = host_table(field_list(status, "hosts"), find(status, {"self"}), verbose);
  if (!hosts.empty()) out += "\n" + hosts.print(paint);
  const auto guests = guest_table(field_list(status, "guests"), verbose, false);
  if (without_volume(status))
    return out + (guests.empty() ? "\nprotected guests: not known without the state volume\n"
                                 : "\nprotected guests, as last read from the state volume:\n" +
                                       guests.print(paint));
  return out + "\n" + (guests.empty() ? "no protected guests\n" : guests.print(paint));
}

std::string print_guests(const json::value& guests, const Paint& paint) {
  static const json::array kNone;
  const auto table = guest_table(guests.is_array() ? guests.get_array() : kNone, true, true);
  return table.empty() ? "no protected guests; protect one with `wardomctl guest protect GUEST`\n"
                       : table.print(paint);
}

std::string print_hosts(const json::value& hosts, const Paint& paint) {
  static const json::array kNone;
  return host_table(hosts.is_array() ? hosts.get_array() : kNone, nullptr, true).print(paint);
}

std::string print_plain(const json::value& value, const Paint& paint) {
  std::string out;
  if (const auto* object = value.if_object()) {
    for (const auto& [key, item] : *object) {
      out += paint(Colour::strong, printable(key)) + ":";
      if (const auto* items = item.if_array()) {
        out += items->empty() ? " none\n" : "\n";
        for (const auto& each : *items) out += "  " + scalar(each) + "\n";
      } else {
        out += " " + scalar(item) + "\n";
      }
    }
  } else if (const auto* items = value.if_array()) {
    for (const auto& item : *items) out += scalar(item) + "\n";
  } else if (!value.is_null()) {
    out = scalar(value) + "\n";
  }
  return out;
}

}  // namespace wardom::ctl
