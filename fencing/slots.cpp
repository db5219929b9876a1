#include "fencing/slots.hpp"

#include <fcntl.h>
#include <poll.h>
#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <csignal>
#include <optional>
#include <sstream>
#include <string>

#include "libha/disk/survey.hpp"
#include "libha/wire/slot.hpp"

namespace wardom::fencing {
namespace {

constexpr std::string_view kSlotsFollow = "slots\n";

// kSlotsFollow and a line for each slot, or an error's text.
std::string slots_as_text(const Config& config, const std::vector<HostId>& hosts) {
  const auto volume = disk::VolumeFile::open(config.volume.path.string(), disk::Access::read_only,
                                             {config.cluster.name, config.volume.uuid});
  if (!volume) return volume.error().message;
  std::ostringstream text;
  text << kSlotsFollow;
  for (const HostId host : hosts) {
    std::optional<wire::Extent> newest;
    for (const auto twin : {wire::kTwinA, wire::kTwinB}) {
      const auto look = disk::look_at(volume.value(), wire::slot_cell(host), twin);
      if (!look || look->extent.state != wire::ExtentState::valid) continue;
      if (!newest || look->extent.head.sequence > newest->head.sequence) newest = look->extent;
    }
    if (!newest) continue;
    if (const auto slot = wire::decode_slot(newest->payload, newest->head.level))
      text << host.value << ' ' << to_hex(slot.value().dmi_uuid) << ' '
           << newest->head.incarnation.number << ' ' << newest->head.sequence.value << '\n';
  }
  return text.str();
}

// nullopt: the writer has not closed it in time.
std::optional<std::string> read_to_end(int fd, std::chrono::milliseconds timeout) {
  using std::chrono::steady_clock;
  const auto until = steady_clock::now() + timeout;
  std::string text;
  std::array<char, 4096> buffer{};
  while (true) {
    const auto left = std::chrono::ceil<std::chrono::milliseconds>(until - steady_clock::now());
    pollfd one{fd, POLLIN, 0};
    const int ready = left.count() <= 0 ? 0 : ::poll(&one, 1, static_cast<int>(left.count()));
    const auto got = ready <= 0 ? -1 : ::read(fd, buffer.data(), buffer.size());
    if (got == 0) return text;
    if (got > 0)
      text.append(buffer.data(), static_cast<std::size_t>(got));
    else if (ready == 0 || errno != EINTR)
      return std::nullopt;
  }
}

}  // namespace

Result<Slots> read_slots(const Config& config, const std::vector<HostId>& hosts,
                         std::chrono::milliseconds timeout) {
  std::array<int, 2> ends{};
  if (::pipe2(ends.data(), O_CLOEXEC) != 0) return failure("no pipe to read the state volume by");
  const pid_t child = ::fork();
  if (child == 0) {
    // The fencer waits until these are closed, and this process may hang in the kernel.
    for (const int fd : {STDIN_FILENO, STDOUT_FILENO, STDERR_FILENO}) ::dup2(ends[1], fd);
    const auto text = slots_as_text(config, hosts);
    ::_exit(::write(ends[1], text.data(), text.size()) < 0 ? 1 : 0);
  }
  ::close(ends[1]);
  const auto text = child < 0 ? std::nullopt : read_to_end(ends[0], timeout);
  ::close(ends[0]);
  if (child > 0) {
    ::kill(child, SIGKILL);
    ::waitpid(child, nullptr, text ? 0 : WNOHANG);
  }
  if (!text || text->empty())
    return failure("the state volume " + config.volume.path.string() + " does not answer");
  if (!text->starts_with(kSlotsFollow)) return failure(*text);
  Slots slots;
  std::istringstream lines(text->substr(kSlotsFollow.size()));
  std::string uuid;
  for (SlotSeen slot; lines >> slot.host.value >> uuid >> slot.boot >> slot.sequence;) {
    slot.dmi_uuid = parse_bits(uuid).value_or(Bits128{});
    slots[slot.host] = slot;
  }
  return slots;
}

bool grew(HostId host, const Slots& before, const Slots& after) {
  const auto then = before.find(host);
  const auto now = after.find(host);
  return then != before.end() && now != after.end() && now->second.boot == then->second.boot &&
         now->second.sequence > then->second.sequence;
}

}  // namespace wardom::fencing
