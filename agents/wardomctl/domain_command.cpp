#include "agents/wardomctl/domain_command.hpp"

#include <iostream>
#include <memory>

#include "agents/wardomctl/command.hpp"
#include "agents/wardomctl/host_commands.hpp"
#include "agents/wardomctl/volume_common.hpp"
#include "libha/adapters/volume/disk/cell_reader.hpp"
#include "libha/features/domains/site/site_json.hpp"
#include "libha/admin/volume/polling.hpp"

namespace wardom::ctl {
namespace {

namespace json = boost::json;

// A silent host takes 3/8 of T_F to tell, and a large site some seconds to read.
constexpr std::chrono::seconds kDomainListTimeout{60};

class DirectCells final : public site::CellSource {
 public:
  explicit DirectCells(const disk::VolumeFile& volume) : volume_(volume) {}
  const Geometry& geometry() const override { return volume_.geometry(); }
  Result<std::vector<wire::CellView>> read(std::span<const Cell> cells) override {
    return disk::read_cells(*volume_.io(), geometry().volume_uuid, volume_.layout(), cells);
  }

 private:
  const disk::VolumeFile& volume_;
};

Result<json::value> read_domains() {
  const auto config = load_config(kDefaultConfigFile);
  if (!config) return config.error();
  const auto opened = open_volume({}, disk::Access::read_only);
  if (!opened) return opened.error();
  DirectCells cells(*opened.value().volume);
  site::Reader reader(config.value(), disk::raw_now);
  for (auto done = reader.look(cells);; done = reader.check(cells)) {
    if (!done) return done.error();
    if (const auto picture = site::picture_of(reader); site::is_settled(picture))
      return mapping::write(site::domain_list(picture));
    volume_admin::poll_pause();
  }
}

// Its result is the list of `status --all`.
control::Answer all_domains(const std::string& socket) {
  control::Answer answer;
  auto read = read_domains();
  if (read) {
    answer.exit_code = kDone;
    answer.result = std::move(read).value();
  } else if (!is_own_volume_denied()) {
    answer.error = read.error().message;
  } else {
    const auto until = disk::raw_now() + kDomainListTimeout;
    const auto request = api::request_of<api::ListDomains>({});
    while ((answer = ask(socket, request, kAskPatience)).not_yet && disk::raw_now() < until)
      volume_admin::poll_pause();
  }
  return answer;
}

struct CountedDomain : api::DomainWith<std::uint64_t> {};
BOOST_DESCRIBE_STRUCT(CountedDomain, (api::DomainWith<std::uint64_t>), ())

// Makes a CountedDomain of each, with any key of a later release.
json::array without_hosts(json::array domains) {
  const auto& hosts = mapping::key_of(&api::ListedDomain::hosts);
  for (auto& domain : domains) domain.at(hosts) = domain.at(hosts).as_array().size();
  return domains;
}

void print_domains(const std::vector<api::ListedDomain>& domains, const Paint& paint) {
  const auto number = [](std::uint64_t value, Colour colour = Colour::none) {
    return TextCell{std::to_string(value), colour, true};
  };
  TextTable table({"DOMAIN", "HOSTS", "ALIVE", "DECIDER", "LOCK", "GUESTS", "WITHOUT A HOST"});
  for (const auto& domain : domains) {
    const bool all = domain.alive == domain.hosts.size();
    const auto decider = printable(domain.decider.value_or(""));
    const auto homeless = printable(joined(domain.without_host, " "));
    table.add({{printable(domain.name)},
               number(domain.hosts.size()),
               number(domain.alive, all ? Colour::good : Colour::bad),
               decider.empty() ? TextCell{"nobody", Colour::bad} : TextCell{decider},
               number(domain.lock_version.value),
               number(domain.guests),
               homeless.empty() ? TextCell{"-"} : TextCell{homeless, Colour::bad}});
  }
  std::cout << table.print(paint);
}

Colour colour_of_life(const std::string& state) {
  if (state == "alive") return Colour::good;
  return state == "silent" || state == "dead" ? Colour::bad : Colour::faint;
}

void print_members(const std::vector<api::ListedDomain>& domains, const Paint& paint) {
  TextTable table({"HOST", "DOMAIN", "STATE", "GUESTS"});
  for (const auto& domain : domains)
    for (const auto& host : domain.hosts) {
      const auto state = printable(host.state);
      const auto guests = printable(joined(host.guests, " "));
      table.add({{printable(host.name)},
                 {printable(domain.name)},
                 {state, colour_of_life(state)},
                 {guests.empty() ? "-" : guests}});
    }
  std::cout << "\n" << table.print(paint);
}

int show_domains(const std::string& socket, bool as_json, bool with_hosts) {
  const auto answer = control::with_reply<api::ListDomains>(all_domains(socket));
  if (answer.exit_code != kDone) return fail(answer.exit_code, answer.error);
  const auto& domains = answer.result.as_array();
  const Paint paint(stdout_takes_colours());
  if (as_json && with_hosts)
    std::cout << json::object{{mapping::key_of(&AllDomains::domains), domains}} << "\n";
  if (as_json && !with_hosts) std::cout << without_hosts(domains) << "\n";
  if (!as_json) print_domains(*answer.reply, paint);
  if (!as_json && with_hosts) print_members(*answer.reply, paint);
  return kDone;
}

}  // namespace

int show_all_domains(const std::string& socket, bool as_json) {
  return show_domains(socket, as_json, true);
}

void add_domain_commands(CLI::App& app, const std::string& socket, int& exit_code) {
  auto* domain = app.add_subcommand("domain", "The cluster's detection domains");
  domain->require_subcommand(1);
  auto* all = domain->add_subcommand("list", "Every domain: its hosts, who decides, its guests");
  const auto as_json = std::make_shared<bool>(false);
  add_json_flag<std::vector<CountedDomain>>(*all, *as_json);
  all->callback(
      [&socket, &exit_code, as_json] { exit_code = show_domains(socket, *as_json, false); });
  add_shutdown_command(*domain, exit_code);
}

}  // namespace wardom::ctl
