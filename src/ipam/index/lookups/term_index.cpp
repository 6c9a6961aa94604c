#include "ipam/index/lookups/term_index.hpp"

#include <algorithm>
#include <bit>
#include <utility>

#include "base/assert.hpp"
#include "ipam/model/addresses/mac.hpp"
#include "ipam/model/digest.hpp"
#include "ipam/model/history.hpp"

namespace ipam {
namespace {

// These constants are the widths of the bit fields of an index entry, from the lowest bit upward:
// one bit for each id of a block, the block number, and the 55-bit hash of the term.
constexpr unsigned ids_per_block = 24;
constexpr unsigned block_bits = 49;  // enough for ids up to 2^53
constexpr unsigned term_hash_bits = 128 - block_bits - ids_per_block;

// A batch is split into buckets, so that each is sorted within the processor's cache, and the tree
// can reuse the memory of the buckets that are done.
constexpr unsigned bucket_bits = 8;

std::size_t bucket_of(U128 entry) { return static_cast<std::size_t>(entry >> (128 - bucket_bits)); }

U128 posting_key(Term term, std::uint64_t id) {
  constexpr std::uint64_t block_max = (std::uint64_t{1} << block_bits) - 1;
  return U128{term.hash()} << block_bits | std::min(id / ids_per_block, block_max);
}
U128 posting_bit(std::uint64_t id) { return U128{1} << (id % ids_per_block); }
bool is_posting_of(Term term, U128 entry) {
  return entry >> (block_bits + ids_per_block) == term.hash();
}
std::uint32_t posting_bits(U128 entry) {
  return static_cast<std::uint32_t>(entry) & ((1U << ids_per_block) - 1);
}
std::uint64_t first_id_of_block(U128 entry) {
  const auto low = static_cast<std::uint64_t>(entry >> ids_per_block);
  return (low & ((std::uint64_t{1} << block_bits) - 1)) * ids_per_block;
}

// Returns whether the entry at `it` or the one before it has the term. Both are usually in the
// processor's cache, unlike the term's first entry.
template <class Tree>
bool borders_on_term(const Tree& entries, typename Tree::Iterator it, Term term) {
  if (it != entries.end() && is_posting_of(term, *it)) return true;
  if (it == entries.begin()) return false;
  --it;
  return is_posting_of(term, *it);
}

}  // namespace

Term::Term(Space space, std::string_view first, std::string_view second) {
  Digest digest(static_cast<std::uint64_t>(space));
  digest.add(first);
  digest.add(second);
  hash_ = digest.value() >> (64 - term_hash_bits);
}

Term Term::tag(std::string_view name) { return {Space::tag, name, {}}; }

std::optional<Term> Term::metadata(std::string_view key, std::string_view value) {
  if (key == mac_key) {
    const std::optional<std::string> mac = parse_mac(value);
    return Term(Space::metadata, key, mac ? *mac : value);
  }
  if (key == site_key || key == tenant_key || key == role_key || key == vlan_key ||
      key == vlan_group_key)
    return Term(Space::metadata, key, value);
  return std::nullopt;
}

Term Term::padded_vid(std::uint32_t vid) { return {Space::padded_vid, std::to_string(vid), {}}; }

Term Term::label(LabelKind kind, std::string_view name) {
  return kind == LabelKind::tag ? tag(name) : Term(Space::metadata, to_string(kind), name);
}

Term Term::owner(std::string_view name) { return {Space::owner, name, {}}; }

std::vector<Term> Term::owner_prefixes(std::string_view text) {
  // Three segments are enough for the CNI plugin, which searches for "cni/NODE/NETWORK/".
  constexpr std::size_t segments_max = 3;
  std::vector<Term> terms;
  for (std::size_t slash = text.find('/');
       slash != std::string_view::npos && terms.size() < segments_max;
       slash = text.find('/', slash + 1))
    terms.push_back({Space::owner_prefix, text.substr(0, slash), {}});
  return terms;
}

Term Term::host(AllocationId first) { return {Space::host, std::to_string(first.value()), {}}; }

Term Term::link(const VlanPlace& place) {
  return {Space::link, place.group, std::to_string(place.vid)};
}

Term Term::vlan_vid(std::uint64_t vid) { return {Space::vlan_field, "vid", std::to_string(vid)}; }

Term Term::vlan_group(std::string_view group) { return {Space::vlan_field, "group", group}; }

Term Term::vlan_name(std::string_view name) { return {Space::vlan_field, "name", name}; }

Term Term::in_vrf(VrfId vrf) const {
  Digest digest;
  digest.add(hash_);
  digest.add(vrf);
  Term term = *this;
  term.hash_ = digest.value() >> (64 - term_hash_bits);
  return term;
}

Term Term::any_network() { return {Space::any, {}, {}}; }

Term Term::any_link() { return {Space::any, vlan_key, {}}; }

Term Term::link_with_name(std::string_view name) { return {Space::any, vlan_name_key, name}; }

Term Term::named_link(const VlanPlace& place) {
  return {Space::named_link, place.group, std::to_string(place.vid)};
}

void for_each_term_of(const Network& network, const std::function<void(Term)>& visit) {
  visit(Term::any_network());
  for (const std::string& tag : network.tags) visit(Term::tag(tag));
  const Metadata& metadata = metadata_of(network);
  for (const auto& [key, value] : metadata) {
    if (const auto term = Term::metadata(key, value)) visit(*term);
    if (key == vlan_key && value.starts_with('0'))
      if (const auto vid = parse_vid(value)) visit(Term::padded_vid(*vid));
  }
  const auto place = vlan_place_of(metadata);
  if (!place) return;
  visit(Term::any_link());
  visit(Term::link(*place));
  const std::string* const name = find_value(metadata, vlan_name_key);
  if (name == nullptr || name->empty()) return;
  visit(Term::link_with_name(*name));
  visit(Term::named_link(*place));
}

U128 TermIndex::KeyOf::operator()(U128 entry) const { return entry >> ids_per_block; }

bool TermIndex::add(Term term, std::uint64_t id) {
  const U128 key = posting_key(term, id);
  const auto it = entries_.lower_bound(key);
  if (it != entries_.end() && KeyOf()(*it) == key) {
    entries_.replace(*it | posting_bit(id));
    return false;
  }
  const bool is_first = !borders_on_term(entries_, it, term);
  entries_.insert(key << ids_per_block | posting_bit(id));
  return is_first;
}

bool TermIndex::remove(Term term, std::uint64_t id) {
  ASSERT(!has_batch());
  const U128 key = posting_key(term, id);
  const U128 entry = entries_.find(key) & ~posting_bit(id);
  if (posting_bits(entry) != 0) {
    entries_.replace(entry);
    return false;
  }
  entries_.erase(key);
  return !borders_on_term(entries_, entries_.lower_bound(key), term);
}

void TermIndex::begin_batch() { batch_.resize(std::size_t{1} << bucket_bits); }

void TermIndex::add_to_batch(Term term, std::uint64_t id) {
  const U128 entry = posting_key(term, id) << ids_per_block | posting_bit(id);
  std::vector<U128>& bucket = batch_.at(bucket_of(entry));
  if (!bucket.empty() && KeyOf()(bucket.back()) == KeyOf()(entry)) bucket.back() |= entry;
  else bucket.push_back(entry);
}

void TermIndex::finish_batch() {
  if (!has_batch()) return;
  // The tree is rebuilt, because only insertions at its end fill the leaves.
  for (const U128 entry : entries_) batch_[bucket_of(entry)].push_back(entry);
  entries_.clear();
  for (std::vector<U128>& bucket : std::exchange(batch_, {})) {
    std::vector<U128> sorted = std::move(bucket);
    std::sort(sorted.begin(), sorted.end());
    for (auto it = sorted.begin(); it != sorted.end();) {
      U128 entry = *it;
      for (; it != sorted.end() && KeyOf()(*it) == KeyOf()(entry); ++it) entry |= *it;
      entries_.insert(entry);
    }
  }
}

std::uint64_t TermIndex::first(Term term) const {
  const auto it = entries_.lower_bound(posting_key(term, 0));
  if (it == entries_.end() || !is_posting_of(term, *it)) return 0;
  return first_id_of_block(*it) + static_cast<unsigned>(std::countr_zero(posting_bits(*it)));
}

std::uint64_t TermIndex::next(std::span<const Term> terms, std::uint64_t from) const {
  std::uint64_t lowest = number_max;
  for (const Term term : terms)
    visit(term, from, [&lowest](std::uint64_t id) {
      lowest = std::min(lowest, id);
      return false;
    });
  return lowest;
}

std::uint64_t TermIndex::count(Term term, std::uint64_t limit) const {
  std::uint64_t count = 0;
  for (auto it = entries_.lower_bound(posting_key(term, 0));
       count <= limit && it != entries_.end() && is_posting_of(term, *it); ++it)
    count += static_cast<unsigned>(std::popcount(posting_bits(*it)));
  return count;
}

void TermIndex::visit(Term term, std::uint64_t from,
                      const std::function<bool(std::uint64_t)>& visit) const {
  for (auto it = entries_.lower_bound(posting_key(term, from));
       it != entries_.end() && is_posting_of(term, *it); ++it)
    for (std::uint32_t bits = posting_bits(*it); bits != 0; bits &= bits - 1) {
      const std::uint64_t id =
          first_id_of_block(*it) + static_cast<unsigned>(std::countr_zero(bits));
      if (id >= from && !visit(id)) return;
    }
}

}  // namespace ipam
