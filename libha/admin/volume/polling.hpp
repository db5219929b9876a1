// Waiting for what hosts write to the volume.
#pragma once

#include <chrono>
#include <functional>

namespace wardom::volume_admin {

// Between two reads of the slots during a change. A signal ends it early.
void poll_pause();

// Polls until `seen` returns true, for three of the longest heartbeat intervals that this T_F
// allows (timing.cpp: T_F/8). Returns whether it did.
bool watch_for(std::chrono::milliseconds t_f, const std::function<bool()>& seen);

}  // namespace wardom::volume_admin
