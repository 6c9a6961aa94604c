// Sends one LDAP request at a time, and collects its responses. One thread uses a Connection for
// one sign-in or survey. All I/O goes through a Wire.
#pragma once

#include <cstddef>
#include <expected>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "client/secrets.hpp"
#include "ldap/messages.hpp"

namespace ldap {

// This limit applies to all responses about one person together.
inline constexpr std::size_t received_bytes_max = 4 << 20;

class Wire {
 public:
  virtual ~Wire() = default;
  // Fails if it could not send all bytes.
  virtual std::expected<void, std::string> send(std::string_view bytes) = 0;
  // Returns an empty string at the end of the stream.
  virtual std::expected<std::string, std::string> receive() = 0;
};

struct Reply {
  ResultCode code = ResultCode::success;
  std::string diagnostic = {};  // Only Connection::describe() may put this into a message.
  std::vector<Entry> entries = {};
  bool has_references = false;  // Other servers may have more entries (RFC 4511 §4.5.3).
  std::optional<PolicyError> policy_error = {};  // Even a successful bind can have one.
};

// After an error, the connection must be closed.
class Connection {
 public:
  // REQUIRES: `wire` outlives this object.
  explicit Connection(Wire& wire) : wire_(wire) {}

  // REQUIRES: neither argument is empty, because a server may report success for such a bind
  // without checking anything (RFC 4513 §5.1.2).
  std::expected<Reply, std::string> bind(std::string_view dn, std::string_view password);
  // References to other servers are not followed, because no password may be sent to those.
  std::expected<Reply, std::string> search(const Search& search);
  void unbind();
  // Frees the responses so far, which then no longer count toward received_bytes_max.
  void forget_responses();
  // Returns true after a request has got no complete reply.
  bool is_broken() const { return is_broken_; }

  // Returns the code and the server's explanation, unless that repeats a password.
  std::string describe(const Reply& reply) const;

 private:
  std::expected<Reply, std::string> exchange(std::string_view request, Message::Kind last_kind);
  std::expected<Message, std::string> next_message();

  Wire& wire_;
  client::Secrets secrets_;
  std::string received_;
  std::size_t decoded_bytes_ = 0;
  int last_id_ = 0;
  bool is_broken_ = false;
};

}  // namespace ldap
