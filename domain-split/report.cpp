#include "domain-split/report.hpp"

#include <algorithm>
#include <boost/json.hpp>
#include <numeric>
#include <optional>

#include "domain-split/names.hpp"
#include "domain-split/review.hpp"
#include "libha/base/json/core_values.hpp"

namespace wardom::split {
namespace {

namespace json = boost::json;

std::string count_of(std::size_t count, const char* one) {
  return std::to_string(count) + " " + one + (count == 1 ? "" : "s");
}

std::string names_of(const std::vector<Domain>& domains, const std::vector<std::size_t>& some,
                     std::size_t most) {
  std::string text;
  for (std::size_t i = 0; i < std::min(some.size(), most); ++i)
    text += (i == 0 ? "" : ", ") + domains[some[i]].name;
  if (some.size() > most) text += " and " + std::to_string(some.size() - most) + " more";
  return text;
}

// "8", or "6 to 8" hosts.
std::string sizes_of(const std::vector<Domain>& domains) {
  const auto [least, most] = std::minmax_element(
      domains.begin(), domains.end(),
      [](const Domain& a, const Domain& b) { return a.hosts.size() < b.hosts.size(); });
  const auto small = std::to_string(least->hosts.size());
  return least->hosts.size() == most->hosts.size()
             ? small
             : small + " to " + std::to_string(most->hosts.size());
}

std::size_t largest(const std::vector<Domain>& domains) {
  std::size_t most = 0;
  for (const auto& domain : domains) most = std::max(most, domain.hosts.size());
  return most;
}

std::vector<Domain> one_ring(const Site& site) {
  Domain all{"all", std::vector<std::size_t>(site.hosts.size()), {}};
  std::iota(all.hosts.begin(), all.hosts.end(), std::size_t{0});
  return {std::move(all)};
}

struct Way {
  const char* name;
  const std::vector<Domain>& domains;
  std::optional<RingTimes> times;  // nullopt: unknown

