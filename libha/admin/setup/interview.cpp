#include "libha/admin/setup/interview.hpp"

#include <algorithm>
#include <boost/json/value_from.hpp>
#include <functional>
#include <iterator>

#include "libha/admin/setup/bmc_interview.hpp"
#include "libha/admin/setup/ceph_interview.hpp"
#include "libha/admin/setup/config_text.hpp"
#include "libha/admin/setup/existing_config.hpp"
#include "libha/admin/setup/volume_copy.hpp"
#include "libha/admin/setup/volume_rules.hpp"
#include "libha/base/input/text.hpp"
#include "libha/config/values.hpp"

namespace wardom::setup {
namespace {

constexpr std::size_t kMaxDisksShown = 20;
constexpr std::chrono::minutes kMaxLLate{60};
constexpr std::chrono::seconds kMinLLate{1};
constexpr std::chrono::minutes kZerosTimeout{20};

// The usual L_late for the hosts' storage.
std::chrono::seconds usual_l_late(const Cluster& cluster) {
  return std::chrono::seconds{cluster.any(std::mem_fn(&HostFacts::has_network_mounts)) ? 30 : 10};
}

std::string default_migration_uri(const Cluster& cluster) {
  const auto all_listen_for = [&](const char* transport) {
    return cluster.all([&](const HostFacts& host) {
      return std::ranges::contains(host.libvirt_transports, transport);
    });
  };
  if (all_listen_for("tls")) return "qemu+tls://{name}/system";
  if (all_listen_for("tcp")) return "qemu+tcp://{address}/system";
  // Where names resolve, people use them, and known_hosts has the keys under them.
  const bool by_name = cluster.all([](const HostFacts& host) { return host.resolves_peer; });
  return by_name ? "qemu+ssh://{name}/system" : "qemu+ssh://{address}/system";
}

class Interview {
 public:
  Interview(const Options& options, const Cluster& cluster, Hosts& hosts, const Dialogue& dialogue,
            const std::string& fresh_uuid)
      : options_(options), cluster_(cluster), hosts_(hosts), dialogue_(dialogue) {
    goal_.volume_uuid = fresh_uuid;
    goal_.overwrite = options.overwrite && !cluster.any(std::mem_fn(&HostFacts::runs_wardom));
    l_late_ = std::to_string(usual_l_late(cluster).count()) + "s";
  }

  Outcome<Goal> run() {
    for (const auto& text : options_.settings) {
      const auto setting = setting_of(text, cluster_);
      if (!setting)
        return stop(kUsage, "--set " + input::printable(text) + ": " + setting.error().message);
      choices_.settings.push_back(setting.value());
    }
    if (options_.overwrite && !goal_.overwrite) goal_.notes.push_back(overwrite_hint(cluster_));
    if (goal_.overwrite)
      if (const auto allowed = check_replaceable(cluster_); !allowed)
        return refusal({"--overwrite: " + allowed.error().message});
    const auto existing = goal_.overwrite ? std::string() : existing_config(cluster_);
    if (!existing) return existing.as_failure();
    const auto done = existing.value().empty() ? ask_everything() : go_on_with(existing.value());
    if (!done) return done.as_failure();
    goal_.pacemaker = pacemaker_ == "yes";
    if (!volume_doubt_.empty()) goal_.notes.push_back(volume_doubt_);
    if (const auto why = why_too_short(std::chrono::milliseconds{goal_.l_late_ms}); !why.empty())
      goal_.notes.push_back("L_late is " + l_late_ + ": " + why);
    return goal_;
  }

 private:
  Outcome<void> go_on_with(const std::string& text) {
    goal_.config_text = text;
    if (auto agree = check_flags_agree(options_, choices_.settings, cluster_, text); !agree)
      return agree;
    const auto config = check_config(text).config;
    if (const auto taken = take_volume(config); !taken)
      return refusal({config.volume.path.string() + ": " + taken.error().message});
    if (auto read = read_given_files(config); !read) return read;
    if (auto tried = try_given_files(cluster_, hosts_, text, goal_.given_files); !tried)
      return tried;
    // A run that is to do without Pacemaker disables it before it writes the file.
    pacemaker_ = uses_pacemaker() || cluster_.any(has_pacemaker) ? "yes" : "no";
    if (auto asked = ask_l_late(false); !asked) return asked;
    return ask_pacemaker(false);
  }

