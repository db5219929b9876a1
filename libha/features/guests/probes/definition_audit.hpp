// Checks the recorded definitions of this host's guests as `protect` does, after each change, and
// has the result recorded as their needs (docs/internals/decisions/0033). The loop's thread calls.
#pragma once

#include <functional>
#include <map>

#include "libha/core/member/member.hpp"
#include "libha/core/model/image_ids.hpp"
#include "libha/features/guests/probes/inspections.hpp"

namespace wardom::daemon {

class DefinitionAudit {
 public:
  // Its answer completes "GUEST ..." if another domain has one of the images, and is else empty.
  using ImageSearch =
      std::function<void(GuestId, ImageIds, std::function<void(const Result<std::string>&)>)>;
  struct Outputs {
    std::function<void(core::GuestDefinition)> record;
    std::function<void(core::Note)> tell;
    ImageSearch search_images;
  };
  DefinitionAudit(Inspections& inspections, HostId self, Outputs outputs)
      : inspections_(inspections), self_(self), outputs_(std::move(outputs)) {}

  // To be called each second.
  void look(const core::Member& member, Instant now);
  void add_problems(std::vector<core::Problem>& problems) const;

 private:
  struct Audited {
    needs::Subject subject;  // with the needs that the record should have by now
    Wanted wanted{Wanted::running};
    Instant again{};
    bool running{false};
    unsigned unanswered{0};  // checks in a row that storage or libvirtd has left incomplete
    std::string name{};
    std::string conflict{};  // as ImageSearch gave it
  };

  void begin(const GuestEntry& entry, Audited& audited, Instant now);
  void compare_images(GuestId guest, const Result<needs::Report>& result, Instant began);
  void finish(GuestId guest, const Result<needs::Report>& report, Instant began);

  Inspections& inspections_;
  HostId self_;
  Outputs outputs_;
  std::map<GuestId, Audited> audited_;
};

}  // namespace wardom::daemon
