#include "libha/adapters/libvirt/departure_watch.hpp"

#include <libvirt/libvirt.h>
#include <poll.h>
#include <sys/eventfd.h>
#include <sys/inotify.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <pugixml.hpp>
#include <string_view>
#include <utility>

#include "libha/adapters/libvirt/small_thread.hpp"
#include "libha/base/proc/process.hpp"

namespace wardom::libvirt {
namespace {

constexpr int kExitLookMs = 1;
// They tell Wardom's job from one that somebody has begun by hand in the same moment.
constexpr unsigned kOwnJobFlags = VIR_MIGRATE_PEER2PEER | VIR_MIGRATE_PAUSED;

}  // namespace

DepartureWatch::DepartureWatch(const GuestId& guest, const std::string& name,
                               const std::string& pid_dir, std::function<void()> departed)
    : status_file_(pid_dir + "/" + name + ".xml"),
      qemu_(proc::guest_process(pid_dir + "/" + name + ".pid")),
      changes_(inotify_init1(IN_NONBLOCK | IN_CLOEXEC)),
      stop_(eventfd(0, EFD_CLOEXEC)) {
  if (qemu_.pid <= 0 || changes_.get() < 0 || stop_.get() < 0) return;
  // The pid file may be of another PID namespace.
  const auto command = proc::read_file("/proc/" + std::to_string(qemu_.pid) + "/cmdline");
  if (!command || proc::guest_in(*command) != guest) return;
  if (inotify_add_watch(changes_.get(), pid_dir.c_str(), IN_MOVED_TO | IN_ONLYDIR) < 0) return;
  thread_ = start_small_thread("libvirt-depart", [this, departed = std::move(departed)] {
    if (await_confirmation() && await_exit()) departed();
  });
}

DepartureWatch::~DepartureWatch() {
  if (!thread_) return;
  eventfd_write(stop_.get(), 1);
  pthread_join(*thread_, nullptr);
}

// libvirtd writes NAME.xml.new and renames it.
bool DepartureWatch::await_confirmation() const {
  for (;;) {
    std::array<pollfd, 2> fds{{{stop_.get(), POLLIN, 0}, {changes_.get(), POLLIN, 0}}};
    if (poll(fds.data(), fds.size(), -1) < 0 && errno != EINTR) return false;
    if (fds[0].revents != 0) return false;
    std::array<char, 4096> events{};
    while (read(changes_.get(), events.data(), events.size()) > 0) {
    }
    if (is_confirmed()) return true;
  }
}

bool DepartureWatch::await_exit() const {
  pollfd stop{stop_.get(), POLLIN, 0};
  while (!proc::is_exiting(qemu_))
    if (poll(&stop, 1, kExitLookMs) > 0) return false;
  return true;
}

bool DepartureWatch::is_confirmed() const {
  const auto text = proc::read_file(status_file_);
  pugi::xml_document document;
  if (!text || !document.load_string(text->c_str())) return false;
  const auto status = document.child("domstatus");
  const auto job = status.child("job");
  return status.attribute("pid").as_int() == qemu_.pid &&
         (job.attribute("flags").as_uint() & kOwnJobFlags) == kOwnJobFlags &&
         std::string_view(job.attribute("async").value()) == "migration out" &&
         std::string_view(job.attribute("phase").value()) == "confirm3";
}

}  // namespace wardom::libvirt
