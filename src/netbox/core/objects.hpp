// Renders ipam's objects in NetBox's JSON format. An object's NetBox id is the number in its ipam
// id, and the VRF `default` is shown as null. NetBox fields that ipam lacks are stored in metadata,
// under the same keys that an import writes. This code does no I/O.
#pragma once

#include <boost/json/value.hpp>
#include <span>
#include <string>
#include <string_view>

#include "api/core/handlers.hpp"
#include "ipam/model/catalog/label.hpp"

namespace netbox {

namespace json = boost::json;

struct Choice {
  std::string_view value;
  std::string_view label;
};
using Choices = std::span<const Choice>;
inline constexpr Choice prefix_statuses[] = {{"active", "Active"},
                                             {"container", "Container"},
                                             {"reserved", "Reserved"},
                                             {"deprecated", "Deprecated"}};
inline constexpr Choice address_statuses[] = {{"active", "Active"},
                                              {"reserved", "Reserved"},
                                              {"deprecated", "Deprecated"},
                                              {"dhcp", "DHCP"},
                                              {"slaac", "SLAAC"}};
inline constexpr Choice address_roles[] = {
    {"loopback", "Loopback"}, {"secondary", "Secondary"}, {"anycast", "Anycast"}, {"vip", "VIP"},
    {"vrrp", "VRRP"},         {"hsrp", "HSRP"},           {"glbp", "GLBP"},       {"carp", "CARP"}};
// Returns the choice with this value, ignoring letter case, or nullptr.
const Choice* find_choice(Choices choices, std::string_view value);
// Returns a text such as "must be one of a, b".
std::string must_be_one_of(Choices choices);

// The next three functions render the value of one field. An absent choice or label is rendered as
// null.
json::value shown(const Choice* choice);
json::object shown(ipam::Family family);
json::value label_in_metadata(const ipam::StateMachine& state, std::string_view base_url,
                              ipam::LabelKind kind, const ipam::Metadata& metadata);

// Adds `created` and `last_updated` to the object. A time that was never recorded is shown as
// 1970-01-01.
void add_times(json::object& object, ipam::TimeMs created, ipam::TimeMs last_updated);
void add_times(json::object& object, const auto& record) {
  add_times(object, ipam::creation_of(record), ipam::last_change_of(record));
}

// Derives an id from a name, for objects that have no stored id. The id is the same on all nodes
// and fits a signed 32-bit integer.
std::uint64_t id_of_name(std::string_view name);

// Returns the name of the NetBox field, such as "vlan", that is stored under this metadata key.
// Returns an empty string if the key does not store a NetBox field.
std::string_view field_stored_under(std::string_view key);

// These are the fields `_depth` and `children` of a prefix.
struct Nesting {
  std::uint64_t depth = 0;
  std::uint64_t children = 0;
};
Nesting nesting_of(const ipam::StateMachine& state, const ipam::Network& network);

// An address with an optional prefix length, such as 10.0.0.5/24 or 10.0.0.5.
struct Interface {
  ipam::Address address;
  std::optional<int> length;

  ipam::Prefix host() const { return {address, ipam::bits_of(address.family)}; }
  // Returns the network that the address and length denote, or host() if there is no length.
  ipam::Prefix network() const;
};
std::optional<Interface> parse_interface(std::string_view text);

// The NetBox fields that an allocation stores in its metadata. If a stored value is not valid for
// its field, it is shown as an ordinary custom field.
struct AddressFields {
  explicit AddressFields(const ipam::Allocation& allocation);

