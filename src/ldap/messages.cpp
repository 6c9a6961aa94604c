#include "ldap/messages.hpp"

#include <lber.h>

#include <memory>
#include <new>

#include "base/ascii.hpp"
#include "base/assert.hpp"

namespace ldap {
namespace {

// RFC 4511 Appendix B defines these tags.
constexpr ber_tag_t bind_request_tag = 0x60;
constexpr ber_tag_t bind_response_tag = 0x61;
constexpr ber_tag_t unbind_request_tag = 0x42;
constexpr ber_tag_t search_request_tag = 0x63;
constexpr ber_tag_t search_entry_tag = 0x64;
constexpr ber_tag_t search_done_tag = 0x65;
constexpr ber_tag_t search_reference_tag = 0x73;
constexpr ber_tag_t extended_response_tag = 0x78;
constexpr ber_tag_t simple_password_tag = 0x80;
constexpr ber_tag_t and_filter_tag = 0xa0;
constexpr ber_tag_t or_filter_tag = 0xa1;
constexpr ber_tag_t equality_filter_tag = 0xa3;
constexpr ber_tag_t presence_filter_tag = 0x87;
constexpr ber_tag_t controls_tag = 0xa0;

// The Internet-Draft draft-behera-ldap-password-policy defines this control.
constexpr std::string_view password_policy_oid = "1.3.6.1.4.1.42.2.27.8.5.1";
constexpr ber_tag_t policy_warning_tag = 0xa0;
constexpr ber_tag_t policy_error_tag = 0x81;

constexpr int protocol_version = 3;
constexpr int never_follow_aliases = 0;
// The server can stop a search after this time, because nobody waits any longer.
constexpr int search_seconds = 10;

struct FreeBer {
  void operator()(BerElement* ber) const { ber_free(ber, owns_bytes ? 1 : 0); }
  bool owns_bytes;
};
using Ber = std::unique_ptr<BerElement, FreeBer>;

Ber new_ber(bool owns_bytes) {
  Ber ber(ber_alloc_t(LBER_USE_DER), FreeBer{owns_bytes});
  if (!ber) throw std::bad_alloc();
  return ber;
}

// Returns the encoding of the values, whose types `format` gives as in ber_printf(3).
template <class... Values>
std::string encode(const char* format, Values... values) {
  const Ber ber = new_ber(/*owns_bytes=*/true);
  berval bytes{};
  if (ber_printf(ber.get(), format, values...) < 0 || ber_flatten2(ber.get(), &bytes, 0) != 0)
    throw std::bad_alloc();
  return {bytes.bv_val, bytes.bv_len};
}

std::string element(ber_tag_t tag, std::string_view content) {
  return encode("to", tag, content.empty() ? "" : content.data(), ber_len_t{content.size()});
}

std::string octets(std::string_view text) { return element(LBER_OCTETSTRING, text); }

std::string equality(std::string_view attribute, std::string_view value) {
  return element(equality_filter_tag, octets(attribute) + octets(value));
}

std::string envelope(int id, ber_tag_t tag, std::string_view content,
                     const std::string& controls = "") {
  return element(LBER_SEQUENCE, encode("i", id) + element(tag, content) + controls);
}

ber_tag_t next_tag(std::string_view bytes) {
  return bytes.empty() ? LBER_DEFAULT : static_cast<std::uint8_t>(bytes.front());
}

berval borrow(std::string_view bytes) { return {bytes.size(), const_cast<char*>(bytes.data())}; }

// Removes elements from the front of a view. After an error, it empties each view that it gets.
// ber_scanf() would check neither the tags nor that an element stays within its parent.
class Decoder {
 public:
  bool has_failed() const { return has_failed_; }

  // Returns the content of the next element, which must have this tag.
  std::string_view take(std::string_view& bytes, ber_tag_t tag) {
    berval all = borrow(bytes);
    berval content{};
    ber_init2(ber_.get(), &all, 0);
    if (has_failed_ || bytes.empty() || ber_peek_element(ber_.get(), &content) != tag) {
      has_failed_ = true;
      bytes = {};
      return {};
    }
    bytes.remove_prefix(static_cast<std::size_t>(content.bv_val - all.bv_val) + content.bv_len);
    return {content.bv_val, content.bv_len};
  }

  // Returns an empty view, and removes nothing, unless the next element has this tag.
  std::string_view take_optional(std::string_view& bytes, ber_tag_t tag) {
    return next_tag(bytes) == tag ? take(bytes, tag) : std::string_view();
  }

  // liblber reads a number without digits as 0, which would be the code for success.
  int take_number(std::string_view& bytes, ber_tag_t tag) {
    const berval digits = borrow(take(bytes, tag));
    ber_int_t number = 0;
    if (digits.bv_len == 0 || ber_decode_int(&digits, &number) != 0) has_failed_ = true;
    return number;
  }

