// Which steps belong to a recovery's story, beside its own. Pure.
#pragma once

#include <vector>

#include "libha/runtime/record_book.hpp"

namespace wardom::history {

using Steps = std::vector<const wire::StepMessage*>;

// By time: its own steps, those of earlier inquiries into the same silence, and its host's events
// from shortly before it until its end or, after a verdict, until the host has booted.
Steps steps_around(const runtime::RecordBook& book, const runtime::Recovery& recovery);

}  // namespace wardom::history
