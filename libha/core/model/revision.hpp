// The revision of a guest's definition is a digest of its content. Wardom's mark in libvirt's copy
// names the revision that was last recorded from it, so every copy tells what it descends from
// (decision 0087). Pure functions on XML as libvirt prints it.
#pragma once

#include <string>
#include <string_view>

namespace wardom::core {

struct Revision {
  std::string own;     // of the content, without the mark, white space and quotes
  std::string marked;  // empty: the mark names none, or there is no mark
  bool has_mark{false};
  // Both have the same content, or were made from the same.
  bool is_akin_to(const Revision& other) const {
    return own == other.own || (!marked.empty() && marked == other.marked);
  }
  bool has_changed_since_marked() const { return !marked.empty() && marked != own; }
  // The record is an edit too, after which the mark was not renewed.
  bool is_edited_again(const Revision& record) const {
    return has_changed_since_marked() && is_akin_to(record);
  }
  // This has Wardom's mark, and is neither the record nor an edit of it.
  bool is_older_than(const Revision& record) const {
    return has_mark && !record.marked.empty() && own != record.own && marked != record.own &&
           !is_edited_again(record);
  }
};

Revision revision_of(std::string_view xml);

// They differ in nothing but Wardom's mark, white space and quotes.
bool have_same_revision(std::string_view xml, std::string_view other);

}  // namespace wardom::core
