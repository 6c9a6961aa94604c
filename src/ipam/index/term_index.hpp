// Finds the ids of the objects that have a term, such as the tag "prod" or the site "London". Pure.
//
// An entry has 16 bytes: a hash of the term, the number of a block of 24 consecutive ids, and one
// bit for each of these ids. A tag that most allocations have therefore costs about one byte for
// each. Two terms can share a hash, so a caller that needs certainty checks the objects it finds.
#pragma once

#include <cstdint>
#include <functional>
#include <span>
#include <string_view>
#include <vector>

#include "ipam/index/btree.hpp"
#include "ipam/model/label.hpp"
#include "ipam/model/vlan.hpp"

namespace ipam {

class Term {
 public:
  static Term tag(std::string_view name);
  // Returns nullopt if the key is not indexed (vlan.hpp). All notations of a MAC are one term.
  static std::optional<Term> metadata(std::string_view key, std::string_view value);
  // Objects whose `vlan` is this VID with leading zeros have this term besides that of the text.
  // One term for all notations was rejected, because it would change the steps that a command of
  // version 3 counts.
  static Term padded_vid(std::uint32_t vid);
  // Objects that use the label have this term.
  static Term label(LabelKind kind, std::string_view name);
  static Term owner(std::string_view name);
  // Allocations have one of these for each of the first segments of their owner, such as "a/" and
  // "a/b/" for "a/b/c". The result is empty if the text has no slash.
  static std::vector<Term> owner_prefixes(std::string_view text);
  // The networks of the VLAN have this term.
  static Term link(const VlanPlace& place);
  // Every VLAN has these three terms.
  static Term vlan_vid(std::uint64_t vid);
  static Term vlan_group(std::string_view group);
  static Term vlan_name(std::string_view name);

  // A network of this VRF that has this term also has the returned one.
  Term in_vrf(VrfId vrf) const;
  // The next four are in the index only with in_vrf(). They select all networks, those that have a
  // VLAN, those that also have this `vlan_name`, and those of one VLAN that have any `vlan_name`.
  static Term any_network();
  static Term any_link();
  static Term link_with_name(std::string_view name);
  static Term named_link(const VlanPlace& place);

  std::uint64_t hash() const { return hash_; }

 private:
  enum class Space : std::uint8_t {
    tag,
    metadata,
    link,
    owner,
    owner_prefix,
    padded_vid,
    vlan_field,
    any,
    named_link,
  };
  Term(Space space, std::string_view first, std::string_view second);

  std::uint64_t hash_;
};

// Visits the terms of a network without in_vrf(). A term may be visited twice.
void for_each_term_of(const Network& network, const std::function<void(Term)>& visit);

class TermIndex {
 public:
  // Returns true if no id had the term before.
  bool add(Term term, std::uint64_t id);
  // Returns true if no id has the term afterwards.
  bool remove(Term term, std::uint64_t id);

  // Returns 0 if no id has the term.
  std::uint64_t first(Term term) const;
  // Returns the lowest id from `from` on that has one of the terms, or number_max.
  std::uint64_t next(std::span<const Term> terms, std::uint64_t from) const;
  // Stops counting as soon as the result exceeds `limit`.
  std::uint64_t count(Term term, std::uint64_t limit = UINT64_MAX) const;
  // Visits the ids from `from` on in ascending order, until the callback returns false.
  void visit(Term term, std::uint64_t from, const std::function<bool(std::uint64_t)>& visit) const;

 private:
  struct KeyOf {
    U128 operator()(U128 entry) const;
  };

  BTree<U128, KeyOf> entries_;
};

}  // namespace ipam
