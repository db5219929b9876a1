// JSON Schema (draft 2020-12) of the typed commands, and of a guest's settings.
#pragma once

#include <boost/json/object.hpp>

namespace wardom::api {

// "commands" has a "request" and a "reply" under each command's name, and "$defs" the structs and
// "GuestSettings". A setting also has "x-kind", a ValueForm::Kind, and "x-option".
boost::json::object interface_schema();

}  // namespace wardom::api
