#include "libha/admin/backup/restore.hpp"

#include <sys/stat.h>

#include <algorithm>
#include <boost/json.hpp>
#include <chrono>
#include <filesystem>
#include <set>
#include <utility>

#include "libha/adapters/libvirt/guestxml/disk_sources.hpp"
#include "libha/api/policy/guest_settings.hpp"
#include "libha/base/input/text.hpp"
#include "libha/base/proc/child.hpp"
#include "libha/base/text/join.hpp"
#include "libha/config/install_file.hpp"
#include "libha/control/client/call.hpp"
#include "libha/core/model/needs.hpp"

namespace wardom::backup {
namespace {

namespace json = boost::json;
using SettingKind = api::ValueForm::Kind;

constexpr std::chrono::seconds kDefineTimeout{60};

bool is_missing(const std::string& path) {
  std::error_code unknown;
  return std::filesystem::symlink_status(path, unknown).type() ==
         std::filesystem::file_type::not_found;
}

// What a guest had at the backup, and the definition that was found lacks. Empty: nothing. An image
// beneath a later snapshot is still a need.
std::string lost_data(const SavedGuest& saved, const rules::GuestChange& found,
                      const Config& config) {
  const auto has = [&](const std::string& one) { return std::ranges::contains(found.needs, one); };
  if (const auto* host = config.find_host(saved.disks_on.value_or(""));
      host != nullptr && !has(need::make(need::kBound, std::to_string(host->id.value))))
    return "its local disks on " + host->name;
  for (const auto& one : saved.needs)
    for (const auto kind : {need::kDisk, need::kDevice, need::kVolume, need::kState})
      if (one.starts_with(kind) && !has(one)) return input::printable(one.substr(kind.size()));
  for (const auto& disk : guestxml::network_disks(saved.xml))
    if (!std::ranges::contains(found.network_disks, disk)) return input::printable(disk);
  return {};
}

class Restorer {
 public:
  Restorer(const Backup& backup, const RestoreOptions& options, const rules::Ask& ask)
      : backup_(backup), options_(options), ask_(ask) {}

  Restored run(const rules::Progress& progress) {
    const auto exported = rules::ask_for<api::ExportRules>(ask_);
    if (!check_cluster(exported)) return result_;
    if (exported.heard == control::Heard::nobody) {
      if (write_files())
        end(kFailed,
            "no guest is restored yet, since wardomd does not run here: run `wardomctl setup`, "
            "which uses these files, and then this again. If the state volume is lost, run this "
            "with --new-volume PATH instead");
      return result_;
    }
    if (!choose_guests(*exported.reply)) return result_;
    if (!define_guests()) return without_definitions();
    auto plan = rules::plan_rules(ask_, listed_, options_.file);
    result_.outcome = std::move(plan.outcome);
    if (result_.outcome.code == kDone) check_data(plan.changes);
    if (result_.outcome.code != kDone || !write_files()) return without_definitions();
    if (!result_.defined.empty())
      result_.notes.emplace_back(
          "a guest that is defined from the backup has the disks of that time; check for newer "
          "snapshots before you start it");
    if (!options_.dry_run) result_.outcome = rules::apply_rules(ask_, plan.changes, progress);
    if (result_.outcome.code == kDone) result_.changes = std::move(plan.changes);
    note_guests_that_are_off();
    return result_;
  }

 private:
  bool end(int code, std::string error) {
    result_.outcome = {code, {std::move(error)}};
    return false;
  }

