// The request "images-check", by which a migration's source asks its target whether it could create
// the images of the disks to copy. It changes nothing.
#pragma once

#include <boost/json/object.hpp>
#include <chrono>
#include <string>
#include <vector>

#include "libha/api/migrations.hpp"
#include "libha/core/member/member.hpp"
#include "libha/core/model/records.hpp"
#include "libha/features/guests/disk_copy/disk_copies.hpp"
#include "libha/features/request_parts.hpp"

namespace wardom::daemon {

boost::json::object images_check_request(GuestId guest, const std::vector<DiskImage>& images);

// To the host with the guest's current images: are they still the files that it created?
boost::json::object images_confirm_request(GuestId guest);
bool images_confirmed(const boost::json::value& reply);
void check_images(DiskCopies& copies, const core::Member& member,
                  const Call<api::CheckImages>& call);

// libvirt copies over whatever it finds at `uri`. Why that may not be the host which has answered
// with `host_uuid`; empty: it is. `by_address`: `uri` names the address at which that host is
// heard, which has to do where wardomd cannot connect. Blocks.
std::string leads_elsewhere(const std::string& uri, const std::string& host_uuid, bool by_address,
                            std::chrono::milliseconds timeout);

}  // namespace wardom::daemon
