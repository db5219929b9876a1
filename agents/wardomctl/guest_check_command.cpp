#include "agents/wardomctl/guest_check_command.hpp"

#include <cerrno>
#include <cstdio>
#include <cstring>
#include <iostream>
#include <memory>

#include "agents/wardomctl/command.hpp"
#include "libha/config/config.hpp"
#include "libha/guestxml/guest_xml.hpp"
#include "libha/needs/report_json.hpp"

namespace wardom::ctl {
namespace {

namespace json = boost::json;

struct GuestCheckOptions {
  std::string guest;
  std::string xml_file;
  std::string config_file;
  std::vector<std::string> waive;
  bool as_json{false};
};

std::string print_findings(const json::array& findings, const std::string& label,
                           const Paint& paint) {
  std::string out;
  for (const auto& one : findings) {
    out += label + "  " + field_text(one, "id") + ": " + field_text(one, "why") + "\n";
    if (const auto fix = field_text(one, "fix"); !fix.empty())
      out += paint(Colour::strong, "     do") + "  " + fix + "\n";
  }
  return out;
}

int print_check(const json::value& result, bool as_json) {
  const auto& refusals = field_list(result, "refusals");
  const int code = refusals.empty() ? kDone : kRefused;
  if (as_json) {
    std::cout << result << "\n";
    return code;
  }
  const Paint paint(stdout_takes_colours());
  std::cout << "guest " << field_text(result, "guest") << " would be "
            << (refusals.empty() ? paint(Colour::good, "accepted")
                                 : paint(Colour::bad, "refused") +
                                       "; correct each, or accept it with --waive NAME")
            << "\n"
            << print_findings(refusals, paint(Colour::bad, "refused"), paint)
            << print_remarks(result, paint);
  for (const auto& one : field_list(result, "needs"))
    if (one.is_string()) std::cout << "  needs  " << printable(one.get_string()) << "\n";
  return code;
}

Result<std::string> read_definition(const std::string& file) {
  constexpr std::size_t kMostBytes = 4 * kMaxGuestXmlBytes;  // in UTF-32
  std::FILE* input = file == "-" ? stdin : std::fopen(file.c_str(), "rb");
  if (input == nullptr) return failure(std::strerror(errno));
  std::string bytes(kMostBytes + 1, '\0');
  bytes.resize(std::fread(bytes.data(), 1, bytes.size(), input));
  const int error = std::ferror(input) != 0 ? errno : 0;
  if (input != stdin) std::fclose(input);
  if (error != 0) return failure(std::strerror(error));
  if (bytes.size() > kMostBytes)
    return failure("too large; a guest's XML has at most " + std::to_string(kMaxGuestXmlBytes) +
                   " bytes");
  return guestxml::to_utf8(bytes);
}

int check_xml_file(const GuestCheckOptions& options) {
  needs::Site site;
  std::optional<needs::Finding> without_config;
  const bool named = !options.config_file.empty();
  const auto file = named ? options.config_file : kDefaultConfigFile;
  if (std::error_code unreadable;
      named || std::filesystem::exists(file, unreadable) || unreadable) {
    const auto config = load_config(file);
    if (config)
      site.shared_paths.assign(config.value().guests.shared_paths.begin(),
                               config.value().guests.shared_paths.end());
    else if (named)
      return fail(kUsage, config.error().message);
    else
      without_config = {"config", "checked without guests.shared_paths: " + config.error().message,
                        "`wardomctl config check`"};
  }
  const auto xml = read_definition(options.xml_file);
  if (!xml) return fail(kUsage, options.xml_file + ": " + xml.error().message);
  auto report = needs::inspect(site, {xml.value(), options.waive});
  if (!report) return fail(kUsage, options.xml_file + ": " + report.error().message);
  if (without_config) report.value().remarks.push_back(*without_config);
  return print_check(needs::report_json(report.value()), options.as_json);
}

int check_guest(const GuestCheckOptions& options, const std::string& socket) {
  if (!options.xml_file.empty()) return check_xml_file(options);
  if (options.guest.empty()) return fail(kUsage, "guest check: name a guest, or give --xml FILE");
  const auto answer = ask(
      socket,
      {{"do", "guest-check"}, {"guest", options.guest}, {"waive", json::value_from(options.waive)}},
      kProtectPatience);
  if (answer.exit_code != kDone) return fail(answer.exit_code, answer.error);
  return print_check(answer.result, options.as_json);
}

}  // namespace

std::string print_remarks(const json::value& result, const Paint& paint) {
  return print_findings(field_list(result, "remarks"), paint(Colour::warning, " remark"), paint);
}

void add_guest_check(CLI::App& guest, const std::string& socket, int& exit_code) {
  const auto options = std::make_shared<GuestCheckOptions>();
  auto* check = guest.add_subcommand("check", "What protect would say of a guest; changes nothing");
  add_json_flag(*check, options->as_json);
  auto* name = check->add_option("GUEST", options->guest, "The guest's name in libvirt");
  auto* xml = check
                  ->add_option("--xml", options->xml_file,
                               "A definition in this file instead (-: standard input); needs no "
                               "wardomd and no configuration")
                  ->excludes(name);
  check
      ->add_option("--config", options->config_file,
                   "With --xml, take guests.shared_paths from this file; default: "
                   "/etc/wardom/wardom.toml if it exists")
      ->needs(xml);
  check->add_option("--waive", options->waive, "As for protect; may be repeated")
      ->allow_extra_args(false);
  check->callback([options, &socket, &exit_code] { exit_code = check_guest(*options, socket); });
}

}  // namespace wardom::ctl
