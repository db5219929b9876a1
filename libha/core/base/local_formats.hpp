// The versions of what programs of one host say and leave to each other.
//
// Programs of two releases meet while a host is upgraded. What adds a key or a request keeps the
// version; what an older program would misunderstand raises it. An unknown version is refused.
#pragma once

namespace wardom {

// A host without it has not been set up, or has been removed from its domain.
inline constexpr const char* kDefaultConfigFile = "/etc/wardom/wardom.toml";

// The key "version" of a request to wardomd (control/control_server.hpp). Without one it is 1.
inline constexpr int kControlVersion = 1;

// The exit code in an answer of a wardomd that has not read the state volume yet: ask again.
inline constexpr int kNotYet = 4;

// The first line of the list of protected guests that wardomd leaves for the libvirt hook; then one
// UUID per line.
inline constexpr const char* kProtectedListLine = "wardom protected 1";
// Begins a line of it with one of guests.shared_paths. Released hooks pass such a line over.
inline constexpr const char* kSharedPathLine = "shared ";

// An empty file beside wardomd's socket: that list was written in this boot.
inline constexpr const char* kListedInBoot = "protected-listed";

// Behind the path of the keeper's socket: an empty file that says that guests have changed
// unrecorded. wardomd removes it once it has recorded all definitions.
inline constexpr const char* kGuestsChangedSuffix = "-guests-changed";

}  // namespace wardom
