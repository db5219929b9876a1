#include "libha/features/migration/image_check.hpp"

#include <boost/json.hpp>
#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "libha/base/json/fields.hpp"
#include "libha/core/base/exit_codes.hpp"
#include "libha/features/guests/disk_copy/volumes.hpp"
#include "libha/features/migration/preflight/exchange.hpp"

namespace wardom::daemon {
namespace {

namespace json = boost::json;

// nullopt: the request is malformed.
std::optional<std::vector<DiskImage>> images_in(const json::object& request) {
  const auto* list = request.if_contains("images");
  if (list == nullptr || !list->is_array() || list->get_array().size() > kMaxCopiedDisks)
    return std::nullopt;
  std::vector<DiskImage> images;
  for (const auto& one : list->get_array()) {
    const auto* space = one.is_object() ? one.get_object().if_contains("space") : nullptr;
    if (space == nullptr || !space->is_int64() || space->get_int64() < 0) return std::nullopt;
    auto& image = images.emplace_back();
    image.path = text_of(one.get_object(), "path");
    image.space = static_cast<std::uint64_t>(space->get_int64());
    if (!image.path.starts_with('/') || image.path.size() > kMaxDiskPathBytes) return std::nullopt;
  }
  return images;
}

}  // namespace

json::object images_check_request(GuestId guest, const std::vector<DiskImage>& images) {
  json::array list;
  for (const auto& image : images)
    list.push_back(json::object{{"path", image.path}, {"space", image.space}});
  return {{"do", "images-check"}, {"guest", to_uuid(guest)}, {"images", std::move(list)}};
}

json::object images_confirm_request(GuestId guest) {
  auto request = images_check_request(guest, {});
  request["confirm"] = true;
  return request;
}

bool images_confirmed(const json::value& reply) {
  const auto* result = reply.is_object() ? reply.get_object().if_contains("result") : nullptr;
  if (result == nullptr || !result->is_object()) return false;
  const auto* confirmed = result->get_object().if_contains("confirmed");
  return confirmed != nullptr && *confirmed == true;
}

void check_images(DiskCopies& copies, const core::Member& member, const json::object& request,
                  const control::Answer& answer) {
  const auto guest = parse_bits(text_of(request, "guest"));
  const auto images = images_in(request);
  if (!guest || !images)
    return answer(control::reply_error(
        kUsage, "images-check: give a guest's UUID, and at most 32 images with path and space"));
  if (request.contains("confirm"))
    return copies.confirm(GuestId{*guest}, [answer](const Result<bool>& same) {
      answer(control::reply_with(json::object{{"confirmed", same.has_value() && same.value()}}));
    });
  copies.check(member, GuestId{*guest}, *images, [answer](const Result<std::string>& checked) {
    answer(checked ? control::reply_with(json::object{{"host_uuid", checked.value()}})
                   : control::reply_error(kRefused, checked.error().message));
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
