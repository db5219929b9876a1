#include "libha/admin/doctor/permissions.hpp"

#include <fcntl.h>
#include <unistd.h>

#include <cerrno>

#include "libha/config/config.hpp"

namespace wardom::doctor {

bool is_user_of_host() {
  return ::geteuid() != 0 && (::access(kDefaultConfigFile, R_OK) == 0 || errno == EACCES);
}

bool is_denied(const std::filesystem::path& file) {
  return ::geteuid() != 0 && ::faccessat(AT_FDCWD, file.c_str(), R_OK, AT_EACCESS) != 0 &&
         (errno == EACCES || errno == EPERM);
}

}  // namespace wardom::doctor
