// A value, or the sentence that says why there is none: what is wrong, where, what to do.
#pragma once

#include <boost/outcome/result.hpp>
#include <cstdint>
#include <string>

namespace wardom {

enum class ErrorId : std::uint8_t;  // error_id.hpp

struct Error {
  std::string message;
  ErrorId id{};
  std::uint32_t remedy_bytes{0};  // at the end of `message`; 0: it has none that stands apart

  // For who shows the two apart.
  std::string cause() const {
    return remedy_bytes == 0 ? message : message.substr(0, message.size() - remedy_bytes - 2);
  }
  std::string remedy() const { return message.substr(message.size() - remedy_bytes); }
};

// "CAUSE; REMEDY". More may be put before its message, but nothing after it.
inline Error with_remedy(const std::string& cause, const std::string& remedy) {
  return {cause + "; " + remedy, {}, static_cast<std::uint32_t>(remedy.size())};
}

template <class T>
using Result = boost::outcome_v2::basic_result<T, Error, boost::outcome_v2::policy::terminate>;

inline auto failure(std::string message) {
  return boost::outcome_v2::failure(Error{std::move(message)});
}
inline auto failure(ErrorId id, std::string message) {
  return boost::outcome_v2::failure(Error{std::move(message), id});
}
inline auto success() { return boost::outcome_v2::success(); }

}  // namespace wardom
