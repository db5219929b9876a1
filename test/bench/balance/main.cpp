// bench-balance NAME=VALUE...: what `scripts/bench balance` runs, which checks the values. With
// trace=FILE it replays that; without, it times a large round. Prints one JSON value.
#include <algorithm>
#include <boost/json/array.hpp>
#include <boost/json/object.hpp>
#include <boost/json/serialize.hpp>
#include <cmath>
#include <cstddef>
#include <cstdint>
#include <iostream>
#include <map>
#include <sstream>
#include <string>
#include <vector>

#include "agents/predict/table_input.hpp"
#include "libha/base/input/text.hpp"
#include "test/bench/balance/domain.hpp"
#include "test/bench/balance/large_round.hpp"
#include "test/bench/balance/peers.hpp"
#include "test/bench/balance/replay.hpp"
#include "test/bench/balance/trace.hpp"
#include "test/bench/balance/wardom_rule.hpp"

namespace wardom::replay {
namespace {

namespace json = boost::json;

struct Arguments {
  std::map<std::string, std::string> values;

  template <class Number>
  Number number(const std::string& name, Number otherwise) const {
    const auto found = values.find(name);
    return found == values.end() ? otherwise : static_cast<Number>(std::stod(found->second));
  }
};

json::object outcome_json(const Outcome& outcome, bool with_moves) {
  json::object result{{"demand", outcome.demand},
                      {"unserved", outcome.unserved},
                      {"guest_days", outcome.guest_days},
                      {"moves", outcome.moves.size()},
                      {"undone", std::ranges::count_if(outcome.moves, &MadeMove::undoes)},
                      {"refused", outcome.refused}};
  if (!with_moves) return result;
  auto& list = result["list"].emplace_array();
  for (const auto& move : outcome.moves)
    list.push_back(json::object{{"at_s", static_cast<double>(move.step + 1) * kStepSeconds},
                                {"vm", input::printable(move.guest->name)},
                                {"from", move.from + 1},
                                {"to", move.to + 1},
                                {"takes_s", move.seconds}});
  return result;
}

Result<json::object> replay_dealing(const std::vector<Domain>& domains, const Arguments& arguments,
                                    const core::BalancePolicy& policy) {
  json::object rules;
  const auto given = arguments.values.find("rules");
  std::istringstream names(given == arguments.values.end() ? "wardom" : given->second);
  for (std::string name; std::getline(names, name, ',');) {
    Outcome outcome;
    for (const auto& domain : domains) {
      const auto rule = name == "wardom" ? wardom_rule(policy) : peer_rule(name);
      if (!rule) return failure("there is no rule " + name + "; see scripts/bench balance --help");
      replay(domain, *rule, arguments.number("free_moves", 0) != 0, outcome);
    }
    rules[name] = outcome_json(outcome, arguments.number("list_moves", 0) != 0);
  }
  json::array sizes;
  for (const auto& domain : domains)
    sizes.push_back(json::object{{"guests", domain.guests.size()},
                                 {"hosts", domain.hosts},
                                 {"host_mhz", std::llround(domain.host_cpus * domain.cpu_mhz)},
                                 {"host_mib", domain.host_mib}});
  return json::object{{"domains", sizes}, {"rules", rules}};
}

Result<Trace> read_trace(const std::string& path, std::size_t most_steps) {
  const auto table = predict::read_table_text(path);
  if (!table) return failure(table.error().message);
  return parse_trace(table.value(), most_steps);
}

Result<json::object> replay_trace(const Arguments& arguments, const core::BalancePolicy& policy) {
  const auto steps = std::ceil(arguments.number("days", 1e6) * kStepsPerDay);
  const auto trace = read_trace(arguments.values.at("trace"), static_cast<std::size_t>(steps));
  if (!trace) return failure(trace.error().message);
  Packing packing;
  packing.hosts = arguments.number("hosts", packing.hosts);
  packing.domains = arguments.number("domains", packing.domains);
  packing.host_mhz = arguments.number("host_mhz", packing.host_mhz);
  packing.host_mib = arguments.number("host_mib", packing.host_mib);
  const auto first_seed = arguments.number<std::uint64_t>("seed", 1);
  const auto count = arguments.number<std::uint64_t>("dealings", 1);
  json::array dealings;
  for (std::uint64_t i = 0; i < count; ++i) {
    std::cerr << "dealing " << i + 1 << " of " << count << "\n";
    const auto dealing =
        replay_dealing(deal(trace.value(), packing, first_seed + i), arguments, policy);
    if (!dealing) return failure(dealing.error().message);
    dealings.push_back(dealing.value());
  }
  return json::object{{"guests", trace.value().guests.size()},
                      {"days", static_cast<double>(trace.value().steps) / kStepsPerDay},
                      {"eagerness", policy.eagerness},
                      {"dealings", dealings}};
}

Result<json::object> run(const Arguments& arguments) {
  core::BalancePolicy policy;
  policy.eagerness = arguments.number("eagerness", policy.eagerness);
  if (arguments.values.contains("trace")) return replay_trace(arguments, policy);
  const auto cost = measure_large_round(policy);
  return json::object{{"hosts", kLargeHosts},  {"guests", kLargeGuests},
                      {"moves", cost.moves},   {"median_ms", cost.median_ms},
                      {"max_ms", cost.max_ms}, {"peak_mib", cost.peak_mib}};
}

}  // namespace
}  // namespace wardom::replay

int main(int argc, char** argv) {
  wardom::replay::Arguments arguments;
  for (const auto& word : std::vector<std::string>(argv + 1, argv + argc)) {
    const auto equals = word.find('=');
    arguments.values[word.substr(0, equals)] = word.substr(equals + 1);
  }
  const auto result = wardom::replay::run(arguments);
  std::cout << (result ? boost::json::serialize(result.value()) : result.error().message) << "\n";
  return result ? 0 : 1;
}
