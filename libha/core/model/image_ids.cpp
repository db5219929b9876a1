#include "libha/core/model/image_ids.hpp"

#include <algorithm>

#include "libha/core/base/digest.hpp"

namespace wardom {

ImageIds ImageIds::parse(std::string_view list) {
  ImageIds found;
  while (!list.empty()) {
    const auto id = list.substr(0, list.find(','));
    if (!id.empty()) found.ids.emplace(id);
    list.remove_prefix(std::min(id.size() + 1, list.size()));
  }
  return found;
}

ImageIds ImageIds::of(const need::Needs& needs) {
  ImageIds found;
  for (const auto& list : need::names(needs, need::kImages)) found.ids.merge(parse(list).ids);
  return found;
}

std::string ImageIds::text() const {
  std::string list;
  for (const auto& id : ids) list += list.empty() ? id : "," + id;
  return list;
}

need::Needs ImageIds::needs() const {
  need::Needs lists{std::string(need::kImages)};
  for (const auto& id : ids) {
    if (lists.back().size() + 1 + id.size() > kMaxOfferBytes) lists.emplace_back(need::kImages);
    lists.back() += lists.back() == need::kImages ? id : "," + id;
  }
  return lists;
}

void ImageIds::add(ImageUse use, std::string_view identity) {
  constexpr std::uint64_t kFourteenDigits = 100'000'000'000'000;
  Digest digest;
  digest.text(identity);
  ids.insert(static_cast<char>(use) + std::to_string(digest.value() % kFourteenDigits));
}

ImageIds ImageIds::without(const ImageIds& others) const {
  auto rest = *this;
  std::erase_if(rest.ids, [&](const std::string& id) { return others.ids.contains(id); });
  return rest;
}

bool ImageIds::may_meet(std::string_view others) const {
  return std::ranges::any_of(ids,
                             [&](std::string_view id) { return others.contains(id.substr(1)); });
}

bool ImageIds::writes_into(const ImageIds& owner) const {
  using enum ImageUse;
  return std::ranges::any_of(ids, [&](const std::string& id) {
    const auto it = [&](ImageUse use) { return id.front() == static_cast<char>(use); };
    const auto other = [&](ImageUse use) {
      return owner.ids.contains(static_cast<char>(use) + id.substr(1));
    };
    return !it(builds_on) &&
           (other(writes) || other(builds_on) || (other(writes_part) && !it(writes_part)));
  });
}

}  // namespace wardom
