#include "libha/features/guests/probes/guest_needs.hpp"

#include <algorithm>

#include "libha/features/guests/needs/kernel_facts.hpp"
#include "libha/features/guests/probes/need_problems.hpp"

namespace wardom::daemon {
namespace {

needs::Site site_of(const Config& config, const std::string& libvirt_uri) {
  return {{config.guests.shared_paths.begin(), config.guests.shared_paths.end()}, libvirt_uri};
}

}  // namespace

GuestNeeds::GuestNeeds(boost::asio::io_context& io, const Config& config, HostId self,
                       const std::string& libvirt_uri, const std::filesystem::path& state_dir,
                       Outputs outputs)
    : site_(site_of(config, libvirt_uri)),
      outputs_(std::move(outputs)),
      sight_(site_),
      guard_(site_, self),
      inspections_(io, site_),
      audit_(inspections_, self,
             {[this](core::GuestDefinition checked) { outputs_.submit(std::move(checked)); },
              outputs_.tell}),
      disk_copies_(io, site_, state_dir / "disk-copies", self, {outputs_.submit, outputs_.tell}) {}

void GuestNeeds::every_second(const core::Member& member, const Geometry& geometry, Instant now) {
  if (member.ready() &&
      (member.board_revision() != revision_ || geometry.l_late_ms != l_late_ms_)) {
    revision_ = member.board_revision();
    l_late_ms_ = geometry.l_late_ms;
    const auto guests = member.guests();
    sight_.watch(guests);
    problems_ = need_problems(guests, std::chrono::milliseconds{l_late_ms_});
  }
  audit_.look(member, now);
  disk_copies_.every_second(member, now);
  tell_offers();
}

void GuestNeeds::on_offers(std::vector<std::string> offers) {
  libvirt_offers_ = std::move(offers);
  tell_offers();
}

void GuestNeeds::tell_offers() {
  if (!libvirt_offers_) return;
  auto offers = *libvirt_offers_;
  if (const auto pages = needs::huge_page_offers(site_); offers.size() + pages.size() <= kMaxOffers)
    offers.insert(offers.end(), pages.begin(), pages.end());
  std::ranges::sort(offers);
  if (offers == told_offers_) return;
  told_offers_ = offers;
  outputs_.submit(core::HostOffers{std::move(offers)});
}

}  // namespace wardom::daemon
