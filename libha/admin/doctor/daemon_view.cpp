#include "libha/admin/doctor/daemon_view.hpp"

#include <boost/json.hpp>

#include "libha/admin/import/import_checks.hpp"
#include "libha/base/json/lookup.hpp"
#include "libha/features/status/catalogue/catalogue.hpp"
#include "libha/wire/released_text.hpp"

namespace wardom::doctor {

using json_lookup::list_at;
using json_lookup::text_at;
using json_lookup::value_at;

namespace {

// 0: it is missing, or out of range.
template <class Number>
Number number_of(const boost::json::value& root, const char* pointer) {
  boost::system::error_code error;
  const auto number = value_at(root, pointer).to_number<Number>(error);
  return error ? Number{0} : number;
}

}  // namespace

DaemonView daemon_view(const boost::json::value& status, const boost::json::value& host_here) {
  DaemonView view;
  view.self = text_at(status, "/self");
  view.decider = text_at(status, "/decider");
  for (const auto& host : list_at(status, "/hosts"))
    view.hosts.push_back({text_at(host, "/name"), text_at(host, "/state"),
                          text_at(host, "/links/mgmt") == "up",
                          text_at(host, "/links/storage") == "up", text_at(host, "/power")});
  for (const auto& guest : list_at(status, "/guests")) {
    ++view.guests;
    if (text_at(guest, "/manager") == "pacemaker") ++view.pacemaker_guests;
  }
  for (const bool note : {false, true})
    for (const auto& one : list_at(status, note ? "/notes" : "/problems")) {
      const auto remedy = text_at(one, "/do");
      wire::ShownProblem problem{
          .what = text_at(one, "/what"),
          .where = text_at(one, "/where"),
          .remedy = remedy.empty() ? "nothing needs to be done" : remedy,
          .severity = note ? wire::ProblemSeverity::note : wire::ProblemSeverity::warning,
          .id = text_at(one, "/id"),
          .check = text_at(one, "/check")};
      // A wardomd of an earlier release has only the words.
      if (problem.id.empty())
        problem = wire::identified(std::move(problem), [](auto) { return false; });
      // A host of a later release may name a check that this one lacks.
      if (catalogue::shipped().find(problem.id) == nullptr) problem.check = "domain";
      view.problems.push_back(std::move(problem));
    }
  view.encrypts_migrations =
      value_at(status, "/migration_tls/required") == boost::json::value(true);
  for (const auto& host : list_at(status, "/migration_tls/hosts"))
    if (value_at(host, "/fault").is_null()) ++view.hosts_with_certificates;
  view.is_quorum_device = !value_at(status, "/quorum_device").is_null();
  view.has_keeper = value_at(host_here, "/keeper") == boost::json::value(true);
  for (const auto& one : list_at(host_here, "/nfs_clients"))
    view.nfs_clients[text_at(one, "/host")].push_back(
        {text_at(one, "/server"), number_of<std::uint16_t>(one, "/port"),
         number_of<std::uint8_t>(one, "/minor_version"), text_at(one, "/owner"), ""});
  if (const auto proof = ctl::slowest_proof_in(status); !proof.assumed)
    view.slowest_proof = proof.time;
  return view;
}

}  // namespace wardom::doctor
