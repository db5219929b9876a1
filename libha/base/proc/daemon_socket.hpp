// Connects to wardomd. Beside the control socket, which anybody can connect to, it has one that is
// root's alone, so that other users cannot fill the listen queue that its agents depend on.
#pragma once

#include <sys/socket.h>
#include <sys/un.h>

#include <cerrno>
#include <string>

namespace wardom::proc {

inline std::string root_socket_of(const std::string& control_socket) {
  return control_socket + ".root";
}

// false: errno says why.
inline bool connect_local(int fd, const std::string& path) {
  sockaddr_un address{};
  address.sun_family = AF_UNIX;
  if (path.size() >= sizeof address.sun_path) {
    errno = ENAMETOOLONG;
    return false;
  }
  path.copy(static_cast<char*>(address.sun_path), path.size());
  return ::connect(fd, reinterpret_cast<const sockaddr*>(&address), sizeof address) == 0;
}

// An older wardomd has only the control socket. false: errno says what is wrong with that one.
inline bool connect_to_daemon(int fd, const std::string& control_socket) {
  return connect_local(fd, root_socket_of(control_socket)) || connect_local(fd, control_socket);
}

}  // namespace wardom::proc
