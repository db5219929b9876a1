#include "agents/wardomctl/key_command.hpp"

#include <iostream>
#include <memory>
#include <thread>

#include "agents/wardomctl/command.hpp"
#include "agents/wardomctl/print.hpp"

namespace wardom::ctl {
namespace {

using api::KeyStage;
using Clock = std::chrono::steady_clock;

constexpr std::chrono::milliseconds kKeyLookInterval{200};
constexpr int kKeyWaitSeconds = 60;
constexpr int kKeyWaitMostSeconds = 24 * 60 * 60;

struct KeyOptions {
  const std::string& socket;
  int& exit_code;
  bool prepared{false};
  bool give_up{false};
  int wait_s{kKeyWaitSeconds};
  bool as_json{false};
};

// One line: what is going on, and what it waits for.
std::string progress(const api::KeyStatus& status) {
  std::string line = status.stage == KeyStage::sending   ? "sends with the next key"
                     : status.stage == KeyStage::waiting ? "hands out the next key"
                                                         : "has one key";
  if (!status.waits_for.empty()) line += ", waits for " + joined(status.waits_for);
  if (status.trouble) line += ": " + *status.trouble;
  return printable(line);
}

int ended(const KeyOptions& options, const control::Called<api::KeyStatus>& status,
          const std::string& was, const std::string& target) {
  const auto now = status.reply->present.value_or("");
  if (options.as_json) std::cout << status.result << "\n";
  if (options.give_up) {
    if (now != was) return fail(kFailed, "the change had come too far: the key is " + now + " now");
    if (!options.as_json) std::cout << "given up; the key is " << now << ", as before\n";
    return kDone;
  }
  if (now == was)
    return fail(kFailed, "the change was given up by somebody; the key is " + now + ", as before");
  if (now != target)
    return fail(kFailed, "somebody else changed the key at the same time, to " + now);
  if (!options.as_json)
    std::cout << "the key is " << now << " now, and was " << was
              << "; every host that is up sends with it\n";
  return kDone;
}

// It is written, or waits for its turn to be: no word of its end yet.
bool goes_on(const api::KeyStatus& status) {
  return status.stage == KeyStage::waiting || status.stage == KeyStage::sending;
}

// The change goes on by itself: this only looks until it has ended.
int watch(const KeyOptions& options, const std::string& was, const std::string& target) {
  const auto until = Clock::now() + std::chrono::seconds(options.wait_s);
  std::string told;
  while (true) {
    const auto answer = call<api::GetKeyStatus>(options.socket, {}, kAskPatience);
    if (answer.reply && !goes_on(*answer.reply)) return ended(options, answer, was, target);
    if (options.wait_s == 0) {
      if (options.as_json)
        std::cout << answer.result << "\n";
      else
        std::cout << (options.give_up ? "asked to give it up" : "asked for")
                  << "; `wardomctl key status` tells how far it is\n";
      return kDone;
    }
    const auto line = answer.reply ? progress(*answer.reply) : answer.error;
    if (line != told) std::cerr << (told = line) << "\n";
    if (Clock::now() >= until)
      return fail(kFailed, "not ended within " + std::to_string(options.wait_s) +
                               " s; it goes on by itself: `wardomctl key status`" +
                               (answer.reply && answer.reply->stage == KeyStage::sending
                                    ? ""
                                    : "; `wardomctl key rotate --give-up` takes it back, as long "
                                      "as it waits"));
    std::this_thread::sleep_for(kKeyLookInterval);
  }
}

int rotate(const KeyOptions& options) {
  const auto before = call<api::GetKeyStatus>(options.socket, {}, kAskPatience);
  if (before.exit_code != kDone) return fail(before.exit_code, before.error);
  const auto was = before.reply->present.value_or("");
  const auto answer =
      options.give_up
          ? call<api::GiveUpKey>(options.socket, {}, kAskPatience, who())
          : call<api::RotateKey>(options.socket, {options.prepared}, kAskPatience, who());
  if (answer.exit_code != kDone) return fail(answer.exit_code, answer.error);
  return watch(options, was, answer.reply->next.value_or(""));
}

std::string print_key(const api::KeyStatus& status, const Paint& paint) {
  std::string out = "present  " + status.present.value_or("") + "\n";
  const auto trouble = status.trouble ? "trouble  " + printable(*status.trouble) + "\n" : "";
  if (status.stage == KeyStage::none)
    return out + (trouble.empty() ? "no change is under way here\n" : trouble);
  out += "next     " + status.next.value_or("") + "\n";
  out += status.stage == KeyStage::held
             ? "state    a next key is stored, and nobody wants it; `wardomctl key rotate` "
               "changes to it, with --prepared if it was put there by hand\n" + trouble
             : "state    " + progress(status) + "\n";
  TextTable table({"HOST", "IN RING", "HOLDS NEXT", "SENDS NEXT"});
  const auto yes = [](bool is) {
    return is ? TextCell{"yes", Colour::good} : TextCell{"no", Colour::warning};
  };
  for (const auto& host : status.hosts)
    table.add(
        {{printable(host.name)}, yes(host.in_ring), yes(host.holds_next), yes(host.sends_next)});
  return out + "\n" + table.print(paint);
}

}  // namespace

void add_key_commands(CLI::App& app, const std::string& socket, int& exit_code) {
  const auto options = std::make_shared<KeyOptions>(KeyOptions{socket, exit_code});
  auto* key = app.add_subcommand("key", "The cluster's key");
  key->require_subcommand(1);
  auto* status =
      key->add_subcommand("status", "Show the key in use, and the progress of a rotation");
  add_json_flag<api::KeyStatus>(*status, options->as_json);
  status->callback([options] {
    options->exit_code = show(call<api::GetKeyStatus>(options->socket, {}, kAskPatience),
                              options->as_json, print_key);
  });
  auto* rotate_ = key->add_subcommand(
      "rotate", "Change the key on every host of the domain while everything runs");
  add_json_flag<std::optional<api::KeyStatus>>(*rotate_, options->as_json);
  auto* prepared = rotate_->add_flag(
      "--prepared", options->prepared,
      "Change to the key that lies on every host already, in the present one's file name with "
      "`.next` behind it: for a key that others may know, since without this the next key travels "
      "under the present one");
  rotate_->add_flag("--give-up", options->give_up,
                    "Keep the present key after all; only until every host holds the next one")
      ->excludes(prepared);
  rotate_
      ->add_option("--wait", options->wait_s,
                   "Seconds to wait; the change continues by itself after that")
      ->check(CLI::Range(0, kKeyWaitMostSeconds))
      ->capture_default_str();
  rotate_->callback([options] { options->exit_code = rotate(*options); });
}

}  // namespace wardom::ctl
