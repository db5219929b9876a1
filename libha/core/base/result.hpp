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
};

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
