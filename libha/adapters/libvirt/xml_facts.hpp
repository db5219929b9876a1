// What the adapter reads in a guest's XML before it defines, starts or kills it. Pure.
#pragma once

#include <string>
#include <vector>

#include "libha/core/base/ids.hpp"

namespace wardom::libvirt {

bool has_emulated_tpm(const std::string& xml);
// With persistent_state='yes' on each emulated TPM, so that libvirt deletes its state only when it
// is told to. Unchanged text where there is nothing to add.
std::string with_persistent_tpm(const std::string& xml);

struct PoolVolume {
  std::string pool;
  std::string volume;
};
// Of disks and their backing chains.
std::vector<PoolVolume> pool_volumes(const std::string& xml);

// The top images that the guest writes, as far as they are files or pool volumes.
struct WrittenImages {
  std::vector<std::string> files;
  std::vector<PoolVolume> volumes;
};
WrittenImages written_images(const std::string& xml);

enum class Mark {
  none,     // or one that names another guest: it was copied by a clone
  unnamed,  // of an earlier release, without a UUID
  own,
};
Mark mark_of(const std::string& xml, const GuestId& guest);
// Of the mark alone, as virDomainGetMetadata gives it.
Mark mark_of_element(const char* element, const GuestId& guest);
// Likewise. Empty: it names none (core/model/revision.hpp).
std::string revision_in(const std::string& element);
std::string with_revision(const std::string& element, const std::string& revision);

}  // namespace wardom::libvirt