  bool check_cluster(const control::Called<api::ExportedRules>& exported) {
    if (exported.exit_code != kDone && exported.heard != control::Heard::nobody)
      return end(kFailed, exported.error);
    auto cluster = exported.reply ? exported.reply->cluster : "";
    if (const auto text = read_config_file(kDefaultConfigFile); text && cluster.empty())
      cluster = check_config(text.value()).config.cluster.name;
    if (!cluster.empty() && cluster != backup_.cluster)
      return end(kRefused, options_.file + " is a backup of cluster " + backup_.cluster +
                               ", and this host belongs to " + cluster + "; give one of " +
                               cluster);
    if (const auto domain = exported.reply ? exported.reply->domain : "";
        !domain.empty() && domain != backup_.domain)
      return end(kRefused, options_.file + " has the guests of domain " +
                               input::printable(backup_.domain) + ", and this host belongs to " +
                               domain + "; run this on a host of that domain");
    return true;
  }

  // A guest that runs has its current disks. One that is off may be an old copy.
  void check_data(const std::vector<rules::GuestChange>& changes) {
    const auto config = check_config(backup_.files.front().content).config;
    for (const auto& saved : backup_.guests) {
      const auto guest = std::ranges::find(changes, saved.uuid, &rules::GuestChange::uuid);
      if (guest == changes.end() || !guest->protects || !guest->is_defined ||
          running_.contains(guest->name))
        continue;
      const auto lost = lost_data(saved, *guest, config);
      if (lost.empty()) continue;
      result_.outcome.code = kRefused;
      result_.outcome.errors.push_back(
          "guest " + input::printable(guest->name) + " had " + lost +
          " at the backup, and would now start without; correct its definition or its storage. If "
          "it is right as it is, run `wardomctl guest protect " +
          shell_word(guest->name) + "` first");
    }
  }

  bool write_files() {
    if (options_.has_files) return true;
    const auto written = write_missing_files(backup_, options_.dry_run, result_);
    return written || end(kFailed, written.error().message);
  }

  bool choose_guests(const api::ExportedRules& exported) {
    const auto others = rules::ask_for<api::ListUnprotected>(ask_);
    if (others.exit_code != kDone) return end(kFailed, others.error);
    for (const auto& guest : others.reply->running) running_.insert(guest.name);
    std::set<std::string> recorded;
    for (const auto& guest : exported.guests) recorded.insert(guest.uuid);
    std::set<std::string> defined;
    for (const auto& guest : others.reply->guests) defined.insert(to_uuid(guest.uuid));
    std::set<std::string> names_in_use;
    for (const auto& guest : exported.guests) names_in_use.insert(guest.name);
    for (const auto& guest : others.reply->guests) names_in_use.insert(guest.name);
    std::set<std::string> left_out;
    std::vector<std::string> missing;
    std::vector<std::string> off_without_record;
    for (const auto& entry : backup_.guests) {
      auto guest = rules::exported_guest(entry);
      const bool is_pacemakers = entry.manager == Manager::pacemaker;
      const bool is_gone = !recorded.contains(guest.uuid) && !defined.contains(guest.uuid);
      if (is_pacemakers && !recorded.contains(guest.uuid)) {
        result_.notes.push_back(input::printable(guest.name) + " is Pacemaker's; run this again " +
                                "once Pacemaker has started it, to restore its rules");
      } else if (is_gone && names_in_use.contains(guest.name) &&
                 options_.missing != Missing::skip) {
        return end(kRefused, "the backup's " + input::printable(guest.name) +
                                 " is gone, and another guest has its name; give --missing skip "
                                 "to leave it out, or rename the other guest");
      } else if (!is_gone || options_.missing == Missing::define) {
        guest.is_defined = !is_gone || !options_.dry_run;
        if (is_gone) to_define_.push_back(&entry);
        if (!recorded.contains(guest.uuid) && !running_.contains(guest.name))
          off_without_record.push_back(input::printable(guest.name));
        listed_.push_back(std::move(guest));
        continue;
      } else {
        missing.push_back(input::printable(guest.name));
      }
      left_out.insert({guest.name, guest.uuid});
    }
    for (auto& guest : listed_)
      forget(guest.rules, SettingKind::guests,
             [&](const std::string& name) { return left_out.contains(name); });
    follow_host_changes();
    const bool all_answer = others.reply->silent.empty();
    if (!all_answer && !to_define_.empty())
      return end(kRefused,
                 "a host does not answer, and may have the guests that would be defined; start it, "
                 "or give --missing skip");
    if (!all_answer && !off_without_record.empty())
      return end(kRefused, some_names(off_without_record) + " may have a newer definition on " +
                               joined(others.reply->silent) +
                               "; start that host. If it is lost, check each guest's disks, and " +
                               "run `wardomctl guest protect GUEST --on HOST` first");
    note_guests_not_in_backup(*others.reply);
    return account_for(missing) && check_other_domains();
  }

