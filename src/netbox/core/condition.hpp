// One filter of a NetBox list that compares a field, such as `tenant=acme`, `cf_rack=12` or
// `description__ic=web`. Repeated values match any of them, except for tags, where all must match.
// Pure.
#pragma once

#include <vector>

#include "netbox/core/objects.hpp"

namespace netbox {

enum class Listed : std::uint8_t { prefixes, aggregates, addresses, ranges, vrfs };

// The fields of a listed object that conditions compare. It refers to the object.
struct Compared {
  std::uint64_t id = 0;
  const std::vector<std::string>& tags;
  const ipam::Metadata& metadata;
  std::string_view description = {};
  std::string_view name = {};  // of a VRF, or the DNS name of an address
  std::string_view status = {};
  std::string_view address_role = {};
  ipam::VrfId vrf = {};
  ipam::Family family = ipam::Family::ipv4;
  int mask_length = 0;
  bool is_pool = false;
};

class Condition {
 public:
  enum class Field : std::uint8_t {
    id, vrf_id, family, mask_length, vlan_vid,                  // numbers
    description, name, dns_name, custom,                        // strings
    status, address_role, is_pool, mark, scope_type,            // choices
    label, label_id, vlan_id                                    // references
  };
  enum class Lookup : std::uint8_t {
    exact, lt, lte, gt, gte, iexact, contains, starts, ends, empty
  };

  // `parameter` is the name in the query. The error is the message for the client.
  static base::Result<Condition, std::string> read(Listed listed, std::string_view parameter,
                                                   const std::vector<std::string>& values);

  // Replaces slugs and ids by the names that objects store. Call it once, before admits().
  void resolve(const ipam::StateMachine& state);
  bool admits(const Compared& object) const { return matches(object) != is_negated_; }

  // Returns the only numbers that the field can have, or nothing if this is another condition.
  std::span<const std::uint64_t> only(Field field) const;

 private:
  api::Complaint read_lookup(std::string_view suffix);
  api::Complaint read_value(Listed listed, const std::string& value);
  bool matches(const Compared& object) const;
  bool matches_number(std::uint64_t number) const;
  bool matches_text(std::string_view text) const;
  bool matches_label(const Compared& object) const;
  bool matches_vlan(const ipam::Metadata& metadata) const;

  Field field_ = Field::id;
  Lookup lookup_ = Lookup::exact;
  bool is_negated_ = false;
  ipam::LabelKind kind_ = ipam::LabelKind::site;
  std::string key_;  // in the metadata
  bool admits_null_ = false;
  std::vector<std::uint64_t> numbers_;
  std::vector<std::string> texts_;
  std::vector<ipam::VlanPlace> vlans_;
};

}  // namespace netbox
