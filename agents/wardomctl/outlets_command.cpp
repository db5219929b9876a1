#include "agents/wardomctl/outlets_command.hpp"

#include <fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <iostream>
#include <memory>
#include <vector>

#include "agents/wardomctl/audit_record.hpp"
#include "agents/wardomctl/command.hpp"
#include "libha/adapters/power/fence_agent/device_check.hpp"
#include "libha/admin/outlets/off_test.hpp"
#include "libha/base/input/text.hpp"
#include "libha/base/proc/descriptor.hpp"
#include "libha/config/config.hpp"

namespace wardom::ctl {
namespace {

struct OutletOptions {
  const std::string& socket;
  bool tests{false};
  std::string host{};
  std::string file{kDefaultConfigFile};
  std::size_t set{0};  // from 1; 0: the first that is not confirmed
  bool yes{false};
  bool as_json{false};
};

std::string confirmation_table(const OutletOptions& options, const OutletSet& set) {
  return "\n# " + options.host + ": " + set.name +
         (options.tests ? "; off-test by " : "; traced by ") + input::printable(who()) +
         "\n[[confirmed_outlets]]\ndigest = \"" + set.digest + "\"\n";
}

// Appends, so that the file keeps its comments, its mode and any link to it.
Result<void> record_confirmation(const OutletOptions& options, const OutletSet& set) {
  const auto text = read_config_file(options.file);
  if (!text) return text.error();
  const auto table = input::with_line_ends_of(text.value(), confirmation_table(options, set));
  const auto after = check_config(text.value() + table);
  const auto* host = after.config.find_host(options.host);
  if (!after.problems.empty() || host == nullptr ||
      !std::ranges::contains(host->outlets, set.digest, &OutletSet::digest))
    return failure(options.file + " has changed meanwhile, or takes no table at its end");
  const proc::Descriptor file(::open(options.file.c_str(), O_WRONLY | O_APPEND | O_CLOEXEC));
  if (file.get() >= 0 && ::write(file.get(), table.data(), table.size()) == std::ssize(table) &&
      ::fsync(file.get()) == 0)
    return success();
  const std::string why = std::strerror(errno);
  std::error_code ignored;
  if (file.get() >= 0) std::filesystem::resize_file(options.file, text.value().size(), ignored);
  return failure(options.file + " cannot be written: " + why);
}

Result<void> have_name_typed(const OutletOptions& options, const OutletSet& set) {
  if (options.yes) return success();
  if (::isatty(STDIN_FILENO) != 1)
    return failure(std::string("standard input is no terminal, so nothing can be confirmed; a "
                               "script says ") +
                   (options.tests ? "--yes-cut-the-power" : "--yes-i-traced-the-cables"));
  if (options.tests)
    std::cerr << "This switches " << set.name << " off and on again.\n"
              << options.host
              << " loses power at once, with any unprotected guest. If an outlet is "
              << "wrong, another\nmachine loses power; if that is this one, it stays off.\n\n";
  else
    std::cerr << "You state that " << set.name << " feed " << options.host
              << " and no other machine, and that it\nhas no other supply. If that is wrong, two "
              << "machines may write to the same disks.\n\n";
  std::cerr << "Type \"" << options.host << "\" to confirm: " << std::flush;
  std::string typed;
  std::getline(std::cin, typed);
  if (typed != options.host) return failure("not confirmed; nothing was done");
  return success();
}

Result<const OutletSet*> chosen_set(const OutletOptions& options, const HostConfig& host) {
  const auto& sets = host.outlets;
  if (sets.empty())
    return failure(options.file + " names no outlets of " + host.name +
                   "; add `outlets` to its [[host]], see wardom.toml(5)");
  if (options.set > sets.size())
    return failure("--set " + std::to_string(options.set) + ": give 1 to " +
                   std::to_string(sets.size()) + " for " + host.name);
  if (options.set != 0) return &sets[options.set - 1];
  const auto open = std::ranges::find(sets, false, &OutletSet::confirmed);
  return open != sets.end() ? &*open : &sets.front();
}

BOOST_DEFINE_ENUM_CLASS(ConfirmedBy, word, off_test)
struct ConfirmedOutlets {
  std::string host{};
  std::string outlets{};
  std::string digest{};
  ConfirmedBy by{};
  std::string file{};
  bool file_changed{false};
  std::int64_t unconfirmed_sets{0};
};
BOOST_DESCRIBE_STRUCT(ConfirmedOutlets, (),
                      (host, outlets, digest, by, file, file_changed, unconfirmed_sets))

void print_confirmed(const OutletOptions& options, const HostConfig& host, const OutletSet& set) {
  const auto open = std::ranges::count_if(
      host.outlets, [&](const OutletSet& one) { return !one.confirmed && &one != &set; });
  if (options.as_json) {
    const auto by = options.tests ? ConfirmedBy::off_test : ConfirmedBy::word;
    print_json(mapping::write(
        ConfirmedOutlets{host.name, set.name, set.digest, by, options.file, !set.confirmed, open}));
    return;
  }
  std::cout << "outlets " << set.name << " of " << host.name << " are confirmed in " << options.file
            << (set.confirmed ? " already\n"
                              : "\nrun `wardomctl config push` to bring that to all hosts\n");
  if (open > 0) std::cout << "it has another set that is not confirmed: run this command again\n";
}

int confirm_outlets(const OutletOptions& options) {
  const auto loaded = load_config(options.file);
  if (!loaded) return fail(kUsage, loaded.error().message);
  const auto& config = loaded.value();
  const auto* host = config.find_host(options.host);
  if (host == nullptr)
    return fail(kUsage, options.file + " names no host \"" + input::printable(options.host) + "\"");
  const auto chosen = chosen_set(options, *host);
  if (!chosen) return fail(kUsage, chosen.error().message);
  const auto& set = *chosen.value();
  if (const auto faults = fence_agent::check_devices(config, set); !faults.empty())
    return fail(kUsage, to_text(faults.front(), options.file));
  OffTest test(config, *host, set, options.socket);
  if (const auto allowed = options.tests ? test.check() : Result<void>(success()); !allowed)
    return fail(kRefused, "host test-outlets: " + allowed.error().message);
  if (const auto typed = have_name_typed(options, set); !typed)
    return fail(kRefused, typed.error().message);
  if (const auto passed = options.tests ? test.run() : Result<void>(success()); !passed)
    return fail(kFailed, "outlets " + set.name + " of " + host->name +
                             (test.switched() ? " failed the test: " : " were not tested: ") +
                             passed.error().message +
                             (set.confirmed && test.disproved()
                                  ? "; remove their [[confirmed_outlets]] with digest " + set.digest
                                  : ""));
  if (!set.confirmed)
    if (const auto stored = record_confirmation(options, set); !stored)
      return fail(kFailed, stored.error().message +
                               "; add this to it yourself:" + confirmation_table(options, set));
  print_confirmed(options, *host, set);
  return kDone;
}

}  // namespace

void add_outlet_commands(CLI::App& host, const std::string& socket, int& exit_code) {
  const auto add = [&](bool tests, const char* name, const char* help, const char* yes) {
    const auto options = std::make_shared<OutletOptions>(OutletOptions{socket, tests});
    auto* command = host.add_subcommand(name, help);
    add_json_flag<ConfirmedOutlets>(*command, options->as_json);
    command->add_option("HOST", options->host, "Its name in wardom.toml")->required();
    command
        ->add_option("--set", options->set,
                     "Which of its outlet sets, from 1; default: the first that is not confirmed")
        ->check(CLI::Range(std::size_t{1}, kMaxOutletSets));
    command->add_option("--config", options->file, "The file that is read and appended to")
        ->capture_default_str();
    command->add_flag(yes, options->yes, "Instead of the typed confirmation");
    command->callback([options, command, &exit_code] {
      exit_code = audited(*command, [&] { return confirm_outlets(*options); });
    });
  };
  add(true, "test-outlets",
      "Confirm a host's outlets by switching them off and on: it must fall silent, and no other",
      "--yes-cut-the-power");
  add(false, "confirm-outlets", "Confirm a host's outlets without a test",
      "--yes-i-traced-the-cables");
}

}  // namespace wardom::ctl
