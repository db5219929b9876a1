// The image ids for a guest's record (core/model/image_ids.hpp). Blocks.
#pragma once

#include "libha/core/model/image_ids.hpp"
#include "libha/features/guests/needs/inspection.hpp"

namespace wardom::needs {

// A disk that an edit has added counts once the guest runs with it. Until then the hook takes it
// for new, and has the other domains asked.
ImageIds images_to_record(const Site& site, const Subject& subject);

}  // namespace wardom::needs
