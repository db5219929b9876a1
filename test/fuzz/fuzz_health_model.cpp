// A disk model's file, with a checksum that fits. What is accepted gives a risk, and is written as
// it was read.
#include <string>

#include "libha/core/base/check.hpp"
#include "libha/features/health/model/model_file.hpp"
#include "targets.hpp"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace wardom;
  const std::string text(reinterpret_cast<const char*>(data), size);
  for (const auto& variant : {text, health_model::with_checksum(text)}) {
    const auto file = health_model::parse_model(variant);
    if (!file) continue;
    core::DiskTrack track;
    track.add({100, {1, 0, 3}});
    const double risk = core::assess_disk(file.value().model, track).risk;
    WARDOM_CHECK(risk >= 0 && risk <= 1);
    const auto again = health_model::parse_model(health_model::model_text(file.value()));
    WARDOM_CHECK(again && again.value().model == file.value().model);
  }
  return 0;
}
