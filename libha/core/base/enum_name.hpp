// A value of an enum as it is sent and stored: by its name.
#pragma once

#include <string>
#include <string_view>

namespace wardom::core {

// A newer release may know more values than this one. Such a name equals no value of `Enum`, and
// keeps its spelling so that it can still be stored and shown.
template <class Enum, const char* (*name_of)(Enum)>
class EnumName {
 public:
  EnumName(Enum value = {}) : text_(name_of(value)) {}
  explicit EnumName(std::string_view text) : text_(text) {}

  [[nodiscard]] const std::string& text() const { return text_; }

  friend bool operator==(const EnumName&, const EnumName&) = default;
  friend bool operator==(const EnumName& name, Enum value) { return name.text_ == name_of(value); }

 private:
  std::string text_;
};

}  // namespace wardom::core
