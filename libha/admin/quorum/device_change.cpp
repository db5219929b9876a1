#include "libha/admin/quorum/device_change.hpp"

#include <algorithm>
#include <cstring>
#include <thread>
#include <utility>

#include "libha/base/proc/child.hpp"
#include "libha/base/text/table.hpp"
#include "libha/control/client/client.hpp"

namespace wardom::quorum {
namespace {

using Clock = std::chrono::steady_clock;

// A round of wardomd takes at most 6 s.
constexpr std::chrono::seconds kRoundPatience{15};
constexpr std::chrono::milliseconds kPause{500};

bool named(const std::vector<std::string>& names, const std::string& name) {
  return std::find(names.begin(), names.end(), name) != names.end();
}

class DeviceChange {
 public:
  explicit DeviceChange(const Change& options) : options_(options), remove_(!options.wish) {}

  Obstacle run() {
    if (auto found = write_all(); found.code != kDone) return found;
    if (auto found = reload(); found.code != kDone) return found;
    return await_force();
  }

 private:
  api::DeviceRequest request() const {
    if (remove_) return {api::DeviceChange::remove};
    return {api::DeviceChange::setup, options_.wish->timeout_ms, options_.wish->sync_timeout_ms};
  }

  // Of those who have to be with it. One that was called away and answers after all is one of them.
  Obstacle obstacle_in(const Rows& rows) const {
    std::string list;
    bool away = false;
    for (const auto& row : rows) {
      if (row.answers() ? row.ok == true : named(options_.without, row.name)) continue;
      away = away || !row.answers();
      list += "\n  " + row.name + ": " + (row.answers() ? row.text.value_or("") : why_unheard(row));
    }
    if (list.empty()) return {};
    if (away && !remove_) list += "\nA host may stay as it is for now: --without HOST";
    return {kRefused, "it cannot be done on" + list};
  }

  Obstacle no_such_host(const Rows& rows) const {
    for (const auto& name : options_.without)
      if (std::none_of(rows.begin(), rows.end(), [&](const Row& row) { return row.name == name; }))
        return {kUsage, "--without " + name + ": no host of this domain is called so"};
    return {};
  }

  // All look, then all write.
  Obstacle both_rounds() {
    const auto answer =
        control::call<api::TryDevices>(options_.socket, request(), kRoundPatience, ctl::who());
    if (answer.exit_code != kDone)
      return {answer.exit_code, answer.error +
                                    "\nWithout wardomd: --this-host on every host, then "
                                    "`corosync-cfgtool -R` on one"};
    const auto tried = rows_of(*answer.reply);
    if (auto unknown = no_such_host(tried); unknown.code != kDone) return unknown;
    if (auto found = obstacle_in(tried); found.code != kDone) return found;
    auto write = request();
    for (const auto& row : tried)
      if (row.answers()) write.passes[row.name] = row.pass.value_or("");
    const auto wrote =
        control::call<api::WriteDevices>(options_.socket, write, kRoundPatience, ctl::who());
    written_ = written_ || wrote.exit_code != kRefused;
    if (wrote.exit_code != kDone) return {wrote.exit_code, wrote.error};
    const auto rows = rows_of(*wrote.reply);
    auto found = obstacle_in(rows);
    if (found.code == kDone) options_.on_written(tried, rows);
    return found;
  }

  Obstacle write_all() {
    const auto until = Clock::now() + options_.wait;
    while (true) {
      const auto found = both_rounds();
      if (found.code == kDone) return {};
      if (!written_) return {found.code, "nothing was changed on any host: " + found.text};
      if (Clock::now() >= until)
        return {kFailed, found.text +
                             "\nOther hosts have it. It is not in force: corosync was not told "
                             "to reload. Run this again to complete it; `wardomctl quorum "
                             "status` tells what each host has"};
      std::this_thread::sleep_for(kPause);  // a wardomd that was restarted meanwhile
    }
  }

  // Makes corosync on all hosts of its ring read the file.
  static Obstacle reload() {
    const auto ran = proc::run_child({"corosync-cfgtool", "-R"}, std::chrono::seconds{60});
    if (ran.code == 0) return {};
    const auto said = ran.timed_out          ? "it did not end within a minute"
                      : ran.start_error != 0 ? std::strerror(ran.start_error)
                                             : ran.said;
    return {kFailed, "the files are written, but not in force: `corosync-cfgtool -R` failed: " +
                         printable(said) + "; run this again once it can"};
  }

  Obstacle await_force() const {
    const auto until = Clock::now() + options_.wait;
    while (true) {
      const auto answer = look(options_.socket);
      const auto missing =
          names(rows_of(answer.reply.value_or(api::DeviceRound{})), [&](const Row& row) {
            return !named(options_.without, row.name) &&
                   (!row.answers() || row.in_force.value_or(false) == remove_);
          });
      if (answer.exit_code == kDone && missing.empty()) return {};
      if (Clock::now() >= until)
        return {kFailed, "the files are written and corosync was told, but it is not in force" +
                             (answer.exit_code == kDone ? " on " + missing : ": " + answer.error) +
                             "; see `wardomctl quorum status` and corosync's log there"};
      std::this_thread::sleep_for(kPause);
    }
  }

  const Change& options_;
  bool remove_;
  bool written_{false};  // maybe, on some host
};

}  // namespace

Rows rows_of(const api::DeviceRound& round) {
  auto rows = round.hosts;
  for (auto& row : rows) {
    row.name = printable(row.name);
    if (row.device) row.device->model = printable(row.device->model);
    if (row.text) row.text = printable(*row.text);
  }
  return rows;
}

const char* why_unheard(const Row& row) {
  return row.heard == api::HeardInRound::away
             ? "its wardomd is not in the ring: start it"
             : "its wardomd does not answer this: it hangs, or is of an older release, which has "
               "to be restarted after an upgrade";
}

control::Called<api::DeviceRound> look(const std::string& socket) {
  return control::call<api::ReadDevices>(socket, {}, kRoundPatience);
}

Obstacle change_on_all(const Change& change) { return DeviceChange(change).run(); }

}  // namespace wardom::quorum
