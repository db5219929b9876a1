// libvirt's qemu hook: GUEST OPERATION SUB-OPERATION EXTRA, with the guest's XML on stdin. Asks
// wardomd before a guest comes to life on this host. Exit 1 and a sentence on stderr refuse;
// nothing may go to stdout, which libvirt would take for a changed XML (migrate, restore).
#include <unistd.h>

#include <cerrno>
#include <cstdlib>
#include <string>

#include "hook.hpp"
#include "libha/base/proc/hook_refusals.hpp"
#include "unsent_writes.hpp"
#include "volume_activation.hpp"

namespace {

// What is too large is cut off: it is then no XML, and is judged as such.
std::string read_stdin() {
  std::string text;
  char buffer[16384];
  while (text.size() <= wardom::hook::kMaxStdinBytes) {
    const ssize_t got = read(STDIN_FILENO, buffer, sizeof buffer);
    if (got > 0) {
      text.append(buffer, static_cast<std::size_t>(got));
    } else if (got == 0 || errno != EINTR) {
      break;
    }
  }
  return text;
}

void tell(std::string sentence) {
  sentence += '\n';
  std::string_view left = sentence;
  while (!left.empty()) {
    const ssize_t written = write(STDERR_FILENO, left.data(), left.size());
    if (written <= 0) return;
    left.remove_prefix(static_cast<std::size_t>(written));
  }
}

}  // namespace

int main(int argc, char** argv) {
  if (argc < 4) {
    tell("usage: wardom-qemu-hook GUEST OPERATION SUB-OPERATION EXTRA < guest.xml "
         "(libvirt calls this program)");
    return 2;
  }
  // libvirt tells nobody of a guest's end before this returns.
  if (std::string_view(argv[2]) == "stopped")
    wardom::hook::drop_unsent_writes(argv[1], read_stdin());
  const auto operation = wardom::hook::guarded(argv[2], argv[3]);
  if (!operation) return 0;
  const auto places = wardom::hook::places_from(getenv("WARDOM_RUN_DIR"));
  const auto xml = read_stdin();
  auto no = wardom::hook::refusal(places, argv[1], *operation, xml);
  // libvirt asks again at `start`, so the permission is not older for the time that this takes.
  if (!no && *operation == "prepare")
    no = wardom::hook::activate_volumes(xml, wardom::hook::shared_paths(places));
  if (!no) {
    // libvirt has ended every earlier start of this guest, and asks again before this one spawns.
    if (*operation == "prepare") wardom::proc::unblock_start(argv[1], places.pid_dir);
    return 0;
  }
  tell(*no);
  wardom::proc::leave_hook_refusal(places.socket.substr(0, places.socket.rfind('/')), *operation,
                                   argv[1], *no);
  return 1;
}
