#include "ipam/index/access/grant_table.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

#include "base/assert.hpp"

namespace ipam {
namespace {

LabelId filing_label(const Grant& grant) { return grant.site ? grant.site : grant.tenant; }

template <class Buckets, class Key>
bool any_in_bucket(const Buckets& buckets, const Key& key, const GroupGrants::Visit& visit) {
  const auto found = buckets.find(key);
  return found != buckets.end() &&
         std::ranges::any_of(found->second, [&](const Grant* grant) { return visit(*grant); });
}

}  // namespace

void VrfSet::add(const std::vector<VrfId>& vrfs) {
  if (vrfs.empty()) *this = {.has_all = true};
  if (has_all || std::ranges::includes(ids, vrfs)) return;
  std::vector<VrfId> both;
  std::ranges::set_union(ids, vrfs, std::back_inserter(both));
  ids = std::move(both);
}

void VrfSet::add(const VrfSet& other) {
  if (!other.is_empty()) add(other.ids);
}

bool VrfSet::contains(const VrfSet& other) const {
  return has_all || (!other.has_all && std::ranges::includes(ids, other.ids));
}

void GrantSummary::add(const Grant& grant) {
  readable.add(grant.vrfs);
  if (!grant.has_scope() && includes(grant.role, Role::allocator)) allocatable.add(grant.vrfs);
  if (!grant.has_scope() && includes(grant.role, Role::editor)) editable.add(grant.vrfs);
  if (grant.role != Role::backup && includes(grant.role, highest)) highest = grant.role;
}

void GrantSummary::add(const GrantSummary& other) {
  readable.add(other.readable);
  allocatable.add(other.allocatable);
  editable.add(other.editable);
  if (includes(other.highest, highest)) highest = other.highest;
}

GroupGrants::Bucket& GroupGrants::bucket_of(const Grant& grant) {
  return grant.within ? by_prefix_[*grant.within] : by_label_[filing_label(grant)];
}

void GroupGrants::add(const Grant& grant) {
  by_id_.emplace(grant.id, &grant);
  // The bucket is kept sorted by id, so that the order stays the same when a rollback adds an old
  // grant again.
  Bucket& bucket = bucket_of(grant);
  bucket.insert(std::ranges::upper_bound(bucket, grant.id, {}, &Grant::id), &grant);
  if (grant.within) ++prefix_lengths_[grant.within->length];
  summary_.reset();
}

void GroupGrants::remove(const Grant& grant) {
  by_id_.erase(grant.id);
  summary_.reset();
  Bucket& bucket = bucket_of(grant);
  const std::size_t removed = std::erase(bucket, &grant);
  ASSERT(removed == 1);
  if (!grant.within) {
    if (bucket.empty()) by_label_.erase(filing_label(grant));
    return;
  }
  if (bucket.empty()) by_prefix_.erase(*grant.within);
  if (--prefix_lengths_[grant.within->length] == 0) prefix_lengths_.erase(grant.within->length);
}

bool GroupGrants::any_near(const Position& position, const Visit& visit) const {
  if (any_in_bucket(by_label_, LabelId(), visit)) return true;
  for (const LabelId label : {position.site, position.tenant})
    if (label && any_in_bucket(by_label_, label, visit)) return true;
  for (const auto& entry : prefix_lengths_) {
    if (entry.first > position.prefix.length) break;
    Prefix around{position.prefix.base, entry.first};
    around.base.value &= around.mask();
    if (any_in_bucket(by_prefix_, around, visit)) return true;
  }
  return false;
}

const Grant* GroupGrants::find_equal(const Grant& grant) const {
  const Grant* equal = nullptr;
  const Visit compare = [&](const Grant& other) {
    if (other.role == grant.role && other.vrfs == grant.vrfs && other.site == grant.site &&
        other.tenant == grant.tenant)
      equal = &other;
    return equal != nullptr;
  };
  if (grant.within)
    any_in_bucket(by_prefix_, *grant.within, compare);
  else
    any_in_bucket(by_label_, filing_label(grant), compare);
  return equal;
}

const GrantSummary& GroupGrants::summary() const {
  if (summary_) return *summary_;
  GrantSummary& summary = summary_.emplace();
  for (const auto& entry : by_id_) summary.add(*entry.second);
  return summary;
}

const Grant* GrantTable::find(GrantId id) const {
  const auto found = grants_.find(id);
  return found != grants_.end() ? &found->second : nullptr;
}

const GroupGrants* GrantTable::of_group(std::string_view group) const {
  const auto found = groups_.find(group);
  return found != groups_.end() ? &found->second : nullptr;
}

const Grant* GrantTable::first_with_label(LabelId label) const {
  ASSERT(label);
  for (const auto& entry : grants_)
    if (entry.second.site == label || entry.second.tenant == label) return &entry.second;
  return nullptr;
}

void GrantTable::add(Grant grant) {
  const GrantId id = grant.id;
  const auto [stored, is_new] = grants_.emplace(id, std::move(grant));
  ASSERT(is_new);
  groups_[stored->second.group].add(stored->second);
}

Grant GrantTable::remove(GrantId id) {
  const auto found = grants_.find(id);
  ASSERT(found != grants_.end());
  const auto group = groups_.find(found->second.group);
  group->second.remove(found->second);
  if (group->second.all().empty()) groups_.erase(group);
  return std::move(grants_.extract(found).mapped());
}

}  // namespace ipam