  const Choice* status = nullptr;  // nullptr means active
  const Choice* role = nullptr;
  // The prefix length that is shown with the address. If unset, the network's length is shown.
  std::optional<int> prefix_length;
  bool has_final_dot = false;  // The DNS name was given with a dot at its end.
};
inline constexpr const char* final_dot_key = "dns_name_final_dot";

// Returns true for a name such as *.apps.example.com. Such a name is not a valid hostname, so this
// API stores it in the allocation's `name`, as an import does.
bool is_wildcard_name(std::string_view name);
// Returns the NetBox field `dns_name` in lower case. It is the allocation's hostname or wildcard
// name. A hostname has a final dot if the client gave one.
std::string dns_name_of(const ipam::Allocation& allocation);

// Returns the allocation with this id if it is active, holds a single address, and is visible to
// the caller. An allocation of several addresses is not an IP address in NetBox.
std::optional<ipam::Allocation> find_address(const ipam::StateMachine& state,
                                             const api::Caller& caller, std::uint64_t id);

// Renders objects for one request, using its base URL and its parameters `brief`, `fields` and
// `omit`.
class Display {
 public:
  explicit Display(const api::Call& call);
  // Sets the state from which labels and VLANs are read. This is needed to render objects from an
  // earlier revision, because a point-in-time address plan contains no labels or VLANs.
  void use_catalog_of(const ipam::StateMachine& state) { catalog_state_ = &state; }
  bool is_strict() const { return is_strict_; }

  json::object prefix(const ipam::StateMachine& state, const ipam::Network& network) const;
  json::object address(const ipam::StateMachine& state, const ipam::Allocation& allocation) const;
  // These overloads render an object from a pinned view. A prefix's `children` and `_depth` are
  // still counted in the current state.
  json::object prefix(const ipam::PinnedView& plan, const ipam::Network& network) const;
  json::object address(const ipam::PinnedView& plan, const ipam::Allocation& allocation) const;
  json::object vrf(const ipam::StateMachine& state, const ipam::Vrf& vrf) const;
  json::value nested_vrf(const ipam::StateMachine& state, ipam::VrfId id) const;
  // These are defined in ranges.cpp, aggregates.cpp and custom_fields.cpp.
  json::object range(const ipam::StateMachine& state, const ipam::Reservation& range) const;
  json::object range(const ipam::StateMachine& state, const ipam::Reservation& range,
                     const ipam::Network* network, const ipam::Vrf* vrf) const;
  json::object aggregate(const ipam::StateMachine& state, const ipam::Network& network) const;
  json::object custom_field(std::uint64_t id, const std::string& name,
                            const ipam::StateMachine& state) const;

 private:
  json::object prefix(const ipam::StateMachine& state, const ipam::Network& network,
                      const ipam::Vrf* vrf) const;
  json::object address(const ipam::StateMachine& state, const ipam::Allocation& allocation,
                       const ipam::Network* network, const ipam::Vrf* vrf) const;
  json::object nested_address(const ipam::StateMachine& state, const ipam::Allocation& host) const;
  void add_nat(const ipam::StateMachine& state, json::object& object, const ipam::Allocation& host,
               ipam::VrfId vrf) const;
  json::value nested_vrf(const ipam::Vrf* vrf) const;
  json::object head(std::string_view path, std::uint64_t id, std::string_view display) const;
  // Adds `tags` and `custom_fields` to the object.
  // REQUIRES: the object's site, tenant, role and VLAN fields have already been added.
  void add_labels(const ipam::StateMachine& state, json::object& object,
                  const std::vector<std::string>& tags, const ipam::Metadata& metadata,
                  ipam::ObjectKind kind) const;
  void add_site_and_vlan(const ipam::StateMachine& state, json::object& object,
                         const ipam::Network& network) const;
  json::object selected(json::object object, std::string_view brief) const;

  const ipam::StateMachine& with_catalog(const ipam::StateMachine& state) const {
    return *(catalog_state_ != nullptr ? catalog_state_ : &state);
  }

  const ipam::StateMachine* catalog_state_ = nullptr;
  api::Caller caller_;
  std::string base_url_;
  std::string fields_;   // the fields to show, separated by commas; empty for all fields
  std::string omitted_;  // The fields to leave out, with a comma before and after each.
  bool is_brief_ = false;
  bool is_strict_;
};

http::Response answer(int status, const json::value& body);
http::Response not_found(std::string_view kind, std::uint64_t id);  // Returns a 404 response.

}  // namespace netbox
