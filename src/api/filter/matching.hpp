// What a text that a client looks for means: found in whatever case of its letters, anywhere in a
// text; a MAC address also where it is written otherwise (00:1c:c4:78:ec:46, 001c.c478.ec46). Pure.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "ipam/model/catalog/label.hpp"
#include "ipam/model/catalog/vlan.hpp"

namespace api {

// Of a filter that may be given several times: whether one of its values passes, or there is none.
template <class Value, class Test>
bool any(const std::vector<Value>& wanted, Test test) {
  for (const Value& one : wanted)
    if (test(one)) return true;
  return wanted.empty();
}
template <class Value, class Other>
bool among(const std::vector<Value>& wanted, const Other& value) {
  return any(wanted, [&value](const Value& one) { return one == value; });
}

struct Clue;
struct Subject;

class TextMatch {
 public:
  // Numbers that end in a dot, such as "10.20.", match an address only from its start.
  explicit TextMatch(std::string_view wanted);
  // Matches only where exactly this address is written, in any notation.
  explicit TextMatch(const ipam::Address& address);
  // Matches a word of a filter. A number matches only a complete number, and in an address only the
  // last one. For example, 120 finds 10.20.0.120, but neither sw-1200 nor 10.20.120.0/26.
  static TextMatch word(std::string_view wanted);

  bool in(const Subject& subject) const;
  // Also matches four or more digits of the MAC address, in any notation.
  bool in_mac(std::string_view mac) const;
  // Looks in the label's name, its description and the values of its metadata.
  bool in(const ipam::Label& label) const;
  bool in(std::string_view text) const;
  // In its CIDR, description, comments, a tag, or a value of its metadata.
  bool in(const ipam::Network& network) const;
  // In its addresses, reason, a tag, or a value of its metadata.
  bool in(const ipam::Reservation& reservation) const;
  // In its addresses, one of its texts, a tag, or a value of its metadata.
  bool in(const ipam::Allocation& allocation) const;
  // In its name, group, description, a tag or a value of its metadata, or equal to its id or VID.
  bool in(const ipam::Vlan& vlan) const;

  // Returns a clue to the allocations for which in() is true.
  Clue clue() const;
  // Returns a clue to those whose observed hostname or MAC address matches.
  Clue clue_of_observations() const;

 private:
  std::vector<std::string> spellings_;  // See folded_spellings().
  std::string wanted_;  // in lower case
  std::string mac_;     // its 12 digits, where it is one
  std::string mac_part_;  // its digits, if it can be a part of a MAC address
  std::optional<ipam::Address> address_;
  bool is_number_ = false;
  bool is_address_start_ = false;
};

}  // namespace api
