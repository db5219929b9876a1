#include "libha/admin/doctor/daemon_view.hpp"

#include "libha/admin/import/import_checks.hpp"
#include "libha/features/problems/catalogue/catalogue.hpp"
#include "libha/wire/released_text.hpp"

namespace wardom::doctor {

DaemonView daemon_view(const api::Status& status, const api::HostHere& here) {
  DaemonView view;
  view.self = status.self;
  view.decider = status.decider.value_or("");
  for (const auto& host : status.hosts)
    view.hosts.push_back({host.name, host.state, host.links.mgmt == api::LinkState::up,
                          host.links.storage == api::LinkState::up, host.power});
  for (const auto& guest : status.guests) {
    ++view.guests;
    if (guest.manager == Manager::pacemaker) ++view.pacemaker_guests;
  }
  for (const bool note : {false, true})
    for (const auto& one : note ? status.notes : status.problems) {
      wire::ShownProblem problem{
          .what = one.what,
          .where = one.where,
          .remedy = one.do_.empty() ? "nothing needs to be done" : one.do_,
          .severity = note ? wire::ProblemSeverity::note : wire::ProblemSeverity::warning,
          .id = one.id,
          .check = one.check};
      // A wardomd of an earlier release has only the words.
      if (problem.id.empty())
        problem = wire::identified(std::move(problem), [](auto) { return false; });
      // A host of a later release may name a check that this one lacks.
      if (catalogue::shipped().find(problem.id) == nullptr) problem.check = "domain";
      view.problems.push_back(std::move(problem));
    }
  if (const auto& tls = status.migration_tls) {
    view.encrypts_migrations = tls->required;
    for (const auto& host : tls->hosts)
      if (!host.fault) ++view.hosts_with_certificates;
  }
  view.is_quorum_device = status.quorum_device.has_value();
  view.has_keeper = here.keeper;
  for (const auto& one : here.nfs_clients)
    view.nfs_clients[one.host].push_back({one.server, one.port, one.minor_version, one.owner, ""});
  if (const auto proof = ctl::slowest_proof_in(status.profile); !proof.assumed)
    view.slowest_proof = proof.time;
  return view;
}

}  // namespace wardom::doctor
