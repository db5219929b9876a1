// One step of a command on another host: a hidden subcommand of its wardomctl, which reads a JSON
// request from standard input and prints a JSON object.
#pragma once

#include <boost/json/value.hpp>
#include <string_view>

#include "libha/admin/remote/transport.hpp"

namespace wardom::remote {

// Files and passwords travel byte for byte, and need not be UTF-8. Null: not JSON.
boost::json::value parse_message(std::string_view text);

// `feature`: the person's command, for the message that the host's release lacks it. A reply may
// hold secrets, so no error quotes it.
Result<boost::json::value> request_step(Transport& transport, const Host& host,
                                        const Command& command, std::string_view feature);

}  // namespace wardom::remote
