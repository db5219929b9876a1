// JSON Schema (draft 2020-12) of wardomd's commands, wardomctl's output and a guest's settings.
#pragma once

#include <boost/json/object.hpp>
#include <string>
#include <vector>

#include "libha/base/json/shapes.hpp"

namespace wardom::api {

// What `wardomctl WORDS --json` prints: one of `forms`.
struct Output {
  std::string words;
  std::vector<const mapping::Shape& (*)()> forms;
};

// "outputs" has each by its words, "commands" a "request" and a "reply" under each command's name,
// and "$defs" the structs and "GuestSettings". A setting also has "x-kind", a ValueForm::Kind, and
// "x-option".
boost::json::object interface_schema(const std::vector<Output>& outputs);
boost::json::object output_schema(const Output& output);

}  // namespace wardom::api