  // A second copy would damage the guest's disks.
  bool check_other_domains() {
    if (to_define_.empty() || !options_.defined_elsewhere) return true;
    const auto elsewhere = options_.defined_elsewhere();
    for (const auto* guest : to_define_)
      if (const auto found = elsewhere.hosts.find(guest->uuid); found != elsewhere.hosts.end())
        return end(kRefused, input::printable(guest->name) + " is defined on " + found->second +
                                 " of another domain; give --missing skip to leave it there, or " +
                                 "undefine it there if that copy is not wanted");
    if (!elsewhere.silent.empty())
      result_.notes.push_back("hosts of other domains did not list their guests: " +
                              some_names(elsewhere.silent) + "; before you start a guest that " +
                              "is defined from the backup, check that they do not have it");
    return true;
  }

  void note_guests_not_in_backup(const api::UnprotectedGuests& unprotected) {
    std::set<std::string> saved;
    for (const auto& guest : backup_.guests) saved.insert(guest.uuid);
    std::vector<std::string> names;
    for (const auto& guest : unprotected.guests)
      if (!saved.contains(to_uuid(guest.uuid))) names.push_back(input::printable(guest.name));
    if (!names.empty())
      result_.notes.push_back(
          "not in the backup, so neither protected nor started: " + some_names(names) +
          "; see `wardomctl guest list --unprotected`, and protect those that "
          "are newer than the backup");
  }

  // In every setting of that kind.
  template <class Test>
  static void forget(json::object& rules, SettingKind kind, const Test& is_gone) {
    for (const auto& setting : api::guest_settings()) {
      auto* names = rules.find(setting.key);
      if (setting.form.kind != kind || names == rules.end() || !names->value().is_array()) continue;
      auto& list = names->value().get_array();
      const auto gone = std::ranges::remove_if(list, [&](const json::value& name) {
        return name.is_string() && is_gone(std::string(name.get_string()));
      });
      list.erase(gone.begin(), gone.end());
    }
  }

  // A renamed host has kept its id.
  void rename_hosts(json::object& rules, const Config& then, const Config& now) {
    for (const auto& setting : api::guest_settings()) {
      auto* names = rules.if_contains(setting.key);
      if (setting.form.kind != SettingKind::hosts || names == nullptr || !names->is_array())
        continue;
      for (auto& name : names->get_array()) {
        const auto* old =
            name.is_string() ? then.find_host(std::string(name.get_string())) : nullptr;
        if (old == nullptr || now.find_host(old->name) != nullptr) continue;
        const auto* host = now.find_host(old->id);
        if (host == nullptr) continue;
        name = host->name;
        auto note = host->name + " has the id of the backup's host " + input::printable(old->name) +
                    ", so rules about that host apply to it";
        if (!std::ranges::contains(result_.notes, note)) result_.notes.push_back(std::move(note));
      }
    }
  }

  void follow_host_changes() {
    const auto config = load_config(kDefaultConfigFile);
    if (!config) return;
    const auto saved = check_config(backup_.files.front().content).config;
    for (auto& guest : listed_) rename_hosts(guest.rules, saved, config.value());
    std::set<std::string> removed;
    for (auto& guest : listed_)
      forget(guest.rules, SettingKind::hosts, [&](const std::string& name) {
        if (config.value().find_host(name) != nullptr) return false;
        removed.insert(input::printable(name));
        return true;
      });
    for (const auto& name : removed)
      result_.notes.push_back("wardom.toml has no host " + name +
                              ", so no guest prefers or avoids it");
  }

