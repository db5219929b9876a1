#include "libha/features/guests/probes/hang_watch.hpp"

#include <algorithm>
#include <boost/asio/post.hpp>
#include <cstddef>
#include <system_error>
#include <vector>

#include "libha/adapters/host/probes/port_probe.hpp"

namespace wardom::daemon {
namespace {

using Probed = core::GuestProbed::Result;

constexpr std::size_t kScreenshotsKept = 20;

// Their names begin with the time.
void drop_old_screenshots(const std::filesystem::path& folder) {
  std::error_code ignored;
  std::vector<std::filesystem::path> files;
  for (const auto& entry : std::filesystem::directory_iterator(folder, ignored))
    files.push_back(entry.path());
  std::ranges::sort(files, std::greater{});
  for (auto at = kScreenshotsKept; at < files.size(); ++at)
    std::filesystem::remove(files[at], ignored);
}

}  // namespace

void HangWatch::every_second(libvirt::LibvirtHypervisor& hypervisor, const core::Member& member,
                             Instant now) {
  std::erase_if(probing_,
                [&](const auto& one) { return !one.second.under_way && now >= one.second.next; });
  for (const auto& own : member.own_table().guests) {
    if (!own.hang.watches() || own.phase != GuestPhase::holding || own.parting ||
        own.holder != member.incarnation() || own.wanted != Wanted::running ||
        own.manager != Manager::wardom ||
        !probing_.try_emplace(own.guest, Probing{now + interval_, true}).second)
      continue;
    const core::GuestProbed probed{own.guest, own.generation};
    hypervisor.read_life_signs(own.guest, [this, probed, sign = own.hang.alive_when](auto read) {
      boost::asio::post(io_, [this, probed, sign, read] { on_reading(probed, sign, read); });
    });
  }
}

// A guest whose agent answers does not hang, whatever its port does: it may be frozen for a backup.
void HangWatch::on_reading(core::GuestProbed probed, const UpWhen& sign,
                           const libvirt::LifeReading& read) {
  if (read.excused) return finish(probed);
  probed.activity = read.activity;
  probed.result = read.agent_answers ? Probed::answers : Probed::silent;
  if (read.agent_answers || sign.sign != UpSign::port) return finish(probed);
  probe_port(io_, sign, [this, probed](bool answers) mutable {
    if (answers) probed.result = Probed::answers;
    finish(probed);
  });
}

void HangWatch::finish(const core::GuestProbed& probed) {
  probing_[probed.guest].under_way = false;
  tell_(probed);
}

void HangWatch::keep_screenshot(libvirt::LibvirtHypervisor& hypervisor, GuestId guest, WallTime at,
                                std::function<void(Result<std::string>)> then) {
  std::error_code ignored;
  std::filesystem::create_directory(screenshots_, ignored);
  const auto stem = screenshots_ / (std::to_string(at.ms) + "-" + to_uuid(guest));
  hypervisor.save_screenshot(guest, stem, [this, then = std::move(then)](Result<std::string> name) {
    drop_old_screenshots(screenshots_);
    boost::asio::post(io_, [then, name = std::move(name)] { then(name); });
  });
}

}  // namespace wardom::daemon
