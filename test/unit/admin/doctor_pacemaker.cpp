// The doctor's judgement of Pacemaker's timeouts.
#include <catch2/catch.hpp>
#include <cerrno>
#include <chrono>
#include <string>

#include "doctor_matchers.hpp"
#include "libha/admin/doctor/checks.hpp"

namespace wardom::doctor {
namespace {

std::string nvpair(const std::string& name, const std::string& value) {
  return "<nvpair name='" + name + "' value='" + value + "'/>";
}

std::string fence_device(const std::string& parameters = "") {
  return "<primitive id='f' class='stonith' type='fence_wardom'><instance_attributes>" +
         parameters + "</instance_attributes></primitive>";
}

std::string judged(const std::string& resources, int proof_s, const std::string& properties = "",
                   const std::string& op_defaults = "", const DaemonView& daemon = {}) {
  const auto cib = "a warning\n<cib><configuration><crm_config><cluster_property_set>" +
                   properties + "</cluster_property_set></crm_config><resources>" + resources +
                   "</resources><op_defaults><meta_attributes>" + op_defaults +
                   "</meta_attributes></op_defaults></configuration></cib>";
  return told(judge_pacemaker({0, cib}, true, daemon, std::chrono::seconds{proof_s}));
}

}  // namespace

TEST_CASE("fencing_timeouts_must_exceed_the_slowest_proof") {
  CHECK_THAT(judged(fence_device(), 42), is("ok", "1 fence device"));
  CHECK_THAT(judged(fence_device(), 62), is("failed", "power_timeout is 50 s"));
  CHECK_THAT(judged(fence_device(), 62), is("failed", "power_timeout=77 pcmk_reboot_timeout=92s"));
  const auto longer = nvpair("power_timeout", "77") + nvpair("pcmk_reboot_timeout", "92s");
  CHECK_THAT(judged(fence_device(longer), 62), is("failed", "gives a fencing 60 s"));
  CHECK_THAT(judged(fence_device(longer), 42), is("warning", "no more than its power_timeout"));
  CHECK_THAT(judged(fence_device(longer + nvpair("pcmk_off_timeout", "2min")), 62), is("ok", ""));
}

TEST_CASE("fencing_properties_count_under_both_names") {
  const std::string prefix = GENERATE("stonith-", "fencing-");
  CHECK_THAT(judged(fence_device(), 42, nvpair(prefix + "timeout", "30s")), is("failed", "30 s"));
  CHECK_THAT(judged(fence_device(), 42, nvpair(prefix + "enabled", "no")),
             is("warning", "disabled"));
}

TEST_CASE("maintenance_mode_is_named") {
  CHECK_THAT(judged(fence_device(), 42, nvpair("maintenance-mode", "true")),
             is("warning", "recovers no guest"));
  CHECK_THAT(judged(fence_device(), 42, nvpair("maintenance-mode", "false")), is("ok", ""));
}

TEST_CASE("guest_timeouts_come_from_templates_and_defaults") {
  const std::string guests =
      "<template id='t' class='ocf' provider='wardom' type='Guest'><operations>"
      "<op name='stop' timeout='90s'/></operations></template>"
      "<primitive id='g1' template='t'/><group id='all'><primitive id='g2' template='t'/></group>";
  CHECK_THAT(judged(fence_device() + guests, 42), is("failed", "[g1, g2|the start timeout is"));
  const auto enough = nvpair("timeout", "90s");
  CHECK_THAT(judged(fence_device() + guests, 42, "", enough), is("ok", "2 guests"));
  CHECK_THAT(judged(guests, 42, "", enough), is("failed", "no fence device"));
}

TEST_CASE("with_the_quorum_device_a_loss_of_quorum_should_freeze_the_guests") {
  const auto guest = fence_device() + "<primitive id='g' provider='wardom' type='Guest'/>";
  const auto enough = nvpair("timeout", "90s");
  DaemonView daemon;
  CHECK_THAT(judged(guest, 42, "", enough, daemon), is("ok", ""));
  daemon.is_quorum_device = true;
  CHECK_THAT(judged(guest, 42, "", enough, daemon), is("warning", "no-quorum-policy is stop"));
  CHECK_THAT(judged(guest, 42, nvpair("no-quorum-policy", "Freeze"), enough, daemon), is("ok", ""));
  CHECK_THAT(judged(fence_device(), 42, "", enough, daemon), is("ok", ""));
}

TEST_CASE("pacemaker_is_skipped_only_with_a_reason") {
  constexpr std::chrono::seconds kProof{42};
  DaemonView daemon;
  const auto by = [&](const proc::Ran& query, bool runs) {
    return told(judge_pacemaker(query, runs, daemon, kProof));
  };
  CHECK_THAT(by({std::nullopt, "", ENOENT}, false), is("skipped", "not installed"));
  CHECK_THAT(by({102, "refused"}, false), is("skipped", "does not run"));
  CHECK_THAT(by({std::nullopt, "", 0, true}, true), is("failed", "does not answer"));
  CHECK_THAT(by({0, "<cib"}, true), is("failed", "cannot be read"));
  CHECK_THAT(judged("", 42), is("skipped", "no fence_wardom device"));
  CHECK_THAT(judged(fence_device(), 0), is("skipped", "not known"));
  daemon.pacemaker_guests = 2;
  CHECK_THAT(by({102, "refused"}, false), is("warning", "manages 2 guests"));
}

}  // namespace wardom::doctor
