#include "agents/wardomctl/guest_wishes.hpp"

#include <boost/json.hpp>

#include "libha/core/model/failures.hpp"

namespace wardom::ctl {
namespace {

namespace json = boost::json;

// What becomes of the guest when it fails by itself, while its host lives.
void add_failure_options(CLI::App& command, WishOptions& options) {
  const auto add = [&](Failure failure, const char* flag, const std::string& help) {
    auto words = core::failure_words(failure);
    words.emplace_back("default");
    command
        .add_option(flag, options.on_failure[static_cast<std::size_t>(failure)],
                    help + "; default: guests." + core::key_of(failure) + " of wardom.toml")
        ->check(CLI::IsMember(words));
  };
  add(Failure::crash, "--on-crash", "When it crashes while its host lives");
  add(Failure::io_error, "--on-io-error", "When a disk fails and QEMU has paused it");
  add(Failure::shutdown, "--on-shutdown", "When it shuts down from inside");
  command.add_option("--alive-when", options.words["alive_when"],
                     "It hangs when this stops answering, and its disks and network are idle: "
                     "agent, tcp:ADDRESS:PORT, or none");
  command.add_option("--on-hang", options.words["on_hang"], "When it hangs; default: restart")
      ->check(CLI::IsMember({"restart", "elsewhere", "leave"}));
}

void put_failures(const WishOptions& options, json::object& request) {
  for (auto failure : core::kFailureKinds)
    if (const auto& word = options.on_failure[static_cast<std::size_t>(failure)]; !word.empty())
      request[core::key_of(failure)] = word;
}

// Where a guest goes, and when it starts.
void add_rules(CLI::App& command, WishOptions& options) {
  const auto list = [&](const char* flag, const char* key, const char* help) {
    command.add_option(flag, options.rules[key], help)->delimiter(',')->allow_extra_args(false);
  };
  list("--prefer", "prefer",
       "Hosts that it goes to before all others; these lists take the place "
       "of what was said before, and the word none empties one");
  list("--avoid", "avoid", "Hosts that it never goes to");
  list("--apart", "apart", "Anti-affinity groups: no two guests of one run on the same host");
  command.add_flag("--soft,!--hard", options.soft,
                   "Whether it runs beside its --apart groups where it would otherwise wait");
  command
      .add_option("--apart-by", options.words["apart_by"],
                  "Keep it apart not only by host, but by the hosts' labels that begin so, "
                  "such as rack-; or none")
      ->type_name("PREFIX");
  command
      .add_option("--together", options.words["together"],
                  "An affinity group, whose guests share a host where there is room; or none")
      ->type_name("GROUP");
  list("--label", "labels", "Labels that its host must have, by wardom.toml");
  list("--after", "after", "Guests that are to be up before it starts, when they start anew too");
  command.add_option("--up-when", options.up_when,
                     "When it counts as up for those that start after it: started, agent (its "
                     "guest agent answers), tcp:ADDRESS:PORT, or a time that it has run, as 30s");
}

void put_rules(const CLI::App& command, const WishOptions& options, json::object& request) {
  for (const auto& [key, words] : options.rules) {
    if (command.count("--" + (key == "labels" ? std::string("label") : key)) == 0) continue;
    const bool none = words == std::vector<std::string>{"none"};
    request[key] = none ? json::array() : json::value_from(words);
  }
  if (!options.up_when.empty()) request["up_when"] = options.up_when;
  if (command.count("--soft") != 0) request["soft"] = options.soft;
  for (const auto& [key, word] : options.words)
    if (!word.empty()) request[key] = word;
}

void add_migration_settings(CLI::App& command, WishOptions& options) {
  command.add_option("--max-pause", options.max_pause,
                     "The longest pause that a live migration may aim for, as 300ms; default: "
                     "migration.max_pause of wardom.toml");
  command
      .add_option("--post-copy", options.post_copy,
                  "Whether it may migrate by post-copy; default: migration.post_copy of "
                  "wardom.toml")
      ->check(CLI::IsMember({"on", "off", "default"}));
  command.add_option("--pinned", options.pinned, "Keep balancing from migrating it")
      ->check(CLI::IsMember({"yes", "no"}));
}

}  // namespace

void add_wish_options(CLI::App& command, WishOptions& options) {
  constexpr int kPriorityLimit = 1000;
  command.add_option("--priority", options.priority, "Higher starts first")
      ->check(CLI::Range(-kPriorityLimit, kPriorityLimit));
  add_failure_options(command, options);
  command
      .add_option("--storage-fence", options.storage_fence,
                  "Whether it may restart once Ceph bars its host, which may still run it")
      ->check(CLI::IsMember({"yes", "no"}));
  add_rules(command, options);
  add_migration_settings(command, options);
}

void put_wishes(const CLI::App& command, const WishOptions& options, json::object& request) {
  if (command.count("--priority") != 0) request["priority"] = options.priority;
  if (!options.isolation.empty()) request["isolation"] = options.isolation;
  put_failures(options, request);
  put_rules(command, options, request);
  if (!options.max_pause.empty()) request["max_pause"] = options.max_pause;
  if (!options.post_copy.empty()) request["post_copy"] = options.post_copy;
  if (!options.pinned.empty()) request["pinned"] = options.pinned == "yes";
  if (!options.storage_fence.empty()) request["storage_fence"] = options.storage_fence == "yes";
}

}  // namespace wardom::ctl
