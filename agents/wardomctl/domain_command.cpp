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
      return json::value(site::domain_list(picture));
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
    while ((answer = ask(socket, {{"do", "domain-list"}}, kAskPatience)).not_yet &&
           disk::raw_now() < until)
      volume_admin::poll_pause();
  }
  return answer;
}

TextCell number(const json::value& of, const char* key, Colour colour = Colour::none) {
  return {json::serialize(of.at(key)), colour, true};
}

std::string names_text(const json::value& of, const char* key) {
  return printable(joined(json::value_to<std::vector<std::string>>(of.at(key)), " "));
}

// As `domain list` has them: with the number of their hosts.
json::array without_hosts(json::array domains) {
  for (auto& domain : domains) domain.at("hosts") = field_list(domain, "hosts").size();
  return domains;
}

void print_domains(const json::array& domains, const Paint& paint) {
  TextTable table({"DOMAIN", "HOSTS", "ALIVE", "DECIDER", "LOCK", "GUESTS", "WITHOUT A HOST"});
  for (const auto& domain : without_hosts(domains)) {
    const bool all = domain.at("alive") == domain.at("hosts");
    const auto decider = field_text(domain, "decider");
    const auto homeless = names_text(domain, "without_host");
    table.add({{field_text(domain, "name")},
               number(domain, "hosts"),
               number(domain, "alive", all ? Colour::good : Colour::bad),
               decider.empty() ? TextCell{"nobody", Colour::bad} : TextCell{decider},
               number(domain, "lock_version"),
               number(domain, "guests"),
               homeless.empty() ? TextCell{"-"} : TextCell{homeless, Colour::bad}});
  }
  std::cout << table.print(paint);
}

Colour colour_of_life(const std::string& state) {
  if (state == "alive") return Colour::good;
  return state == "silent" || state == "dead" ? Colour::bad : Colour::faint;
}

void print_members(const json::array& domains, const Paint& paint) {
  TextTable table({"HOST", "DOMAIN", "STATE", "GUESTS"});
  for (const auto& domain : domains)
    for (const auto& host : field_list(domain, "hosts")) {
      const auto state = field_text(host, "state");
      const auto guests = names_text(host, "guests");
      table.add({{field_text(host, "name")},
                 {field_text(domain, "name")},
                 {state, colour_of_life(state)},
                 {guests.empty() ? "-" : guests}});
    }
  std::cout << "\n" << table.print(paint);
}

int show_domains(const std::string& socket, bool as_json, bool with_hosts) {
  const auto answer = all_domains(socket);
  if (answer.exit_code != kDone) return fail(answer.exit_code, answer.error);
  const auto& domains = answer.result.as_array();
  const Paint paint(stdout_takes_colours());
  if (as_json && with_hosts) std::cout << json::object{{"domains", domains}} << "\n";
  if (as_json && !with_hosts) std::cout << without_hosts(domains) << "\n";
  if (!as_json) print_domains(domains, paint);
  if (!as_json && with_hosts) print_members(domains, paint);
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
  add_json_flag(*all, *as_json);
  all->callback(
      [&socket, &exit_code, as_json] { exit_code = show_domains(socket, *as_json, false); });
  add_shutdown_command(*domain, exit_code);
}

}  // namespace wardom::ctl
