#include "libha/admin/import/import_checks.hpp"

#include <boost/json.hpp>
#include <cerrno>
#include <filesystem>
#include <fstream>
#include <system_error>

#include "libha/adapters/cluster/pacemaker/values.hpp"
#include "libha/adapters/libvirt/guestxml/guest_xml.hpp"
#include "libha/control/client/call.hpp"
#include "libha/control/client/client.hpp"
#include "libha/core/base/timing.hpp"

namespace wardom::ctl {
namespace {

constexpr std::chrono::seconds kUsualLateWrites{10};
// Of a start's timeout, for libvirt and for the agent's own reserve, once the proof is there.
constexpr std::chrono::seconds kStartMargin{5};
constexpr std::chrono::seconds kAdvisedStartMargin{30};
constexpr std::chrono::seconds kAdvisedTimeout{90};
// Guest keeps half of a short timeout for the kill and its record on the volume.
constexpr std::chrono::seconds kLeastStopTimeout{20};

std::string in_seconds(std::chrono::seconds time) { return std::to_string(time.count()) + " s"; }

struct OpTimeout {
  std::chrono::milliseconds time;
  std::string text;
};

OpTimeout op_timeout(const std::optional<std::string>& written) {
  const auto fallback = "Pacemaker's default of " + in_seconds(pacemaker::kDefaultTimeout);
  if (!written) return {pacemaker::kDefaultTimeout, fallback};
  if (const auto time = pacemaker::duration_of(*written); time && time->count() > 0)
    return {*time, *written};
  return {pacemaker::kDefaultTimeout, fallback + ", as it cannot use \"" + *written + "\""};
}

Result<std::string> read_guest_file(const std::string& path) {
  std::error_code error;
  if (!std::filesystem::is_regular_file(path, error))
    return failure(error ? error.message() : "is not a regular file");
  std::ifstream in(path, std::ios::binary);
  if (!in) return failure(std::generic_category().message(errno));
  std::string text(kMaxGuestXmlBytes + 1, '\0');  // summarize() refuses what is longer
  in.read(text.data(), std::ssize(text));
  if (in.bad()) return failure("cannot be read");
  text.resize(static_cast<std::size_t>(in.gcount()));
  return text;
}

}  // namespace

GuestFile inspect_guest_file(const std::string& path) {
  GuestFile file;
  const auto where = "config=" + path + ": ";
  if (std::error_code error; !std::filesystem::exists(path, error) && !error) {
    file.unchecked = where + "not checked, as this host has no such file. Guest cannot start it " +
                     "without a <uuid>: run this command on a host that has the file";
    return file;
  }
  const auto text = read_guest_file(path);
  const auto summary =
      text ? guestxml::summarize(text.value()) : Result<guestxml::Summary>(text.error());
  if (!summary) {
    file.fault = where + summary.error().message + "; correct the file, and import again";
  } else if (summary.value().uuid.is_zero()) {
    file.fault = where + "has no <uuid>, by which Wardom knows a guest; add the one that `virsh " +
                 "domuuid " + summary.value().name + "` prints where it runs, on all hosts";
  } else {
    file.name = summary.value().name;
    file.uuid = to_uuid(summary.value().uuid);
  }
  return file;
}

SlowestProof slowest_proof(const std::string& socket) {
  const auto status = control::call<api::GetStatus>(socket, {}, kAskPatience).reply;
  return slowest_proof_in(status ? status->profile : api::Profile{});
}

SlowestProof slowest_proof_in(const api::Profile& profile) {
  using std::chrono::round;
  // Without the volume wardomd knows no profile.
  if (profile.t_f_s > 0.0) {
    const std::chrono::duration<double> time{profile.d_s.value_or(0) +
                                             profile.l_late_s.value_or(0)};
    return {round<std::chrono::seconds>(time), false};
  }
  return {round<std::chrono::seconds>(lease_silence(Timing{}) + kUsualLateWrites), true};
}

std::optional<Error> check_start_timeout(const std::optional<std::string>& timeout,
                                         const SlowestProof& proof) {
  const auto start = op_timeout(timeout);
  if (start.time > proof.time + kStartMargin) return {};
  const auto advised = std::max(kAdvisedTimeout, proof.time + kAdvisedStartMargin);
  return with_remedy(
      "the start timeout is " + start.text +
          ", but a start may first wait D + L_late = " + in_seconds(proof.time) +
          (proof.assumed ? " (the default; wardomd did not tell this cluster's)" : "") +
          " for a proof, and would fail",
      "set `op start timeout=" + std::to_string(advised.count()) + "s`");
}

std::optional<Error> check_stop_timeout(const std::optional<std::string>& timeout) {
  const auto stop = op_timeout(timeout);
  if (stop.time >= kLeastStopTimeout) return {};
  return with_remedy(
      "the stop timeout is " + stop.text + ", and Pacemaker fences a node whose stop is late",
      "set `op stop timeout=" + std::to_string(kAdvisedTimeout.count()) + "s`");
}

}  // namespace wardom::ctl