  bool account_for(const std::vector<std::string>& missing) {
    if (missing.empty()) return true;
    if (options_.missing == Missing::refuse)
      return end(kRefused, "no host of this domain that answers has " + some_names(missing) +
                               "; give --missing skip to leave them out, or --missing define to "
                               "define them on this host as they were at the backup");
    result_.notes.push_back("left out, since no host of this domain has them: " +
                            some_names(missing));
    return true;
  }

  // Left behind, they would count as guests that this host has.
  Restored without_definitions() {
    if (options_.dry_run) return result_;
    const auto defined = std::exchange(result_.defined, {});
    for (std::size_t at = 0; at < defined.size(); ++at)
      if (proc::run_child({"virsh", "-c", "qemu:///system", "undefine", "--keep-nvram",
                           "--keep-tpm", to_define_[at]->uuid},
                          kDefineTimeout)
              .code != 0)
        result_.defined.push_back(defined[at]);
    return result_;
  }

  bool define_guests() {
    for (const auto* guest : to_define_) {
      const auto name = input::printable(guest->name);
      if (options_.dry_run) {
        result_.defined.push_back(name);
        continue;
      }
      const auto ran = proc::run_child({"virsh", "-c", "qemu:///system", "define", "/dev/stdin"},
                                       kDefineTimeout, guest->xml);
      if (ran.code != 0)
        return end(kFailed, "libvirt does not define " + name + ": " +
                                input::printable(input::trim(ran.said)));
      result_.defined.push_back(name);
    }
    return true;
  }

  void note_guests_that_are_off() {
    std::set<std::string> ran;
    for (const auto& guest : backup_.guests)
      if (guest.wanted == Wanted::running && !running_.contains(guest.name)) {
        ran.insert(guest.uuid);
        if (guest.manager == Manager::wardom &&
            std::ranges::contains(listed_, guest.uuid, &rules::ListedGuest::uuid))
          result_.ran.push_back(guest.uuid);
      }
    std::vector<std::string> off;
    for (const auto& change : result_.changes)
      if (change.protects && ran.contains(change.uuid)) off.push_back(shell_word(change.name));
    if (!off.empty() && !options_.starts)
      result_.notes.push_back(
          "guests that ran at the backup are off; to start them: wardomctl "
          "guest start " +
          joined(off, " "));
  }

  const Backup& backup_;
  const RestoreOptions& options_;
  const rules::Ask& ask_;
  std::vector<rules::ListedGuest> listed_;
  std::vector<const SavedGuest*> to_define_;
  std::set<std::string> running_;  // names of guests that are not protected
  Restored result_;
};

}  // namespace

Result<void> write_missing_files(const Backup& backup, bool dry_run, Restored& result) {
  for (const auto& file : backup.files) {
    if (!is_missing(file.path)) {
      if (const auto text = read_config_file(file.path); !text || text.value() != file.content)
        result.notes.push_back(file.path + " differs from the backup's, and stays as it is");
      continue;
    }
    const bool is_private = file.secret || file.path == kDefaultConfigFile;
    const auto written =
        dry_run      ? success()
        : is_private ? install_secret(file.path, file.content)
                     : install_file(file.path, file.content, S_IRUSR | S_IWUSR | S_IRGRP | S_IROTH);
    if (!written) return written.error();
    result.written.push_back(file.path);
  }
  for (const auto& file : files_to_save(check_config(backup.files.front().content).config))
    if (is_missing(file.path) && !std::ranges::contains(result.written, file.path))
      result.notes.push_back(file.path + " is missing, and the backup does not hold it");
  return success();
}

Restored restore(const Backup& backup, const RestoreOptions& options, const rules::Ask& ask,
                 const rules::Progress& progress) {
  return Restorer(backup, options, ask).run(progress);
}

}  // namespace wardom::backup
