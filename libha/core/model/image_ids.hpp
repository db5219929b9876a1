// Which images a guest uses, in a form that means the same in every domain: paths do not. An id is
// a letter for the use, and a digest of the image's identity (decision 0089). Pure.
#pragma once

#include <set>
#include <string>
#include <string_view>

#include "libha/core/model/needs.hpp"

namespace wardom {

enum class ImageUse : char {
  writes = 'w',
  shares = 's',
  builds_on = 'b',
  writes_part = 'p',  // a partition or a logical volume of it
};

struct ImageIds {
  std::set<std::string> ids;

  // With commas between them.
  static ImageIds parse(std::string_view list);
  static ImageIds of(const need::Needs& needs);
  std::string text() const;
  // At least one, so that a record without ids differs from one that predates them.
  need::Needs needs() const;

  void add(ImageUse use, std::string_view identity);
  ImageIds without(const ImageIds& others) const;
  bool writes_into(const ImageIds& owner) const;
  // Quickly, by the text() of another guest's. false: they have no image in common.
  bool may_meet(std::string_view others) const;
};

}  // namespace wardom
