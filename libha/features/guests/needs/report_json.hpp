// The result of `wardomctl guest check --json`, from wardomd or from wardomctl itself.
#pragma once

#include "libha/api/guest_commands.hpp"
#include "libha/features/guests/needs/inspection.hpp"

namespace wardom::needs {

api::GuestReport report_json(const Report& report);

}  // namespace wardom::needs