  Outcome<void> read_given_files(const Config& config) {
    for (const auto& host : config.hosts) {
      if (!host.bmc) continue;
      if (options_.bmc_password_file) {
        auto bmc = *host.bmc;
        bmc.password_file = *options_.bmc_password_file;
        const auto password = load_bmc_password(bmc);
        if (!password) return stop(kUsage, "--bmc-password-file " + password.error().message);
        goal_.given_files[host.bmc->password_file] = password.value() + "\n";
      }
      if (options_.bmc_ca_file && !host.bmc->ca_file.empty()) {
        const auto ca = read_ca_file(*options_.bmc_ca_file);
        if (!ca) return stop(kUsage, "--bmc-ca-file: " + ca.error().message);
        goal_.given_files[host.bmc->ca_file] = ca.value();
      }
    }
    return success();
  }

  Outcome<void> ask_everything() {
    const auto& links = cluster_.members.front().addresses;
    choices_.mgmt_link = links.begin()->first;
    choices_.storage_link = std::next(links.begin())->first;
    // Faults of --set show before the first question. Some keys depend on these two answers.
    auto draft = choices_;
    static_cast<void>(one_of(kProfiles, draft.profile)(options_.profile.value_or("default")));
    draft.migration_uri = choices_.migration_uri = default_migration_uri(cluster_);
    // Keys of [[report]] need a receiver.
    if (options_.alerts) {
      if (auto asked = ask_alerts(); !asked) return asked;
      draft.alerts = choices_.alerts;
    }
    if (const auto config = config_of(cluster_, draft); !config)
      return stop(kUsage, (options_.settings.empty() ? "corosync.conf: " : "--set: ") +
                              config.error().message);
    choices_.profile = draft.profile;
    pacemaker_ = uses_pacemaker() ? "yes" : "no";

    if (auto asked = ask_volume(); !asked) return asked;
    if (auto asked = ask_for_ceph(options_, dialogue_, choices_); !asked) return asked;
    if (auto asked = ask_the_rest(false); !asked) return asked;
    const auto doubts = ask_for_bmcs(options_, cluster_, hosts_, dialogue_, choices_);
    if (!doubts) return doubts.as_failure();
    goal_.notes = doubts.value();
    if (auto asked = ask_protect_new(); !asked) return asked;
    if (auto asked = ask_alerts(); !asked) return asked;
    if (auto asked = ask_mail_server(); !asked) return asked;
    if (is_unstable_name(choices_.volume))
      goal_.notes.push_back(choices_.volume + " may be another disk after a reboot; a name in " +
                            "/dev/disk/by-id stays the same");
    while (dialogue_.has_person()) {
      dialogue_.say(summary());
      const auto keep = dialogue_.agrees("Keep these settings?", true,
                                         "yes shows the plan; nothing is changed yet. no asks for "
                                         "each setting, and `?` then explains it.");
      if (!keep) return keep.as_failure();
      if (keep.value()) break;
      if (auto asked = ask_the_rest(true); !asked) return asked;
    }
    choices_.volume_uuid = goal_.volume_uuid;
    goal_.config_text = config_text(cluster_, choices_);
    if (!choices_.bmc_password.empty())
      goal_.given_files[kBmcPasswordFile] = choices_.bmc_password + "\n";
    if (!choices_.bmc_ca.empty()) goal_.given_files[kBmcCaFile] = choices_.bmc_ca;
    if (!choices_.ceph_key.empty()) goal_.given_files[kCephKeyFile] = choices_.ceph_key + "\n";
    return success();
  }

  // --- the volume

