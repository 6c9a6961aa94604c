// An inverted index that finds the ids of the objects that have a term. A term is a searchable
// property, such as the tag "prod" or the site "London". This code does no I/O.
//
// An entry takes 16 bytes. It holds a hash of the term, the number of a block of 24 consecutive
// ids, and one bit for each of those ids. A tag that most allocations have therefore costs about
// one byte per allocation. Two terms can have the same hash, so a caller that needs exact results
// must check the objects that it finds.
#pragma once

#include <cstdint>
#include <functional>
#include <span>
#include <string_view>
#include <vector>

#include "ipam/index/btree.hpp"
#include "ipam/model/catalog/label.hpp"
#include "ipam/model/catalog/vlan.hpp"

namespace ipam {

class Term {
 public:
  static Term tag(std::string_view name);
  // Returns the term for a metadata entry, or nullopt if the key is not indexed (see vlan.hpp). All
  // notations of a MAC address give the same term.
  static std::optional<Term> metadata(std::string_view key, std::string_view value);
  // Returns the term for objects whose `vlan` metadata spells this VID with leading zeros, such as
  // "010". Those objects also have the term of the literal text. The two terms stay separate,
  // because merging them would change the number of steps that a command of version 3 counts.
  static Term padded_vid(std::uint32_t vid);
  // Returns the term for the objects that use this label.
  static Term label(LabelKind kind, std::string_view name);
  static Term owner(std::string_view name);
  // Returns the terms for the leading segments of an owner, such as "a/" and "a/b/" for "a/b/c".
  // Allocations are indexed under these terms. The result is empty if the text has no slash.
  static std::vector<Term> owner_prefixes(std::string_view text);
  // Returns the term for the later allocations of the host that began with `first`.
  static Term host(AllocationId first);
  // Returns the term for the networks that belong to the VLAN at `place`.
  static Term link(const VlanPlace& place);
  // These three functions return the terms under which every VLAN is indexed.
  static Term vlan_vid(std::uint64_t vid);
  static Term vlan_group(std::string_view group);
  static Term vlan_name(std::string_view name);

  // Returns the variant of this term that selects only the networks in one VRF.
  Term in_vrf(VrfId vrf) const;
  // The next four terms are indexed only in their in_vrf() variants:
  // - any_network() selects all networks.
  // - any_link() selects the networks that have a VLAN.
  // - link_with_name() selects the networks that have a VLAN and the given `vlan_name`.
  // - named_link() selects the networks of the given VLAN that have any `vlan_name`.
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
    host,
  };
  Term(Space space, std::string_view first, std::string_view second);

  std::uint64_t hash_;
};

// Visits the terms of a network, but not their in_vrf() variants. A term may be visited twice.
void for_each_term_of(const Network& network, const std::function<void(Term)>& visit);

class TermIndex {
 public:
  // Adds the term to the id. Returns true if no id had the term before.
  bool add(Term term, std::uint64_t id);
  // Removes the term from the id. Returns true if no id has the term any more.
  bool remove(Term term, std::uint64_t id);

  // A batch adds many terms in sorted order, which avoids the cache misses of add() and fills the
  // tree's leaves. Its terms are not found before finish_batch(), and no term may be removed until
  // then. Beginning a batch twice, or finishing none, has no effect.
  void begin_batch();
  bool has_batch() const { return !batch_.empty(); }
  void add_to_batch(Term term, std::uint64_t id);
  void finish_batch();

  // Returns the lowest id that has the term, or 0 if there is none.
  std::uint64_t first(Term term) const;
  // Returns the lowest id, starting at `from`, that has one of the terms, or number_max if there is
  // none.
  std::uint64_t next(std::span<const Term> terms, std::uint64_t from) const;
  // Counts the ids that have the term, and stops as soon as the count exceeds `limit`.
  std::uint64_t count(Term term, std::uint64_t limit = UINT64_MAX) const;
  // Visits the ids that have the term in ascending order, starting at `from`, until the callback
  // returns false.
  void visit(Term term, std::uint64_t from, const std::function<bool(std::uint64_t)>& visit) const;

 private:
  struct KeyOf {
    U128 operator()(U128 entry) const;
  };

  BTree<U128, KeyOf> entries_;
  std::vector<std::vector<U128>> batch_;  // The highest bits of an entry select its bucket.
};

}  // namespace ipam
