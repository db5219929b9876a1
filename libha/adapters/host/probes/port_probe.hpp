// Whether a guest accepts TCP connections at the address of its `--up-when tcp:…`.
#pragma once

#include <boost/asio/io_context.hpp>
#include <functional>

#include "libha/core/model/records.hpp"

namespace wardom::daemon {

// One attempt. Answers on the thread of `io`, within two seconds.
void probe_port(boost::asio::io_context& io, const UpWhen& when,
                const std::function<void(bool answers)>& then);

}  // namespace wardom::daemon
