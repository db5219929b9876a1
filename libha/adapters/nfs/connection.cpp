#include "libha/adapters/nfs/connection.hpp"

#include <rpc/rpc.h>
#include <sys/random.h>
#include <sys/socket.h>

#include <array>
#include <chrono>
#include <functional>
#include <utility>

#include "libha/adapters/nfs/tcp.hpp"

namespace wardom::nfs {
namespace {

constexpr rpcprog_t kNfsProgram = 100003;
constexpr rpcvers_t kNfsVersion = 4;
constexpr rpcproc_t kCompound = 1;
// Linux's client sends these, and NFS-Ganesha keeps clients with different flags apart.
constexpr std::uint32_t kClientFlags = 0x101;  // SUPP_MOVED_REFER, BIND_PRINC_STATEID
constexpr std::uint32_t kUpdateOnly = 0x40000000;
constexpr std::uint32_t kChannelBytes = 4096;
constexpr std::uint32_t kCallbackProgram = 0x40000000;

using Arguments = std::function<bool(XDR*)>;

bool put(XDR* out, std::initializer_list<std::uint32_t> numbers) {
  for (auto number : numbers)
    if (xdr_uint32_t(out, &number) == 0) return false;
  return true;
}

bool put_bytes(XDR* out, auto bytes) {
  return xdr_opaque(out, bytes.data(), static_cast<unsigned>(bytes.size())) != 0;
}

// No padding, sizes of request, reply and cached reply, 8 operations, 1 slot, no RDMA.
bool put_channel(XDR* out) {
  return put(out, {0, kChannelBytes, kChannelBytes, kChannelBytes, 8, 1, 0});
}

// With a random verifier, no state protection and no implementation id.
Arguments exchange_arguments(const std::string& owner, std::uint32_t flags) {
  std::array<char, 8> verifier{};
  (void)::getrandom(verifier.data(), verifier.size(), 0);
  return [=](XDR* out) {
    return put_bytes(out, verifier) && put(out, {static_cast<std::uint32_t>(owner.size())}) &&
           put_bytes(out, owner) && put(out, {flags, 0, 0});
  };
}

// libtirpc calls these with its own variadic type.
template <class Data>
xdrproc_t as_procedure(bool_t (*function)(XDR*, Data*)) {
  // NOLINTNEXTLINE(cppcoreguidelines-pro-type-reinterpret-cast)
  return reinterpret_cast<xdrproc_t>(reinterpret_cast<void (*)()>(function));
}
bool_t write_request(XDR* out, Arguments* request) { return (*request)(out) ? TRUE : FALSE; }
bool_t read_response(XDR* in, Reply* reply) { return read_reply(in, *reply) ? TRUE : FALSE; }

void close_client(CLIENT* client) {
  if (client->cl_auth != nullptr) auth_destroy(client->cl_auth);
  clnt_destroy(client);
}

}  // namespace

struct Connection::State {
  proc::Descriptor socket;
  std::unique_ptr<CLIENT, void (*)(CLIENT*)> rpc{nullptr, close_client};
  std::uint8_t minor_version{0};
  Duration deadline{};

  [[nodiscard]] Result<Reply> call(Operation operation, const Arguments& arguments) const {
    Arguments request = [&](XDR* out) {
      return put(out, {0, minor_version, 1, static_cast<std::uint32_t>(operation)}) &&
             arguments(out);
    };
    const auto left_ms = whole_ms(deadline - boot_time());
    if (left_ms <= 0) return failure("the server is too slow");
    Reply reply{operation};
    const auto status = clnt_call(rpc.get(), kCompound, as_procedure(write_request), &request,
                                  as_procedure(read_response), &reply,
                                  (timeval{left_ms / 1000, left_ms % 1000 * 1000}));
    if (status == RPC_SUCCESS) return reply;
    if (status == RPC_AUTHERROR)
      return failure("it does not accept AUTH_SYS from this host's address");
    return failure(clnt_sperrno(status));
  }
};

Connection::Connection(std::unique_ptr<State> state) : state_(std::move(state)) {}
Connection::Connection(Connection&&) noexcept = default;
Connection& Connection::operator=(Connection&&) noexcept = default;
Connection::~Connection() = default;

Result<Connection> Connection::open(const NfsClient& client, Duration deadline) {
  auto socket = connect_to(client.server, client.port, deadline);
  if (!socket) return socket.error();
  auto state = std::make_unique<State>();
  state->socket = std::move(socket).value();
  state->minor_version = client.minor_version;
  state->deadline = deadline;
  sockaddr_storage peer{};  // of no use, since the socket is connected
  const netbuf address{sizeof peer, sizeof peer, &peer};
  state->rpc.reset(clnt_vc_create(state->socket.get(), &address, kNfsProgram, kNfsVersion, 0, 0));
  if (!state->rpc) return failure("the connection was lost");
  std::string machine = "wardom";
  state->rpc->cl_auth = authunix_create(machine.data(), 0, 0, 0, nullptr);
  if (state->rpc->cl_auth == nullptr) return failure("out of memory");
  return Connection(std::move(state));
}

Result<Reply> Connection::look_up(const std::string& owner) {
  return state_->call(Operation::exchange_id,
                      exchange_arguments(owner, kClientFlags | kUpdateOnly));
}

Result<Reply> Connection::exchange_id(const std::string& owner) {
  return state_->call(Operation::exchange_id, exchange_arguments(owner, kClientFlags));
}

// No flags, and so no back channel; its one security flavour would be AUTH_NONE.
Result<Reply> Connection::create_session(const ClientId& client) {
  return state_->call(Operation::create_session, [&](XDR* out) {
    return put_bytes(out, client.id) && put(out, {client.sequence, 0}) && put_channel(out) &&
           put_channel(out) && put(out, {kCallbackProgram, 1, 0});
  });
}

// Sequence 1 in slot 0 of 1, not to be cached.
Result<Reply> Connection::sequence(const SessionId& session) {
  return state_->call(Operation::sequence,
                      [&](XDR* out) { return put_bytes(out, session) && put(out, {1, 0, 0, 0}); });
}

void Connection::destroy(const ClientId& client, const SessionId& session) {
  if (state_->call(Operation::destroy_session, [&](XDR* out) { return put_bytes(out, session); }))
    (void)state_->call(Operation::destroy_clientid,
                       [&](XDR* out) { return put_bytes(out, client.id); });
}

}  // namespace wardom::nfs