  std::optional<std::int64_t> notices_ms() const {
    if (!times) return std::nullopt;
    return times->notices(largest(domains)).count();
  }
};

std::vector<Way> ways_of(const Plan& plan, const std::vector<Domain>& ring) {
  std::vector<Way> ways{{"this plan", plan.domains, kDomainTimes}};
  if (!plan.present.empty()) ways.push_back({"as it is now", plan.present, std::nullopt});
  ways.push_back({"one ring, the same times", ring, kDomainTimes});
  ways.push_back({"one ring, corosync's times", ring, kCorosyncTimes});
  return ways;
}

TextCell number(std::size_t value) { return {std::to_string(value), Colour::none, true}; }

std::string domain_table(const Plan& plan, const Paint& paint) {
  TextTable table({"domain", "hosts", "notices a death in", "guarded by", "members"});
  for (const auto& domain : plan.domains) {
    std::string members;
    for (const auto at : domain.hosts)
      members += (members.empty() ? "" : " ") + plan.site.hosts[at].name;
    const auto guardians = names_of(plan.domains, domain.guardians, kGuardians);
    table.add({{domain.name},
               number(domain.hosts.size()),
               {span_text(kDomainTimes.notices(domain.hosts.size()).count()), Colour::none, true},
               guardians.empty() ? TextCell{"nobody", Colour::warning} : TextCell{guardians},
               {members}});
  }
  return table.print(paint);
}

TextCell taken_cell(const std::vector<Domain>& domains, const std::vector<std::size_t>& taken) {
  return taken.empty() ? TextCell{"of none", Colour::good}
                       : TextCell{"of " + names_of(domains, taken, 4), Colour::bad};
}

// One line for each kind, or for each thing.
std::string loss_table(const Plan& plan, bool all, const Paint& paint) {
  TextTable table({"if one fails", "takes hosts", "of domains", "at most", "takes the majority"});
  const auto found = losses(plan.site, plan.domains);
  const auto part = [](const Loss& loss) {
    return std::to_string(loss.worst) + " of " + std::to_string(loss.worst_of);
  };
  for (const auto kind : kKinds) {
    std::vector<const Loss*> of_kind;
    for (const auto& loss : found)
      if (loss.kind == kind) of_kind.push_back(&loss);
    if (of_kind.empty()) continue;
    if (all) {
      for (const auto* loss : of_kind)
        table.add({{std::string(to_text(kind)) + " " + loss->name},
                   number(loss->hosts),
                   number(loss->hit.size()),
                   {part(*loss)},
                   taken_cell(plan.domains, loss->taken)});
      continue;
    }
    Loss worst;
    std::vector<std::size_t> taken;
    for (const auto* loss : of_kind) {
      worst.hosts = std::max(worst.hosts, loss->hosts);
      if (loss->hit.size() > worst.hit.size()) worst.hit = loss->hit;
      if (loss->worst * worst.worst_of > worst.worst * loss->worst_of) {
        worst.worst = loss->worst;
        worst.worst_of = loss->worst_of;
      }
      taken.insert(taken.end(), loss->taken.begin(), loss->taken.end());
    }
    std::sort(taken.begin(), taken.end());
    taken.erase(std::unique(taken.begin(), taken.end()), taken.end());
    const auto name = of_kind.size() == 1 ? std::string(to_text(kind)) + " " + of_kind[0]->name
                                          : "a " + std::string(to_text(kind)) + " of " +
                                                std::to_string(of_kind.size());
    table.add({{name},
               number(worst.hosts),
               number(worst.hit.size()),
               {part(worst)},
               taken_cell(plan.domains, taken)});
  }
  return table.empty() ? "nothing is known of racks, switches, feeds or stores, so the hosts were "
                         "only counted\n"
                       : table.print(paint);
}

// The hosts that the table of losses cannot count.
std::string uncounted(const Site& site) {
  std::string text;
  for (const auto kind : kKinds)
    if (const auto hosts = hosts_without(site, kind); !hosts.empty())
      text += std::string("not counted, because their ") + to_text(kind) +
              " is not given: " + listed(hosts) + "\n";
  return text;
}

// The switches and feeds that take a majority.
std::vector<std::string> takers(const Site& site, const std::vector<Domain>& domains) {
  std::vector<std::string> names;
  for (const auto& loss : losses(site, domains))
    if (loss.is_single_point() && !loss.taken.empty())
      names.push_back(std::string(to_text(loss.kind)) + " " + loss.name);
  return names;
}

std::string comparison(const Plan& plan, const Paint& paint) {
  TextTable table({"", "domains", "hosts in each", "notices a death in",
                   "switches and feeds that take a majority"});
  const auto ring = one_ring(plan.site);
  for (const auto& way : ways_of(plan, ring)) {
    const auto by = takers(plan.site, way.domains);
    std::string names = by.empty() ? "none" : by.front();
    if (by.size() > 1) names += " and " + std::to_string(by.size() - 1) + " more";
    table.add({{way.name},
               number(way.domains.size()),
               {sizes_of(way.domains)},
               {way.notices_ms() ? span_text(*way.notices_ms()) : "-", Colour::none, true},
               {names, by.empty() ? Colour::good : Colour::bad}});
  }
  return table.print(paint);
}

template <class Named>
std::vector<std::string> names_in(const std::vector<Named>& all,
                                  const std::vector<std::size_t>& some) {
  std::vector<std::string> names;
  for (const auto at : some) names.push_back(all[at].name);
  return names;
}

struct ShownDomain {
  std::string name;
  std::vector<std::string> hosts, guardians;
  std::chrono::milliseconds token_ms, token_coefficient_ms, notices_ms;
};
BOOST_DESCRIBE_STRUCT(ShownDomain, (),
                      (name, hosts, guardians, token_ms, token_coefficient_ms, notices_ms))

struct ShownLoss {
  std::string kind, name;
  std::size_t hosts, domains, most_hosts, most_hosts_of;
  std::vector<std::string> majority_of;
};
BOOST_DESCRIBE_STRUCT(ShownLoss, (),
                      (kind, name, hosts, domains, most_hosts, most_hosts_of, majority_of))

struct ShownWay {
  std::string way;
  std::size_t domains, most_hosts;
  std::optional<std::int64_t> notices_ms;
  std::vector<std::string> takers;
};
BOOST_DESCRIBE_STRUCT(ShownWay, (), (way, domains, most_hosts, notices_ms, takers))

struct ShownPlan {
  std::vector<ShownDomain> domains;
  std::vector<ShownLoss> losses;
  std::vector<ShownWay> compared;
  json::object not_given;  // hosts, by the kind that they lack
};
BOOST_DESCRIBE_STRUCT(ShownPlan, (), (domains, losses, compared, not_given))

}  // namespace

json::value to_json(const Plan& plan) {
  ShownPlan out;
  for (const auto& domain : plan.domains)
    out.domains.push_back({domain.name, names_in(plan.site.hosts, domain.hosts),
                           names_in(plan.domains, domain.guardians), kDomainTimes.token,
                           kDomainTimes.coefficient, kDomainTimes.notices(domain.hosts.size())});
  for (const auto& loss : losses(plan.site, plan.domains))
    out.losses.push_back({to_text(loss.kind), loss.name, loss.hosts, loss.hit.size(), loss.worst,
                          loss.worst_of, names_in(plan.domains, loss.taken)});
  const auto ring = one_ring(plan.site);
  for (const auto& way : ways_of(plan, ring))
    out.compared.push_back({way.name, way.domains.size(), largest(way.domains), way.notices_ms(),
                            takers(plan.site, way.domains)});
  for (const auto kind : kKinds)
    if (const auto hosts = hosts_without(plan.site, kind); !hosts.empty())
      out.not_given[to_text(kind)] = mapping::write(hosts);
  return mapping::write(out);
}

std::string to_text(const Plan& plan, bool all, const Paint& paint) {
  return count_of(plan.site.hosts.size(), "host") + " in " +
         count_of(plan.domains.size(), "domain") + "\n\n" + domain_table(plan, paint) + "\n" +
         loss_table(plan, all, paint) + uncounted(plan.site) + "\n" + comparison(plan, paint);
}

}  // namespace wardom::split
