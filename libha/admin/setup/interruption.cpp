#include "libha/admin/setup/interruption.hpp"

#include <csignal>
#include <initializer_list>

namespace wardom::setup {
namespace {

volatile std::sig_atomic_t was_signalled = 0;

void note_interruption(int signal) {
  was_signalled = 1;
  std::signal(signal, SIG_DFL);
}

void handle_interruptions(void (*handler)(int)) {
  for (const int signal : {SIGINT, SIGTERM, SIGHUP})
    if (std::signal(signal, handler) == SIG_IGN) std::signal(signal, SIG_IGN);
}

}  // namespace

void catch_interruptions() { handle_interruptions(note_interruption); }
void end_catching_interruptions() { handle_interruptions(SIG_DFL); }
bool is_interrupted() { return was_signalled != 0; }

}  // namespace wardom::setup
