#include "libha/adapters/power/redfish/session.hpp"

#include <string.h>

#include <algorithm>
#include <boost/json.hpp>
#include <map>
#include <utility>

#include "libha/adapters/power/redfish/own_chassis.hpp"

namespace wardom::redfish {
namespace {

using std::chrono::seconds;

// The one path that the standard fixes; all others come from links.
constexpr const char* kServiceRootPath = "/redfish/v1/";
constexpr seconds kLoginTimeout{30};
constexpr seconds kDiscoveryTimeout{10};
// A response that comes too late for its request is still awaited for so many timeouts. That keeps
// the connection, whose handshake may be what has made it late.
constexpr int kLateFactor = 3;
// Some BMCs answer an expired token with their login page instead of 401.
constexpr seconds kRenewUselessAfter{30};
constexpr seconds kHoldMin{2};
constexpr seconds kHoldMaxBusy{8};
constexpr seconds kHoldMaxRefused{60};  // BMCs lock accounts
constexpr int kMaxSystemPages = 16;
constexpr std::size_t kMaxLinkedChassis = 16;
// OpenBMC's. Its chassis has a PowerState, except while the BMC starts.
constexpr std::string_view kOpenBmcSystem = "/redfish/v1/Systems/system";
constexpr std::size_t kMaxTokenBytes = 4096;

constexpr long kOk = 200;
constexpr long kUnauthorized = 401;
constexpr long kForbidden = 403;
constexpr long kNotFound = 404;

bool is_success(long status) { return status / 100 == 2; }
bool is_denial(long status) { return status == kUnauthorized || status == kForbidden; }

std::string status_text(const HttpsResponse& response) {
  const auto name = parse_error_name(response.body);
  return "HTTP " + std::to_string(response.status) + (name.empty() ? "" : " " + name);
}

bool is_token(const std::string& text) {
  return !text.empty() && text.size() <= kMaxTokenBytes &&
         std::ranges::all_of(text, [](unsigned char c) { return c >= ' ' && c <= '~'; });
}

// Never one that toggles the power or asks the operating system. Empty: the system has none.
std::string reset_type(const System& system, bool on) {
  const auto allows = [&](const char* type) {
    return system.reset_types.empty() || std::ranges::contains(system.reset_types, type);
  };
  if (!on) return allows("ForceOff") ? "ForceOff" : "";
  if (allows("On")) return "On";
  return allows("ForceOn") ? "ForceOn" : "";
}

}  // namespace

Session::Session(Access access, std::chrono::milliseconds timeout, const Shutdown& shutdown,
                 Events events)
    : access_(std::move(access)),
      timeout_(timeout),
      events_(std::move(events)),
      client_(access_.origin, access_.trust, access_.wording, shutdown) {}

Session::~Session() {
  log_out();
  explicit_bzero(access_.password.data(), access_.password.size());
}

Result<System> Session::read() {
  if (is_open()) {
    auto system = read_in_session();
    if (system) return system;
    const bool useless = status_ != 0 && Clock::now() - last_good_ > kRenewUselessAfter;
    if (!is_denial(status_) && !useless) return system;
    if (status_ != kUnauthorized) log_out();
    forget();
  }
  const auto opened = log_in();
  auto system = opened ? read_in_session() : Result<System>(opened.error());
  events_.logging_in(false);
  if (!opened || !is_denial(status_)) return system;
  log_out();
  forget();
  return hold(system.error().message, Refusal::credentials);
}

Result<System> Session::read_in_session() {
  if (system_path_.empty())
    if (auto found = find_system(); !found) return found.error();
  const auto body = get(system_path_, kLateFactor * timeout_);
  if (status_ == kNotFound) {
    system_path_.clear();
    last_.reset();
  }
  if (!body) return body.error();
  auto system = parse_system(access_.origin, system_path_, body.value());
  if (!system) return system;
  if (!last_ || last_->guid != system.value().guid) events_.identified(system.value().guid);
  last_ = system.value();
  last_good_ = Clock::now();
  hold_for_ = {};
  refusal_ = Refusal::none;
  return system;
}

Result<port::PowerState> Session::read_power() {
  const auto system = read();
  if (!system) return system.error();
  if (system.value().power == port::PowerState::unknown) return failure(system.value().doubt);
  if (system.value().power == port::PowerState::on) return port::PowerState::on;
  auto power = confirm_off(system.value());
  if (!power)
    return failure("the system reads Off, but its chassis does not confirm that: " +
                   power.error().message);
  return power;
}

Result<port::PowerState> Session::confirm_off(const System& system) {
  const auto own = read_own_chassis(system, kLateFactor * timeout_);
  if (!own) return own.error();
  if (std::ranges::contains(own.value(), port::PowerState::on, &Chassis::power))
    return port::PowerState::on;
  for (const auto& chassis : own.value())
    if (chassis.power != port::PowerState::off) return failure(chassis.doubt);
  if (own.value().empty() && (chassis_tells_power_ || system_path_ == kOpenBmcSystem))
    return failure("no chassis of its own has a PowerState now; if that lasts, restart the BMC");
  return port::PowerState::off;
}

void Session::survey_chassis() {
  if (chassis_tells_power_ || !last_ || std::exchange(surveyed_, true)) return;
  static_cast<void>(read_own_chassis(*last_, timeout_));  // a fault shows with the next Off
}

// Those that have a PowerState.
Result<std::vector<Chassis>> Session::read_own_chassis(const System& system,
                                                       Clock::duration timeout) {
  if (system.chassis.size() > kMaxLinkedChassis)
    return failure("it links more than " + std::to_string(kMaxLinkedChassis) +
                   " chassis; use IPMI for this host");
  std::vector<Chassis> linked;
  std::map<std::string, Error> unread;
  for (const auto& link : system.chassis) {
    const auto path = local_path(access_.origin, link);
    if (!path)
      return failure(
          "the link to it is not a path at this address and is not followed; give the address by "
          "which the BMC calls itself");
    const auto body = get(*path, timeout);
    if (status_ == 0) return body.error();
    auto chassis =
        body ? parse_chassis(access_.origin, *path, body.value()) : Result<Chassis>(body.error());
    if (chassis)
      linked.push_back(std::move(chassis).value());
    else
      unread.emplace(without_last_slash(*path), chassis.error());
  }
  for (const auto& chassis : linked)
    if (is_node(chassis)) unread.erase(chassis.contained_by);
  if (!unread.empty()) return unread.begin()->second;
  auto own = own_chassis(std::move(linked), system_path_);
  std::erase_if(own, [](const Chassis& chassis) { return !chassis.has_power_state; });
  if (!own.empty()) chassis_tells_power_ = true;
  return own;
}

Result<void> Session::log_in() {
  if (Clock::now() < held_until_) return failure(held_because_);
  const auto body = get(kServiceRootPath, kDiscoveryTimeout);
  if (!body) return body.error();
  auto root = parse_service_root(access_.origin, body.value());
  if (!root) return root.error();
  root_ = std::move(root).value();

  events_.logging_in(true);
  const auto now = Clock::now();
  const boost::json::object credentials{{"UserName", access_.user}, {"Password", access_.password}};
  const auto sent = client_.send({.method = Method::post,
                                  .path = root_.sessions,
                                  .body = boost::json::serialize(credentials),
                                  .connect_by = now + kDiscoveryTimeout,
                                  .finish_by = now + kLoginTimeout,
                                  .outlasts_shutdown = true});
  if (!sent) return hold(sent.error().message, Refusal::busy);
  const auto& response = sent.value();
  if (!is_success(response.status)) {
    const bool full = parse_error_name(response.body) == "SessionLimitExceeded";
    if (!full && (is_denial(response.status) || response.status == 400))
      return hold("it refuses user \"" + access_.user + "\" or the password (" +
                      status_text(response) + "); correct " + access_.wording.account +
                      ", or unlock the account on the BMC",
                  Refusal::credentials);
    return hold("it opens no session (" + status_text(response) +
                    "); close unused sessions on the BMC, or restart it",
                Refusal::busy);
  }
  if (!is_token(response.token))
    return hold("its answer to the login has no session token; update the BMC's firmware",
                Refusal::credentials);
  token_ = response.token;
  auto path = local_path(access_.origin, response.location);
  if (!path) path = parse_own_path(access_.origin, response.body);
  session_path_ = path.value_or("");
  last_good_ = Clock::now();
  return success();
}

Result<void> Session::find_system() {
  SystemsPage all;
  all.next = root_.systems;
  for (int pages = 0; pages < kMaxSystemPages && !all.next.empty(); ++pages) {
    const auto body = get(all.next, kDiscoveryTimeout);
    if (!body) return body.error();
    const auto page = parse_systems(access_.origin, body.value());
    if (!page) return page.error();
    all.members.insert(all.members.end(), page.value().members.begin(), page.value().members.end());
    all.several = all.several || page.value().several;
    all.next = page.value().next;
  }
  auto chosen = choose_system(all, access_.system, access_.wording);
  if (!chosen) return chosen.error();
  system_path_ = std::move(chosen).value();
  systems_ = std::move(all.members);
  return success();
}

Result<std::string> Session::get(const std::string& path, Clock::duration timeout) {
  const auto now = Clock::now();
  auto sent = client_.send({.path = path,
                            .token = token_,
                            .connect_by = now + kLateFactor * timeout_,
                            .finish_by = now + std::max<Clock::duration>(timeout, timeout_)});
  status_ = sent ? sent.value().status : 0;
  if (!sent) return sent.error();
  if (status_ != kOk)
    return failure("it answers " + path + " with " + status_text(sent.value()) +
                   (is_denial(status_)
                        ? "; give the user the role Operator, and change an initial password"
                        : "; check that Redfish is enabled on the BMC, or restart the BMC"));
  if (sent.value().cached)
    return failure("the answer comes from a cache; give the BMC's own address, not a proxy's");
  return std::move(sent.value().body);
}

Result<HttpsResponse> Session::fetch(const std::string& path, Clock::time_point deadline) {
  return client_.send(
      {.path = path, .token = token_, .connect_by = deadline, .finish_by = deadline});
}

Result<void> Session::switch_power(bool on, const Bits128& guid, Clock::time_point deadline) {
  auto sent = send_reset(on, guid, deadline);
  if (sent && sent.value().status == kUnauthorized) {
    forget();
    sent = send_reset(on, guid, deadline);
  }
  if (!sent) return sent.error();
  if (is_success(sent.value().status)) return success();
  return failure("it answers the reset with " + status_text(sent.value()) +
                 (is_denial(sent.value().status) ? "; give the user the role Operator"
                                                 : "; see the BMC's log"));
}

// Another BMC at this address would not know the token, so a recent reading of this session tells
// which system the order reaches. A slow BMC has no time for both a reading and the order.
Result<HttpsResponse> Session::send_reset(bool on, const Bits128& guid,
                                          Clock::time_point deadline) {
  if (!last_ || Clock::now() - last_good_ > timeout_)
    if (auto system = read(); !system) return system.error();
  if (last_->guid != guid) return failure("it reports another system UUID now; nothing was sent");
  const auto type = reset_type(*last_, on);
  if (last_->reset_target.empty() || type.empty())
    return failure(std::string("the system offers no reset of type ") + (on ? "On" : "ForceOff") +
                   " at this address; check the user's role and the BMC's licence, or use IPMI");
  if (auto own = check_reset_target(systems_, system_path_, last_->reset_target); !own)
    return own.error();
  return client_.send({.method = Method::post,
                       .path = last_->reset_target,
                       .token = token_,
                       .body = R"({"ResetType":")" + type + R"("})",
                       .connect_by = deadline,
                       .finish_by = deadline + timeout_});
}

void Session::log_out() {
  last_.reset();  // the next reading tells the GUID, also if this session stays
  if (!is_open() || session_path_.empty()) return;
  const auto until = Clock::now() + kLateFactor * timeout_;
  const auto sent = client_.send({.method = Method::remove,
                                  .path = session_path_,
                                  .token = token_,
                                  .connect_by = until,
                                  .finish_by = until,
                                  .outlasts_shutdown = true});
  if (!sent) return;
  const long status = sent.value().status;
  if (is_success(status) || status == kUnauthorized || status == kNotFound) forget();
}

std::string Session::ticket() const {
  return is_open() && !session_path_.empty() ? session_path_ + '\n' + token_ : "";
}

bool Session::close_abandoned(const std::string& ticket) {
  const auto line_end = ticket.find('\n');
  if (line_end == std::string::npos) return true;
  const auto path = local_path(access_.origin, ticket.substr(0, line_end));
  const auto token = ticket.substr(line_end + 1);
  if (!path || !is_token(token)) return true;
  const auto until = Clock::now() + kLateFactor * timeout_;
  return static_cast<bool>(client_.send({.method = Method::remove,
                                         .path = *path,
                                         .token = token,
                                         .connect_by = until,
                                         .finish_by = until}));
}

void Session::forget() {
  token_.clear();
  session_path_.clear();
  system_path_.clear();
  last_.reset();
  surveyed_ = false;
}

Error Session::hold(std::string why, Refusal refusal) {
  refusal_ = refusal;
  const auto longest = refusal == Refusal::credentials ? kHoldMaxRefused : kHoldMaxBusy;
  hold_for_ = std::clamp<Clock::duration>(2 * hold_for_, kHoldMin, longest);
  held_until_ = Clock::now() + hold_for_;
  held_because_ = std::move(why);
  return {held_because_};
}

}  // namespace wardom::redfish
