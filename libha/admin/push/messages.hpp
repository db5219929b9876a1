// What `config push` sends to `wardomctl config push-step` on each host, and what comes back: one
// JSON value each way. Both ends must be of one release.
#pragma once

#include <boost/describe/class.hpp>
#include <boost/describe/enum.hpp>
#include <boost/json/value.hpp>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "libha/core/base/result.hpp"

namespace wardom::push {

inline constexpr std::size_t kMaxRequestBytes = 64 * 1024 * 1024;

// A key, password or certificate file that wardom.toml names.
struct NamedFile {
  std::string path;
  bool secret{true};
  std::string content{};
};
BOOST_DESCRIBE_STRUCT(NamedFile, (), (path, secret, content))

// What a push is about; the same for every host.
struct Payload {
  std::string text;  // of wardom.toml
  std::vector<NamedFile> files{};
  bool replace_files{false};  // those that a host has with other content; never the key
  std::string by{};           // the person and their host
  std::string stamp{};        // ends the names of the old files that are kept
  unsigned timeout_s{0};      // for a host to be healthy again
  unsigned mode{0644};        // of wardom.toml, on a host that has none
  // When the pushing host's own wardom.toml was written. 0: a file was named.
  std::int64_t written_ns{0};
  bool check_bmcs{true};
  bool risk_quorum{false};
};
BOOST_DESCRIBE_STRUCT(Payload, (),
                      (text, files, replace_files, by, stamp, timeout_s, mode, written_ns,
                       check_bmcs, risk_quorum))

// What is known to be out of the ordinary in the host's domain.
struct Exceptions {
  std::vector<unsigned> skipped{};  // ids of hosts that are left out
  std::vector<unsigned> stopped{};  // of those on which wardomd does not run
  std::string changing_link{};      // "mgmt" or "storage", if an address changes on it
};
BOOST_DESCRIBE_STRUCT(Exceptions, (), (skipped, stopped, changing_link))

struct Request {
  Payload payload;
  std::string host{};  // which one the sender believes it has reached
  bool origin{false};  // the push runs on this host, and holds its lock
  bool apply{false};   // otherwise nothing is changed
  Exceptions exceptions{};
};
BOOST_DESCRIBE_STRUCT(Request, (), (payload, host, origin, apply, exceptions))

// Cluster keys by their ids, which are no secret. 0: there is none, or it is not known.
struct KeyFacts {
  std::string path{};
  std::uint64_t brought{0};  // the pushing host's
  std::uint64_t in_use{0};   // by this host's wardomd
  // Of a host without wardomd. One that has missed the end of a rotation has the new key as `next`.
  std::uint64_t own{0};
  std::uint64_t next{0};
};
BOOST_DESCRIBE_STRUCT(KeyFacts, (), (path, brought, in_use, own, next))

// What the push means for one host.
struct HostPlan {
  std::vector<std::string> faults{};  // of the file, on this host
  std::vector<std::string> refusals{};
  std::vector<std::string> notes{};
  std::string difference{};  // from what it runs with, as `diff -u` without the two file names
  std::vector<std::string> writes{};    // paths
  std::vector<std::string> restarts{};  // units, in order
  bool running{false};                  // wardomd
  unsigned decider{0};                  // host id; 0: none
  std::string changing_link{};
  bool readdressed{false};     // it is this host's address that changes
  bool has_other_push{false};  // it is refused because one was typed on this host
  KeyFacts keys{};
};
BOOST_DESCRIBE_STRUCT(HostPlan, (),
                      (faults, refusals, notes, difference, writes, restarts, running, decider,
                       changing_link, readdressed, has_other_push, keys))

// waiting, refused: nothing was changed. failed: not even the old file has brought it back.
BOOST_DEFINE_ENUM_CLASS(Outcome, examined, waiting, refused, done, rolled_back, failed)

struct Reply {
  HostPlan plan{};
  Outcome outcome{Outcome::examined};
  std::string why{};
};
BOOST_DESCRIBE_STRUCT(Reply, (), (plan, outcome, why))

std::string encode(const Request& request);
std::string encode(const Reply& reply);
Result<Request> decode_request(std::string_view text);
Result<Reply> decode_reply(const boost::json::value& reply);

}  // namespace wardom::push
