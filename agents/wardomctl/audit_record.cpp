#include "agents/wardomctl/audit_record.hpp"

#include <unistd.h>

#include <cstdint>
#include <iostream>
#include <memory>
#include <optional>
#include <vector>

#include "agents/wardomctl/command.hpp"
#include "libha/base/text/join.hpp"
#include "libha/config/config.hpp"
#include "libha/control/client/client.hpp"
#include "libha/control/client/operation.hpp"
#include "libha/features/audit/trail/journal.hpp"
#include "libha/features/audit/trail/own_chain.hpp"

namespace wardom::ctl {
namespace {

// wardomd names the chain, and may have been given another name than the machine's.
std::string audited_host(const audit::Folder& folder) {
  if (const auto own = folder.own()) return own->host;
  const auto config = load_config(kDefaultConfigFile);
  const auto* self = config ? own_host(config.value(), own_name()) : nullptr;
  return self == nullptr ? own_name() : self->name;
}

void record_direct(audit::Entry entry, const audit::RequestLink& link) {
  const audit::Folder folder(audit::kDefaultFolder);
  const auto host = audited_host(folder);
  entry.unix_ms = audit::now_ms();
  // Where Wardom is not installed, or for another user than root, there is only the journal.
  if (::geteuid() == 0 && ::access(folder.root().parent_path().c_str(), F_OK) == 0) {
    const auto appended =
        audit::append_own(folder, {host, audit::this_installation()}, {{entry, link}});
    for (const auto& added : appended.added) audit::send_to_journal(added, host);
    if (appended.taken == 0)
      std::cerr << "wardomctl: warning: this is not on the audit trail: " << appended.error << "\n";
  }
  audit::send_to_journal(entry, host);
}

}  // namespace

int audited(const std::string& action, const std::string& subject, const std::string& detail,
            const std::function<int()>& run) {
  const auto person = who();
  audit::Entry entry{.kind = audit::Kind::direct,
                     .user = person.substr(0, person.rfind(" as ")),
                     .uid = ::getuid(),
                     .role = ::geteuid() == 0 ? "root" : "",
                     .action = action,
                     .subject = subject,
                     .detail = detail,
                     .result = audit::Outcome::requested};
  const auto link = std::make_shared<std::uint64_t>();
  record_direct(entry, link);
  // The first is one host's part of a push; during the second there is no domain to tell.
  std::optional<RunningOperation> operation;
  if (action != "config-apply" && action != "setup") operation.emplace(action);
  const int exit_code = run();
  entry.result = audit::outcome_of(exit_code);
  if (exit_code != kDone) entry.error = last_failure();
  record_direct(entry, link);
  return exit_code;
}

int audited(const CLI::App& command, const std::function<int()>& run) {
  std::vector<std::string> words;
  for (const auto* at = &command; at->get_parent() != nullptr; at = at->get_parent())
    words.insert(words.begin(), at->get_name());
  std::string subject;
  std::vector<std::string> options;
  for (const auto* option : command.get_options()) {
    const auto name = option->get_name();
    if (option->count() == 0 || name == "--json") continue;
    if ((name == "--dry-run" || name == "--print") && option->as<bool>()) return run();
    const auto values = joined(option->results(), ",");
    if (!option->nonpositional() && subject.empty())
      subject = values;
    else if (option->get_expected_max() == 0)
      options.push_back(name);
    else
      options.push_back(std::string(name).append("=").append(values));
  }
  return audited(joined(words, "-"), subject, joined(options, " "), run);
}

}  // namespace wardom::ctl
