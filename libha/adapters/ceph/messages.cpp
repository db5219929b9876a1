#include "libha/adapters/ceph/messages.hpp"

#include <boost/json/serialize.hpp>

#include "libha/base/json/mapping.hpp"

namespace wardom::ceph {

// After an upgrade the running wardomd asks the new helper. So keys and numbers never change.
BOOST_DESCRIBE_STRUCT(Login, (), (monitors, config_file, user, key))
BOOST_DESCRIBE_STRUCT(Request, (),
                      (action, login, timeout_ms, fsid, pool, images, addresses, fenced, rights,
                       volume, not_after_ns))
BOOST_DESCRIBE_STRUCT(Reply, (),
                      (fault, error, fsid, address, sources, may_blocklist, may_unblock, features,
                       watchers, barred, broken))

static void json_keys(mapping::Keys<Login>& keys) { keys.may_lack(); }

static void json_keys(mapping::Keys<Request>& keys) {
  keys.may_lack()
      .require(&Request::action)
      .limit({0, static_cast<int>(Action::lift)}, &Request::action)
      .flatten(&Request::login);
}

static void json_keys(mapping::Keys<Reply>& keys) {
  keys.may_lack().require(&Reply::fault).limit({0, static_cast<int>(Fault::other)}, &Reply::fault);
}

std::string encode(const Request& request) {
  return boost::json::serialize(mapping::write(request));
}

std::string encode(const Reply& reply) { return boost::json::serialize(mapping::write(reply)); }

std::optional<Request> decode_request(const std::string& text) {
  return mapping::if_read(mapping::parse<Request>(text));
}

std::optional<Reply> decode_reply(const std::string& text) {
  return mapping::if_read(mapping::parse<Reply>(text));
}

}  // namespace wardom::ceph
