#include "agents/wardomctl/volume_service.hpp"

#include <algorithm>
#include <array>
#include <boost/json.hpp>
#include <chrono>
#include <iostream>
#include <sstream>
#include <string_view>

#include "libha/admin/doctor/permissions.hpp"
#include "libha/api/volume.hpp"

namespace wardom::ctl {
namespace {

namespace json = boost::json;

struct ServedVerb {
  std::string_view request;
  int (*run)(const VolumeOptions&);
};

constexpr std::array<ServedVerb, 4> kServedVerbs{{{api::ShowVolume::kName, volume_show},
                                                  {api::CheckVolume::kName, volume_check},
                                                  {api::HoldVolume::kName, volume_hold},
                                                  {api::ResumeVolume::kName, volume_resume}}};

const ServedVerb* served_verb(std::string_view request) {
  const auto* verb = std::ranges::find(kServedVerbs, request, &ServedVerb::request);
  return verb == kServedVerbs.end() ? nullptr : verb;
}

class Captured {
 public:
  explicit Captured(std::ostream& stream) : stream_(stream), before_(stream.rdbuf(&text_)) {}
  Captured(const Captured&) = delete;
  Captured& operator=(const Captured&) = delete;
  ~Captured() { stream_.rdbuf(before_); }

  [[nodiscard]] std::string text() const { return text_.str(); }

 private:
  std::stringbuf text_;
  std::ostream& stream_;
  std::streambuf* before_;
};

json::value served(const json::value& line) {
  const auto request = mapping::if_read(mapping::read<api::VolumeRequest>(line));
  const auto* verb = request ? served_verb(api::envelope_of(line.get_object()).do_) : nullptr;
  if (verb == nullptr) return api::error_reply({kUsage, "wardom-volume serves no such request"});
  VolumeOptions options;
  options.as_json = request->json;
  options.hold_for = printable(request->for_);
  options.no_wait = request->no_wait;
  const Captured output(std::cout);
  const Captured messages(std::cerr);
  const int code = verb->run(options);
  const api::VolumeOutput printed{output.text(), messages.text()};
  if (code == kDone) return api::success_reply(mapping::write(printed));
  return api::error_reply(
      {.exit = code,
       .error = printed.messages.empty() ? "the state volume is damaged" : printed.messages,
       .result = mapping::write(printed)});
}

}  // namespace

std::optional<int> volume_through_daemon(const std::string& verb, const VolumeOptions& options) {
  constexpr std::chrono::milliseconds kTimeout = std::chrono::minutes{11};
  const auto command = "volume-" + verb;
  const bool plain = options.path.empty() && options.config == kDefaultConfigFile &&
                     options.audit_file == kDefaultAuditFile && options.gone.empty();
  const auto* known = served_verb(command);
  if (known == nullptr || !plain) return std::nullopt;
  // Whoever may read the volume needs no role for that. A change also takes a lock that is root's.
  const bool only_reads = known->run == volume_show || known->run == volume_check;
  if (!(only_reads ? is_own_volume_denied() : doctor::is_user_of_host())) return std::nullopt;
  const api::VolumeRequest request{options.as_json, kTimeout, options.hold_for, options.no_wait};
  const auto answer =
      ask(options.socket, api::with_envelope(mapping::write_object(request), {command}), kTimeout);
  const auto printed = mapping::read<api::VolumeOutput>(answer.result);
  if (!printed) return fail(answer.exit_code, answer.error);
  std::cerr << printed.value().messages;
  std::cout << printed.value().output;
  return answer.exit_code;
}

int volume_serve() {
  std::array<char, 4096> line{};
  std::cin.getline(line.data(), line.size());
  boost::system::error_code failed;
  const auto reply = served(json::parse(line.data(), failed));
  std::cout << reply << "\n";
  return kDone;
}

}  // namespace wardom::ctl