  Result<void> take_volume(const Config& config) {
    const auto views = hosts_.ask_all<VolumeView>("volume", config.volume.path.c_str());
    if (!views) return views.error();
    const auto view = judge_volume(cluster_, config, views.value());
    if (!view) return view.error();
    // No text yet: setup is making the file.
    if (auto kept = goal_.config_text.empty()
                        ? check_keeps_hosts(config, view.value())
                        : check_leaves_no_host(cluster_, config, views.value());
        !kept)
      return kept;
    const auto doubt = check_is_no_copy(cluster_, hosts_, config, views.value());
    if (!doubt) return doubt.error();
    if (auto zeros = check_zeros(config, view.value()); !zeros) return zeros;
    goal_.volume = view.value();
    volume_doubt_ = doubt.value();
    if (!is_formatted()) return success();
    goal_.volume_uuid = goal_.volume.uuid;
    l_late_ = std::to_string(goal_.volume.l_late_ms) + "ms";
    if (l_late_.ends_with("000ms")) l_late_ = std::to_string(goal_.volume.l_late_ms / 1000) + "s";
    return success();
  }

  // A view is of a volume's ends only.
  Result<void> check_zeros(const Config& config, const VolumeView& view) {
    if (!view.uuid.empty() || view.bytes == 0) return success();
    const auto order = volume_order(config, view, goal_.volume_uuid, 0);
    if (!order) return order.error();
    const auto replies =
        hosts_.call({{0, "zeros", boost::json::value_from(order.value()), kZerosTimeout}});
    if (!replies.front()) return failure(replies.front().error().message);
    return success();
  }

  [[nodiscard]] bool is_formatted() const { return !goal_.volume.uuid.empty(); }

  std::vector<std::string> offer_disks() {
    std::vector<std::string> paths;
    if (!dialogue_.has_person() || options_.volume) return paths;
    const auto of_hosts = hosts_.ask_all<Disks>("disks", nullptr);
    const auto disks = of_hosts ? common_disks(of_hosts.value()) : Disks{};
    dialogue_.say(disks.empty() ? "No empty disk was found that all hosts see."
                                : "Empty disks that all hosts see:");
    for (const auto& [path, bytes] : disks) {
      paths.push_back(path);
      dialogue_.say("  " + std::to_string(paths.size()) + "  " + input::printable(path) + "  " +
                    mebibytes_text(bytes));
      if (paths.size() == kMaxDisksShown) break;
    }
    return paths;
  }

  Outcome<void> ask_volume() {
    const auto disks = offer_disks();
    const auto accept = [&](const std::string& answer) -> Result<void> {
      auto draft = choices_;
      draft.volume = answer;
      for (std::size_t at = 0; at < disks.size(); ++at)
        if (answer == std::to_string(at + 1)) draft.volume = disks[at];
      const auto config = config_of(cluster_, draft);
      if (!config) return config.error();
      if (auto taken = take_volume(config.value()); !taken) return taken;
      choices_ = draft;
      return success();
    };
    return dialogue_.settle({"--volume",
                             disks.empty() ? "State volume, a shared block device or file"
                                           : "State volume, by its number or as a path",
                             options_.volume},
                            accept);
  }

  // --- what has a default. `again`: the person wants to change it, so flags no longer count.

  [[nodiscard]] static Question question(const char* flag, const std::string& prompt,
                                         const Given& given, const std::string& fallback,
                                         bool again) {
    return {flag, prompt, again ? Given{} : given, fallback, again};
  }

  Outcome<void> ask_the_rest(bool again) {
    for (const auto ask : {&Interview::ask_links, &Interview::ask_profile, &Interview::ask_watchdog,
                           &Interview::ask_l_late, &Interview::ask_health,
                           &Interview::ask_migration, &Interview::ask_pacemaker})
      if (auto asked = (this->*ask)(again); !asked) return asked;
    return success();
  }

  // Takes the changed choices if they make a good file.
  Result<void> take(const Choices& draft) {
    if (const auto config = config_of(cluster_, draft); !config) return config.error();
    choices_ = draft;
    return success();
  }

  [[nodiscard]] std::string link_text(unsigned link) const {
    const auto& first = cluster_.members.front();
    return std::to_string(link) + " (" + first.name() + " has " + first.addresses.at(link) + ")";
  }

