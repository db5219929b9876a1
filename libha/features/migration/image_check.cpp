#include "libha/features/migration/image_check.hpp"

#include <boost/json.hpp>
#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "libha/core/base/exit_codes.hpp"
#include "libha/features/guests/disk_copy/volumes.hpp"
#include "libha/features/migration/preflight/exchange.hpp"

namespace wardom::daemon {
namespace {

namespace json = boost::json;

// nullopt: the request is malformed.
std::optional<std::vector<DiskImage>> images_in(const api::ImagesRequest& request) {
  if (request.images.size() > kMaxCopiedDisks) return std::nullopt;
  std::vector<DiskImage> images;
  for (const auto& [path, space] : request.images) {
    if (space < 0 || !path.starts_with('/') || path.size() > kMaxDiskPathBytes) return std::nullopt;
    auto& image = images.emplace_back();
    image.path = path;
    image.space = static_cast<std::uint64_t>(space);
  }
  return images;
}

}  // namespace

json::object images_check_request(GuestId guest, const std::vector<DiskImage>& images) {
  api::ImagesRequest request{guest};
  for (const auto& image : images)
    request.images.push_back({image.path, static_cast<std::int64_t>(image.space)});
  return api::request_of<api::CheckImages>(request);
}

json::object images_confirm_request(GuestId guest) {
  return api::request_of<api::CheckImages>({.guest = guest, .confirm = true});
}

bool images_confirmed(const json::value& reply) {
  const auto read = api::reply_of_line<api::CheckImages>(reply);
  return read && read.value().confirmed.value_or(false);
}

void check_images(DiskCopies& copies, const core::Member& member,
                  const Call<api::CheckImages>& call) {
  const auto images = images_in(call.request);
  if (!images)
    return call.fail(
        kUsage, "images-check: give a guest's UUID, and at most 32 images with path and space");
  const auto later = call.later();
  if (call.request.confirm)
    return copies.confirm(call.request.guest, [later](const Result<bool>& same) {
      later.reply({.confirmed = same.has_value() && same.value()});
    });
  copies.check(member, call.request.guest, *images, [later](const Result<std::string>& checked) {
    if (!checked) return later.fail(kRefused, checked.error().message);
    later.reply({.host_uuid = checked.value()});
  });
}

std::string leads_elsewhere(const std::string& uri, const std::string& host_uuid, bool by_address,
                            std::chrono::milliseconds timeout) {
  std::string found;
  const auto fault = preflight::exchange(uri, timeout, found, disk_copy::host_uuid_of);
  if (!found.empty() && !host_uuid.empty())
    return found == host_uuid ? ""
                              : uri + " leads to another machine; correct `uri` in [migration], " +
                                    "or the resource's remoteuri or migration_network_suffix";
  if (by_address) return {};
  return "wardomd cannot ask whether " + uri + " leads there" +
         (fault ? " (" + fault->text + ")" : "") +
         "; use {address} without a port as the host of `uri` in [migration], and no URI of the " +
         "resource's own";
}

}  // namespace wardom::daemon
