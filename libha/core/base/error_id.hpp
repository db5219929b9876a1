// What code may decide by where something has failed; never the sentence. wardomd's replies carry
// these names (api/error_reply.hpp), so none is removed or spelt otherwise.
#pragma once

#include <boost/describe/enum.hpp>

#include "libha/core/base/result.hpp"

namespace wardom {

enum class ErrorId : std::uint8_t {
  none,
  unknown_request,  // wardomd is of an older release
  bad_request,      // a key is missing, or has a wrong value
  no_such_host,
  no_such_guest,
};
BOOST_DESCRIBE_ENUM(ErrorId, none, unknown_request, bad_request, no_such_host, no_such_guest)

}  // namespace wardom