  Outcome<void> ask_links(bool again) {
    std::vector<std::string> numbers;
    std::vector<std::string> described;
    for (const auto& link : cluster_.members.front().addresses) {
      numbers.push_back(std::to_string(link.first));
      described.push_back(link_text(link.first));
    }
    auto mgmt = std::to_string(choices_.mgmt_link);
    if (!again && options_.storage_link == mgmt) mgmt = numbers[1];
    auto asked =
        dialogue_.settle(question("--mgmt-link", "Management link, of " + joined(described),
                                  options_.mgmt_link, mgmt, again),
                         one_of(numbers, mgmt));
    if (!asked) return asked;
    std::erase(numbers, mgmt);
    std::string storage;
    auto for_storage =
        question("--storage-link", "Storage link", options_.storage_link, numbers.front(), again);
    for_storage.offer_fallback = again && numbers.size() > 1;
    asked = dialogue_.settle(for_storage, one_of(numbers, storage));
    if (!asked) return asked;
    choices_.mgmt_link = static_cast<unsigned>(std::stoul(mgmt));
    choices_.storage_link = static_cast<unsigned>(std::stoul(storage));
    return success();
  }

  Outcome<void> ask_profile(bool again) {
    std::string of_volume;
    for (const auto profile : {Profile::fast, Profile::normal, Profile::tolerant})
      if (whole_ms(timing_of(profile).feed_window) == goal_.volume.t_f_ms)
        of_volume = to_text(profile);
    return dialogue_.settle(
        question("--profile", "Profile of the lease: fast, default or tolerant", options_.profile,
                 of_volume.empty() ? choices_.profile : of_volume, again),
        [&](const std::string& answer) -> Result<void> {
          auto draft = choices_;
          if (auto known = one_of(kProfiles, draft.profile)(answer); !known) return known;
          if (!of_volume.empty() && draft.profile != of_volume)
            return failure("the volume is formatted with the profile " + of_volume +
                           "; `wardomctl volume profile` changes that after the setup");
          return take(draft);
        });
  }

  Outcome<void> ask_watchdog(bool again) {
    const bool all_have = cluster_.all([](const HostFacts& host) { return host.has_watchdog; });
    return dialogue_.settle(
        question("--watchdog", "Watchdog device, or none", options_.watchdog,
                 !again && all_have ? kDefaultWatchdog : choices_.watchdog, again),
        [&](const std::string& answer) -> Result<void> {
          auto draft = choices_;
          draft.watchdog = answer;
          if (const auto config = config_of(cluster_, draft); !config) return config.error();
          if (answer != kNone) {
            const auto there =
                hosts_.ask_all<bool>("watchdog", config_text(cluster_, draft).c_str());
            if (!there) return there.error();
          }
          return take(draft);
        });
  }

  [[nodiscard]] std::string why_too_short(Duration l_late) const {
    const auto usual = usual_l_late(cluster_);
    if (is_formatted() || l_late >= usual) return {};
    return "with less than " + std::to_string(usual.count()) +
           "s, a guest may start while its dead host's writes can still arrive";
  }

  Outcome<void> ask_l_late(bool again) {
    auto insisted_on = again ? l_late_ : options_.l_late.value_or("");
    return dialogue_.settle(
        question("--l-late", "Wait for late writes, 30s for guests on NFS and 10s on block devices",
                 options_.l_late, l_late_, again),
        [&](const std::string& answer) -> Result<void> {
          const auto time = parse_duration(answer);
          if (!time || *time > kMaxLLate)
            return failure("give a time with its unit, such as 30s, of at most an hour");
          if (is_formatted() && whole_ms(*time) != goal_.volume.l_late_ms)
            return failure("the volume is formatted with " + l_late_ +
                           "; `wardomctl volume profile --l-late` changes that after the setup");
          if (!is_formatted() && *time < kMinLLate) return failure("give at least 1s");
          if (const auto why = why_too_short(*time); !why.empty() && answer != insisted_on) {
            insisted_on = answer;
            return failure(why + "; type it again to insist");
          }
          l_late_ = answer;
          goal_.l_late_ms = static_cast<std::uint32_t>(whole_ms(*time));
          return success();
        });
  }

