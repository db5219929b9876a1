// Ctrl-C, a hang-up or SIGTERM as a request to stop at the next prompt or step, so that setup can
// restore the terminal, close its connections and say what is done. A second one ends the process.
#pragma once

namespace wardom::setup {

// From here until end_catching_interruptions(). A signal that is ignored stays so.
void catch_interruptions();
void end_catching_interruptions();
bool is_interrupted();

}  // namespace wardom::setup