 private:
  Ber ber_ = new_ber(/*owns_bytes=*/false);
  bool has_failed_ = false;
};

Entry read_entry(Decoder& decoder, std::string_view bytes) {
  Entry entry;
  entry.dn = decoder.take(bytes, LBER_OCTETSTRING);
  for (std::string_view list = decoder.take(bytes, LBER_SEQUENCE); !list.empty();) {
    std::string_view attribute = decoder.take(list, LBER_SEQUENCE);
    auto& values = entry.attributes[base::lower_case(decoder.take(attribute, LBER_OCTETSTRING))];
    for (std::string_view set = decoder.take(attribute, LBER_SET); !set.empty();)
      values.emplace_back(decoder.take(set, LBER_OCTETSTRING));
  }
  return entry;
}

std::optional<PolicyError> read_policy_error(Decoder& decoder, std::string_view controls) {
  while (!controls.empty()) {
    std::string_view control = decoder.take(controls, LBER_SEQUENCE);
    if (decoder.take(control, LBER_OCTETSTRING) != password_policy_oid) continue;
    decoder.take_optional(control, LBER_BOOLEAN);  // This is the criticality.
    std::string_view value = decoder.take_optional(control, LBER_OCTETSTRING);
    if (value.empty()) continue;
    std::string_view fields = decoder.take(value, LBER_SEQUENCE);
    decoder.take_optional(fields, policy_warning_tag);
    if (next_tag(fields) == policy_error_tag)
      return static_cast<PolicyError>(decoder.take_number(fields, policy_error_tag));
  }
  return std::nullopt;
}

std::optional<Message::Kind> kind_of_tag(ber_tag_t tag) {
  switch (tag) {
    case bind_response_tag: return Message::Kind::bind_done;
    case search_entry_tag: return Message::Kind::entry;
    case search_reference_tag: return Message::Kind::reference;
    case search_done_tag: return Message::Kind::search_done;
    case extended_response_tag: return Message::Kind::extended;
    default: return std::nullopt;
  }
}

}  // namespace

Filter any_entry() { return {element(presence_filter_tag, "objectClass")}; }

Filter any_equal(const std::vector<std::string>& attributes, std::span<const std::string> values) {
  ASSERT(!attributes.empty() && !values.empty());
  std::string choices;
  for (const std::string& attribute : attributes)
    for (const std::string& value : values) choices += equality(attribute, value);
  return {element(or_filter_tag, choices)};
}

Filter and_equal(const Filter& filter, std::string_view attribute, std::string_view value) {
  return both(filter, {equality(attribute, value)});
}

Filter any_present(const std::vector<std::string>& attributes) {
  ASSERT(!attributes.empty());
  std::string choices;
  for (const std::string& name : attributes) choices += element(presence_filter_tag, name);
  return {element(or_filter_tag, choices)};
}

Filter both(const Filter& first, const Filter& second) {
  return {element(and_filter_tag, first.bytes + second.bytes)};
}

std::string bind_request(int id, std::string_view dn, std::string_view password) {
  return envelope(
      id, bind_request_tag,
      encode("i", protocol_version) + octets(dn) + element(simple_password_tag, password),
      element(controls_tag, element(LBER_SEQUENCE, octets(password_policy_oid))));
}

std::string search_request(int id, const Search& search) {
  std::string names;
  for (const std::string& name : search.attributes) names += octets(name);
  const int omits_values = 0;
  const std::string options = encode("eeiib", static_cast<int>(search.scope), never_follow_aliases,
                                     search.entries_max, search_seconds, omits_values);
  return envelope(
      id, search_request_tag,
      octets(search.base_dn) + options + search.filter.bytes + element(LBER_SEQUENCE, names));
}

std::string unbind_request(int id) { return envelope(id, unbind_request_tag, ""); }

std::vector<std::string> Entry::values(std::string_view attribute) const {
  const auto found = attributes.find(base::lower_case(attribute));
  return found == attributes.end() ? std::vector<std::string>() : found->second;
}

std::string Entry::value(std::string_view attribute) const {
  const std::vector<std::string> all = values(attribute);
  return all.empty() ? "" : all.front();
}

// A length may have leading zeros, but it may not be indefinite (RFC 4511 §5.1).
std::optional<std::uint64_t> message_size(std::string_view bytes) {
  if (bytes.size() < 2) return 0;
  const auto first = static_cast<std::uint8_t>(bytes[1]);
  if (static_cast<std::uint8_t>(bytes[0]) != LBER_SEQUENCE || first == 0x80) return std::nullopt;
  if (first < 0x80) return 2U + first;
  const std::size_t digits = first & 0x7fU;
  if (bytes.size() < 2 + digits) return 0;
  std::uint64_t length = 0;
  for (const char digit : bytes.substr(2, digits)) {
    length = length << 8U | static_cast<std::uint8_t>(digit);
    if (length > UINT32_MAX) return std::nullopt;
  }
  return 2 + digits + length;
}

// Unknown controls and other elements at the end of a sequence are ignored (RFC 4511 §4).
std::optional<Message> read_message(std::string_view bytes) {
  Decoder decoder;
  std::string_view rest = decoder.take(bytes, LBER_SEQUENCE);
  const int id = decoder.take_number(rest, LBER_INTEGER);
  const ber_tag_t tag = next_tag(rest);
  const auto kind = kind_of_tag(tag);
  if (!kind) return std::nullopt;
  Message message{id, *kind};
  std::string_view content = decoder.take(rest, tag);
  if (kind == Message::Kind::entry) {
    message.entry = read_entry(decoder, content);
  } else if (kind != Message::Kind::reference) {
    message.code = static_cast<ResultCode>(decoder.take_number(content, LBER_ENUMERATED));
    decoder.take(content, LBER_OCTETSTRING);  // This is the matched DN.
    message.diagnostic = decoder.take(content, LBER_OCTETSTRING);
  }
  if (kind == Message::Kind::bind_done)
    message.policy_error = read_policy_error(decoder, decoder.take_optional(rest, controls_tag));
  if (decoder.has_failed()) return std::nullopt;
  return message;
}

}  // namespace ldap