  Outcome<void> ask_health(bool again) {
    return dialogue_.settle(question("--health", "Health collector: advise, act or off",
                                     options_.health, choices_.health, again),
                            one_of({"advise", "act", "off"}, choices_.health));
  }

  Outcome<void> ask_migration(bool again) {
    return dialogue_.settle(question("--migration-uri", "libvirt URI for migrations, or none",
                                     options_.migration_uri, choices_.migration_uri, again),
                            [&](const std::string& answer) {
                              auto draft = choices_;
                              draft.migration_uri = answer;
                              return take(draft);
                            });
  }

  // A script of an earlier release expects that its new guests stay unprotected.
  Outcome<void> ask_protect_new() {
    const bool offers = dialogue_.has_person() && pacemaker_ == "no";
    return dialogue_.settle({"--protect-new", "Protect each new guest by itself?",
                             options_.protect_new, offers ? "yes" : "no", offers},
                            one_of({"yes", "no"}, choices_.protect_new));
  }

  Outcome<void> ask_alerts() {
    return dialogue_.settle(
        {"--alerts", "Where alerts go: a mail address, a webhook's URL, or none", options_.alerts,
         kNone},
        [&](const std::string& answer) {
          auto draft = choices_;
          draft.alerts = answer;
          return take(draft);
        });
  }

  Outcome<void> ask_mail_server() {
    if (choices_.alerts == kNone || is_http_url(choices_.alerts)) return success();
    return dialogue_.settle(
        {"--mail-server", "Mail server", options_.mail_server, choices_.mail_server},
        [&](const std::string& answer) {
          auto draft = choices_;
          draft.mail_server = !answer.contains("://") ? "smtp://" + answer : answer;
          return take(draft);
        });
  }

  [[nodiscard]] bool uses_pacemaker() const {
    return cluster_.any([](const HostFacts& host) {
      return host.has_resources || has_wardom_device(host.corosync_conf) || host.device_in_force ||
             (!host.ring_user.empty() && host.state_of(unit::kPacemaker).active);
    });
  }

  Outcome<void> ask_pacemaker(bool again) {
    return dialogue_.settle(
        question("--pacemaker", "Does Pacemaker manage the guests?", options_.pacemaker, pacemaker_,
                 again),
        [&](const std::string& answer) -> Result<void> {
          std::string word;
          if (auto known = one_of({"yes", "no"}, word)(answer); !known) return known;
          const auto busy = cluster_.names_of([](const HostFacts& host) {
            return has_pacemaker(host) && (host.has_resources || !host.ring_user.empty());
          });
          if (word == "no" && !busy.empty())
            return failure("Pacemaker is in use on " + joined(busy) +
                           ", so setup does not disable it; say yes, or disable it yourself");
          pacemaker_ = word;
          return success();
        });
  }

  [[nodiscard]] std::string summary() const {
    const bool disables = pacemaker_ == "no" && cluster_.any(has_pacemaker);
    return "The other settings:" +
           indented({"management link   " + link_text(choices_.mgmt_link),
                     "storage link      " + link_text(choices_.storage_link),
                     "profile           " + choices_.profile,
                     "watchdog          " + choices_.watchdog, "L_late            " + l_late_,
                     "health collector  " + choices_.health,
                     "migration         " + choices_.migration_uri,
                     "Pacemaker         " + pacemaker_ + (disables ? "; it is disabled" : "")});
  }

  inline static const std::vector<std::string> kProfiles{"fast", "default", "tolerant"};

  const Options& options_;
  const Cluster& cluster_;
  Hosts& hosts_;
  const Dialogue& dialogue_;
  Choices choices_;
  std::string l_late_;
  std::string pacemaker_;
  std::string volume_doubt_;
  Goal goal_;
};

}  // namespace

Outcome<Goal> interview(const Options& options, const Cluster& cluster, Hosts& hosts,
                        const Dialogue& dialogue, const std::string& fresh_uuid) {
  return Interview(options, cluster, hosts, dialogue, fresh_uuid).run();
}

}  // namespace wardom::setup
