#include "agents/wardomctl/migration_commands.hpp"

#include <unistd.h>

#include <chrono>
#include <memory>
#include <string_view>
#include <utility>
#include <variant>

#include "agents/wardomctl/command.hpp"
#include "agents/wardomctl/guest_batch.hpp"
#include "agents/wardomctl/migration_follower.hpp"
#include "agents/wardomctl/migration_text.hpp"
#include "agents/wardomctl/print_dry_run.hpp"
#include "libha/config/values.hpp"
#include "libha/core/base/result.hpp"
#include "libha/core/model/migration.hpp"

namespace wardom::ctl {
namespace {

namespace json = boost::json;

// Each silent host may take three seconds, and so may each further page of a long list.
constexpr std::chrono::seconds kRecordsAnswerTimeout{20};
constexpr std::chrono::minutes kDryRunTimeout{2};

struct MigrateOptions {
  GuestChoice guests;
  std::string mode{"auto"};
  std::string max_pause;
  std::string timeout;
  std::string bandwidth;
  bool home{false};
  bool copy_storage{false};
  bool dry_run{false};
  bool detach{false};
  bool in_window{false};
};

// Only what an older wardomd would silently leave undone.
Result<api::MigrateRequest> migration_fields(const CLI::App& command,
                                             const MigrateOptions& options) {
  api::MigrateRequest fields{.home = options.home,
                             .copy_storage = options.copy_storage,
                             .dry_run = options.dry_run,
                             .detach = options.detach,
                             .in_window = options.in_window};
  if (options.mode != "auto")
    fields.mode =
        options.mode == "pre-copy" ? api::MigrateMode::pre_copy : api::MigrateMode::post_copy;
  if (command.count("--max-pause") > 0) {
    const auto pause = parse_duration(options.max_pause);
    if (!pause || *pause < core::kLeastMaxPause || *pause > core::kMostMaxPause)
      return failure("--max-pause " + options.max_pause + ": give 10ms to 60s, such as 300ms");
    fields.max_pause_ms.emplace(whole_ms(*pause));
  }
  if (command.count("--bandwidth") > 0) {
    auto rate = std::string_view(options.bandwidth);
    if (rate.ends_with("/s")) rate.remove_suffix(2);
    const auto mib = parse_mebibytes(rate);
    if (!mib || *mib == 0 || *mib > api::kMostMigrationBandwidthMib)
      return failure("--bandwidth " + options.bandwidth +
                     ": give 1MiB to 1TiB a second, such as 200MiB; leave it out for no limit");
    fields.bandwidth_mib = *mib;
  }
  return fields;
}

Result<void> set_migration_times(const CLI::App& command, const MigrateOptions& options,
                                 api::MigrateRequest& request) {
  request.patience_ms = kLongestMigrationWait;
  if (command.count("--timeout") == 0) {
    request.timeout_ms = api::MigrateTimeout::auto_;
    return success();
  }
  const auto timeout = parse_up_to_a_day(options.timeout);
  if (!timeout)
    return failure("--timeout " + options.timeout +
                   ": give a time of at most a day, such as 90s, 10m or 2h");
  if (const api::Milliseconds time{whole_ms(*timeout)}; time > kLongestMigrationWait)
    request.timeout_ms = time;
  else
    request.patience_ms = time;
  return success();
}

int migrate_guests(const std::string& socket, const CLI::App& command, MigrateOptions& options) {
  auto fields = migration_fields(command, options);
  if (!fields) return fail(kUsage, "guest migrate " + fields.error().message);
  auto& request = fields.value();
  const bool plain = mapping::write_object(request).empty();
  if (const auto timed = set_migration_times(command, options, request); !timed)
    return fail(kUsage, "guest migrate " + timed.error().message);
  auto& names = options.guests.names;
  if (names.empty() && !options.home)
    return fail(kUsage, options.guests.all
                            ? "guest migrate --all: name the host where they are to run"
                            : "guest migrate: name a guest, or several or --all and then the host");
  if (options.home && options.guests.all && !names.empty())
    return fail(kUsage, "guest migrate --all --home takes no host and no guest");
  if (!options.home && (options.guests.all || names.size() > 1)) {
    request.to = std::move(names.back());
    names.pop_back();
  }
  const auto print = [&](const std::string& guest, const json::value& result, const Paint& paint) {
    const auto reply = api::reply_in<api::MigrateGuest>(result);
    if (!reply) return reply.error().message + "\n";
    const auto* plan = std::get_if<api::MigrationDryRun>(&reply.value());
    return plan != nullptr ? print_dry_run(*plan, paint)
                           : print_migrated(guest, request.to.value_or(""), reply.value());
  };
  GuestAction action{plain && request.to ? api::request_of<api::MigrateGuest>(request, who())
                                         : api::request_of<api::RequestMigration>(request, who()),
                     print, options.home ? AllGuests::taken_over : AllGuests::running};
  action.exit_code = [](const json::value& result) -> int {
    const auto reply = api::reply_in<api::MigrateGuest>(result);
    if (!reply) return kFailed;
    const auto* plan = std::get_if<api::MigrationDryRun>(&reply.value());
    return plan != nullptr ? plan->exit : kDone;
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

template <class Output>
CLI::App* add_about_one(CLI::App& migration, MigrationChoice& choice, const char* name,
                        const char* help) {
  auto* command = migration.add_subcommand(name, help);
  add_json_flag<Output>(*command, choice.as_json);
  command
      ->add_option("ID|GUEST", choice.about,
                   "A migration's id, or a guest for its present or last migration")
      ->required();
  return command;
}

}  // namespace

// The figures are for a person at a terminal: scripts get them from --json.
std::string print_migrated(const std::string& guest, const std::string& to,
                           const api::MigrateReply& result) {
  const auto warning = std::visit([](const auto& one) { return printable(one.warning); }, result);
  const auto rest = warning.empty() ? "" : "warning: " + warning + "\n";
  auto host = to;
  std::string how;
  if (const auto* outcome = std::get_if<api::MigrationOutcome>(&result)) {
    const auto& record = outcome->migration.record;
    if (const auto id = printable(record.id); record.state != history::MigrationState::done)
      return "guest " + guest + ": migration " + id + " is " + mapping::word_of(record.state) +
             "; see `wardomctl migration show " + id + "`\n" + rest;
    host = printable(record.to);
    if (::isatty(STDOUT_FILENO) == 1) how = migration_summary(record);
  } else if (const auto* unrecorded = std::get_if<api::UnrecordedMigration>(&result)) {
    if (unrecorded->needless) host = printable(unrecorded->needless->to);
    how = printable(unrecorded->how);
  }
  return "guest " + guest + " runs on " + host + (how.empty() ? "" : ": " + how) + "\n" + rest;
}

void add_guest_migrate(CLI::App& guest, const std::string& socket, int& exit_code) {
  const auto options = std::make_shared<MigrateOptions>();
  auto* command = guest.add_subcommand("migrate", "Migrate running guests to another host");
  add_guest_choice<api::MigrationDryRun, api::MigrationOutcome, api::UnrecordedMigration>(
      *command, options->guests, "Every running guest that Wardom manages")
      ->description("Guests, by name or UUID, and last the HOST; one guest alone: the best host");
  command->add_flag("--home", options->home,
                    "No HOST: back to the domain from which they were taken over");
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
  add_json_flag<api::MigrationList>(*list, choice->as_json);
  list->add_option("GUEST", choice->about, "Only this guest's");
  list->add_option("--last", choice->last, "So many of those that have ended")
      ->check(CLI::Range(0, 1000))
      ->capture_default_str();
  list->callback([choice, &socket, &exit_code] {
    exit_code = show(
        call<api::ListMigrations>(socket, {choice->about, choice->last}, kRecordsAnswerTimeout),
        choice->as_json, print_migrations);
  });

  add_about_one<api::MigrationDetails>(migration, *choice, "show",
                                       "One migration's progress or record")
      ->callback([choice, &socket, &exit_code] {
        exit_code = show(call<api::ShowMigration>(socket, {choice->about}, kRecordsAnswerTimeout),
                         choice->as_json, print_migration);
      });

  add_about_one<api::MigrationOutcome>(migration, *choice, "cancel",
                                       "Cancel a migration, unless its guest has switched hosts")
      ->callback([choice, &socket, &exit_code] {
        exit_code =
            show(call<api::CancelMigration>(socket, {choice->about}, kCancelAnswerTimeout, who()),
                 choice->as_json, [](const api::MigrationOutcome& result, const Paint&) {
                   return "migration " + printable(result.migration.record.id) + ": " +
                          printable(result.how) + "\n";
                 });
      });
}

}  // namespace wardom::ctl
