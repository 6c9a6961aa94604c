// Encodes the requests and decodes the responses of LDAP (RFC 4511) with liblber. This code does no
// I/O.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace ldap {

// A filter is built in its binary form, so no character of a value has a special meaning.
struct Filter {
  std::string bytes;
};
Filter any_entry();
// Matches the entries that have one of the values in one of the attributes.
// REQUIRES: neither list is empty.
Filter any_equal(const std::vector<std::string>& attributes, std::span<const std::string> values);
// Matches the entries that match `filter` and also have this value.
Filter and_equal(const Filter& filter, std::string_view attribute, std::string_view value);
// Matches the entries that have one of the attributes. REQUIRES: the list is not empty.
Filter any_present(const std::vector<std::string>& attributes);
Filter both(const Filter& first, const Filter& second);

struct Search {
  enum class Scope : std::uint8_t { entry = 0, subtree = 2 };
  std::string base_dn;
  Scope scope = Scope::entry;
  Filter filter;
  std::vector<std::string> attributes;
  int entries_max = 0;  // With 0, only the server's limit applies.
};

// The request asks for the password policy control, which a server is free to ignore.
std::string bind_request(int id, std::string_view dn, std::string_view password);
std::string search_request(int id, const Search& search);
std::string unbind_request(int id);

struct Entry {
  std::string dn;
  std::map<std::string, std::vector<std::string>> attributes;  // The names are in lower case.

  // Both functions return an empty result if the entry lacks the attribute.
  std::vector<std::string> values(std::string_view attribute) const;
  std::string value(std::string_view attribute) const;
};

// A server can also send the other codes of RFC 4511 §4.1.9.
enum class ResultCode : std::int32_t {
  success = 0,
  time_limit_exceeded = 3,
  size_limit_exceeded = 4,
  auth_method_not_supported = 7,
  stronger_auth_required = 8,
  referral = 10,
  admin_limit_exceeded = 11,
  confidentiality_required = 13,
  constraint_violation = 19,
  no_such_object = 32,
  invalid_dn_syntax = 34,
  inappropriate_authentication = 48,
  invalid_credentials = 49,
  insufficient_access_rights = 50,
  busy = 51,
  unavailable = 52,
  unwilling_to_perform = 53,
};

// The other errors of the password policy control concern the change of a password.
enum class PolicyError : std::int32_t { expired = 0, locked = 1, must_change = 2 };

struct Message {
  enum class Kind : std::uint8_t { bind_done, entry, reference, search_done, extended };
  int id = 0;
  Kind kind = Kind::entry;
  Entry entry = {};
  ResultCode code = ResultCode::success;
  std::string diagnostic = {};
  std::optional<PolicyError> policy_error = {};
};

// Returns the size of the message with which `bytes` begin, 0 if that is not yet known, or nullopt
// if they cannot begin a message.
std::optional<std::uint64_t> message_size(std::string_view bytes);
// Returns nullopt if the message is malformed, or of a kind that no request of ours can cause.
std::optional<Message> read_message(std::string_view bytes);

}  // namespace ldap
