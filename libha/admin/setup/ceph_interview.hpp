// The questions of setup about a state volume on RBD.
#pragma once

#include <string>
#include <string_view>

#include "libha/admin/setup/config_text.hpp"
#include "libha/admin/setup/dialogue.hpp"

namespace wardom::setup {

struct CephUser {
  std::string name;  // without "client."
  std::string key;
};
// Of a keyring with one user. A key alone is client.wardom's. Error: it shows no key.
Result<CephUser> ceph_user_in(std::string_view text);

// After the volume is chosen. Asks nothing unless that is in /dev/rbd.
Outcome<void> ask_for_ceph(const Options& options, const Dialogue& dialogue, Choices& choices);

}  // namespace wardom::setup
