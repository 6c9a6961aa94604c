#include "ldap/connection.hpp"

#include <fmt/format.h>

#include <tuple>
#include <utility>

#include "base/assert.hpp"
#include "base/try.hpp"

namespace ldap {

std::expected<Reply, std::string> Connection::bind(std::string_view dn, std::string_view password) {
  ASSERT(!dn.empty() && !password.empty());
  secrets_.add(password);
  return exchange(bind_request(++last_id_, dn, password), Message::Kind::bind_done);
}

std::expected<Reply, std::string> Connection::search(const Search& search) {
  return exchange(search_request(++last_id_, search), Message::Kind::search_done);
}

void Connection::unbind() { std::ignore = wire_.send(unbind_request(++last_id_)); }

void Connection::forget_responses() { received_.erase(0, std::exchange(decoded_bytes_, 0)); }

std::string Connection::describe(const Reply& reply) const {
  return fmt::format("LDAP result {}{}", static_cast<int>(reply.code),
                     reply.diagnostic.empty() ? "" : " " + secrets_.quote(reply.diagnostic));
}

std::expected<Reply, std::string> Connection::exchange(std::string_view request,
                                                       Message::Kind last_kind) {
  using enum Message::Kind;
  is_broken_ = true;
  TRY_VOID(wire_.send(request));
  std::vector<Entry> entries;
  bool has_references = false;
  while (true) {
    TRY(Message message, next_message());
    // The only standard notification is the notice of disconnection (RFC 4511 §4.4.1).
    if (message.id == 0 && message.kind == extended)
      return std::unexpected("the server ended the connection with " +
                             describe({message.code, message.diagnostic}));
    const bool is_part =
        last_kind == search_done && (message.kind == entry || message.kind == reference);
    if (message.id != last_id_ || (!is_part && message.kind != last_kind))
      return std::unexpected("the response does not belong to the request");
    is_broken_ = is_part;
    if (!is_part)
      return Reply{message.code, std::move(message.diagnostic), std::move(entries), has_references,
                   message.policy_error};
    if (message.kind == reference) has_references = true;
    if (message.kind == entry) entries.push_back(std::move(message.entry));
  }
}

std::expected<Message, std::string> Connection::next_message() {
  const char* const malformed = "the response is not valid LDAP; check the port in --ldap-url";
  while (true) {
    const std::string_view unread = std::string_view(received_).substr(decoded_bytes_);
    const auto size = message_size(unread);
    if (!size) return std::unexpected(malformed);
    if (decoded_bytes_ + *size > received_bytes_max)
      return std::unexpected(fmt::format("the responses exceed {} MiB", received_bytes_max >> 20U));
    if (*size > 0 && *size <= unread.size()) {
      decoded_bytes_ += *size;
      if (auto message = read_message(unread.substr(0, *size))) return *std::move(message);
      return std::unexpected(malformed);
    }
    TRY(const std::string bytes, wire_.receive());
    if (bytes.empty()) return std::unexpected("the server closed the connection");
    received_ += bytes;
  }
}

}  // namespace ldap
