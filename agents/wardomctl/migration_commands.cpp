#include "agents/wardomctl/migration_commands.hpp"

#include <unistd.h>

#include <chrono>
#include <cstdint>
#include <memory>
#include <string_view>
#include <utility>

#include "agents/wardomctl/command.hpp"
#include "agents/wardomctl/guest_batch.hpp"
#include "agents/wardomctl/migration_follower.hpp"
#include "agents/wardomctl/migration_text.hpp"
#include "agents/wardomctl/print_dry_run.hpp"
#include "agents/wardomctl/result_fields.hpp"
#include "libha/config/values.hpp"
#include "libha/core/base/result.hpp"
#include "libha/core/model/migration.hpp"

namespace wardom::ctl {
namespace {

namespace json = boost::json;

// Each silent host may take three seconds, and so may each further page of a long list.
constexpr std::chrono::seconds kRecordsAnswerTimeout{20};
// An older wardomd refuses this name. By "guest-migrate" it would ignore new options, and migrate
// for a dry run.
constexpr const char* kNewMigrationCommand = "migration-request";
constexpr std::chrono::minutes kDryRunTimeout{2};
constexpr std::uint64_t kMostBandwidthMib = std::uint64_t{1024} * 1024;

struct MigrateOptions {
  GuestChoice guests;
  std::string mode{"auto"};
  std::string max_pause;
  std::string timeout;
  std::string bandwidth;
  bool copy_storage{false};
  bool dry_run{false};
  bool detach{false};
  bool in_window{false};
};

// Only what an older wardomd would silently leave undone.
Result<json::object> migration_fields(const CLI::App& command, const MigrateOptions& options) {
  json::object fields;
  if (options.mode != "auto") fields["mode"] = options.mode;
  if (command.count("--max-pause") > 0) {
    const auto pause = parse_duration(options.max_pause);
    if (!pause || *pause < core::kLeastMaxPause || *pause > core::kMostMaxPause)
      return failure("--max-pause " + options.max_pause + ": give 10ms to 60s, such as 300ms");
    fields["max_pause_ms"] = whole_ms(*pause);
  }
  if (command.count("--bandwidth") > 0) {
    auto rate = std::string_view(options.bandwidth);
    if (rate.ends_with("/s")) rate.remove_suffix(2);
    const auto mib = parse_mebibytes(rate);
    if (!mib || *mib == 0 || *mib > kMostBandwidthMib)
      return failure("--bandwidth " + options.bandwidth +
                     ": give 1MiB to 1TiB a second, such as 200MiB; leave it out for no limit");
    fields["bandwidth_mib"] = *mib;
  }
  for (const auto& [key, set] :
       {std::pair{"copy_storage", options.copy_storage}, std::pair{"dry_run", options.dry_run},
        std::pair{"detach", options.detach}, std::pair{"in_window", options.in_window}})
    if (set) fields[key] = true;
  return fields;
}

Result<json::object> migration_request(const CLI::App& command, const MigrateOptions& options) {
  auto fields = migration_fields(command, options);
  if (!fields) return fields;
  auto request = std::move(fields).value();
  const char* name = request.empty() ? "guest-migrate" : kNewMigrationCommand;
  request["do"] = name;
  request["by"] = who();
  request["patience_ms"] = kLongestMigrationWait.count();
  if (command.count("--timeout") == 0) {
    request["timeout_ms"] = "auto";
    return request;
  }
  const auto timeout = parse_up_to_a_day(options.timeout);
  if (!timeout)
    return failure("--timeout " + options.timeout +
                   ": give a time of at most a day, such as 90s, 10m or 2h");
  request[*timeout > kLongestMigrationWait ? "timeout_ms" : "patience_ms"] = whole_ms(*timeout);
  return request;
}

int migrate_guests(const std::string& socket, const CLI::App& command, MigrateOptions& options) {
  auto request = migration_request(command, options);
  if (!request) return fail(kUsage, "guest migrate " + request.error().message);
  auto& names = options.guests.names;
  if (names.empty())
    return fail(kUsage, options.guests.all
                            ? "guest migrate --all: name the host where they are to run"
                            : "guest migrate: name a guest, or several or --all and then the host");
  std::string to;
  if (options.guests.all || names.size() > 1) {
    to = std::move(names.back());
    names.pop_back();
    request.value()["to"] = to;
  } else {
    request.value()["do"] = kNewMigrationCommand;
  }
  GuestAction action{std::move(request).value(),
                     [to](const std::string& guest, const json::value& result, const Paint& paint) {
                       return find(result, {"possible"}) != nullptr
                                  ? print_dry_run(result, paint)
                                  : print_migrated(guest, to, result);
                     }};
  action.all = AllGuests::running;
  action.exit_code = [](const json::value& result) {
    return static_cast<int>(whole(result, "exit").value_or(kDone));
  };
  action.send = [&](const json::object& one) {
    return options.dry_run ? ask(socket, one, kDryRunTimeout + kMigrationAnswerMargin)
                           : follow_migration(socket, one);
  };
  return for_each_guest(socket, options.guests, action);
}

struct MigrationChoice {
  std::string about;
  int last{20};
  bool as_json{false};
};

CLI::App* add_about_one(CLI::App& migration, MigrationChoice& choice, const char* name,
                        const char* help) {
  auto* command = migration.add_subcommand(name, help);
  add_json_flag(*command, choice.as_json);
  command
      ->add_option("ID|GUEST", choice.about,
                   "A migration's id, or a guest for its present or last migration")
      ->required();
  return command;
}

}  // namespace

// The figures are for a person at a terminal: scripts get them from --json.
std::string print_migrated(const std::string& guest, const std::string& to,
                           const json::value& result) {
  const auto warning = field_text(result, "warning");
  const auto rest = warning.empty() ? "" : "warning: " + warning + "\n";
  if (field_text(result, "done") == "false") {
    const auto id = field_text(result, "id");
    return "guest " + guest + ": migration " + id + " is " + field_text(result, "state") +
           "; see `wardomctl migration show " + id + "`\n" + rest;
  }
  const auto how = field_text(result, "how");
  const auto summary = ::isatty(STDOUT_FILENO) == 1 ? migration_summary(result) : "";
  return "guest " + guest + " runs on " + field_text(result, "to", to.c_str()) +
         (how.empty() ? "" : ": " + how) + (summary.empty() ? "" : ": " + summary) + "\n" + rest;
}

void add_guest_migrate(CLI::App& guest, const std::string& socket, int& exit_code) {
  const auto options = std::make_shared<MigrateOptions>();
  auto* command = guest.add_subcommand("migrate", "Migrate running guests to another host");
  add_guest_choice(*command, options->guests, "Every running guest that Wardom manages")
      ->description("Guests, by name or UUID, and last the HOST; one guest alone: the best host");
  command
      ->add_option("--mode", options->mode,
                   "post-copy switches at once, and loses the guest if either host dies meanwhile")
      ->check(CLI::IsMember({"auto", "pre-copy", "post-copy"}))
      ->capture_default_str();
  command->add_option("--max-pause", options->max_pause,
                      "The longest pause (downtime) of the guest, such as 300ms");
  command->add_option("--bandwidth", options->bandwidth,
                      "Bandwidth limit per second, such as 200MiB");
  command->add_option("--timeout", options->timeout,
                      "It stays where it is if it takes longer; default: by the guest's size");
  command->add_flag("--copy-storage", options->copy_storage, "Copy the disks that are not shared");
  command->add_flag("--in-window", options->in_window, "Wait for a time window of wardom.toml");
  auto* dry_run =
      command->add_flag("--dry-run", options->dry_run,
                        "Only check whether it can migrate, where to, and how long that takes");
  command->add_flag("--detach", options->detach, "Print the migration's id, and do not wait for it")
      ->excludes(dry_run);
  command->callback([options, command, &socket, &exit_code] {
    exit_code = migrate_guests(socket, *command, *options);
  });
}

void add_migration_commands(CLI::App& migration, const std::string& socket, int& exit_code) {
  const auto choice = std::make_shared<MigrationChoice>();
  auto* list = migration.add_subcommand("list", "The domain's migrations: under way, and recent");
  add_json_flag(*list, choice->as_json);
  list->add_option("GUEST", choice->about, "Only this guest's");
  list->add_option("--last", choice->last, "So many of those that have ended")
      ->check(CLI::Range(0, 1000))
      ->capture_default_str();
  list->callback([choice, &socket, &exit_code] {
    exit_code = show(socket, choice->as_json,
                     {{"do", "migration-list"}, {"about", choice->about}, {"last", choice->last}},
                     print_migrations, kRecordsAnswerTimeout);
  });

  add_about_one(migration, *choice, "show", "One migration's progress or record")
      ->callback([choice, &socket, &exit_code] {
        exit_code =
            show(socket, choice->as_json, {{"do", "migration-show"}, {"about", choice->about}},
                 print_migration, kRecordsAnswerTimeout);
      });

  add_about_one(migration, *choice, "cancel",
                "Cancel a migration, unless its guest has switched hosts")
      ->callback([choice, &socket, &exit_code] {
        exit_code = show(
            socket, choice->as_json,
            {{"do", "migration-cancel"}, {"about", choice->about}, {"by", who()}},
            [](const json::value& result, const Paint&) {
              return "migration " + field_text(result, "id") + ": " + field_text(result, "how") +
                     "\n";
            },
            kCancelAnswerTimeout);
      });
}

}  // namespace wardom::ctl
