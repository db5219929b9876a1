// The sinks that are reached over HTTP.
#pragma once

#include "libha/features/reports/delivery/sink.hpp"

namespace wardom::report {

std::unique_ptr<Sink> make_webhook(const ReportSink& configured);

// Masakari's notifications API (docs.openstack.org/api-ref/instance-ha): it takes the death and the
// return of a host, a failed guest, and a wardomd that is lost or back. What it has already, it
// answers with 409.
std::unique_ptr<Sink> make_masakari(const ReportSink& configured);

}  // namespace wardom::report
