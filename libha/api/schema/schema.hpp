// JSON Schema (draft 2020-12) of the typed commands, and of a guest's settings.
#pragma once

#include <boost/json/object.hpp>

#include "libha/core/base/result.hpp"

namespace wardom::api {

// "commands" has a "request" and a "reply" under each command's name, and "$defs" the structs and
// "GuestSettings". A setting also has "x-kind", a ValueForm::Kind, and "x-option".
boost::json::object interface_schema();
// Of what `wardomctl WORDS --json` prints.
Result<boost::json::object> schema_printed_by(const std::string& words);

}  // namespace wardom::api
