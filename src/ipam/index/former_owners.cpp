#include "ipam/index/former_owners.hpp"

#include <iterator>
#include <tuple>

#include "base/assert.hpp"

namespace ipam {

bool was_released_before(const LastHeld& one, const LastHeld& other) {
  return std::tie(one.revision, one.allocation_id, one.owner, one.network_id) <
         std::tie(other.revision, other.allocation_id, other.owner, other.network_id);
}

bool FormerOwners::ByRevision::operator()(const LastHeld* one, const LastHeld* other) const {
  return std::tie(one->revision, one->network_id, one->owner) <
         std::tie(other->revision, other->network_id, other->owner);
}

bool FormerOwners::ByAddress::operator()(const LastHeld* one, const LastHeld* other) const {
  return one->address == other->address ? was_released_before(*one, *other)
                                        : one->address < other->address;
}

std::uint64_t FormerOwners::KeyHash::operator()(const OwnerKey& key) const {
  return std::hash<std::string>()(key.second) + key.first.value() * 0x9e3779b97f4a7c15;
}

const LastHeld* FormerOwners::surplus(NetworkId id) const {
  const auto found = networks_.find(id);
  if (found == networks_.end() || found->second.count <= former_owners_kept) return nullptr;
  return found->second.superseded.empty() ? nullptr : *found->second.superseded.begin();
}

void FormerOwners::put(LastHeld held) {
  OwnerKey key(held.network_id, held.owner);
  Record* const known = all_.find(key);
  if (known != nullptr) unlink(*known);
  Record& record = known != nullptr ? *known : all_.insert(std::move(key));
  static_cast<LastHeld&>(record) = std::move(held);
  link(record);
}

LastHeld FormerOwners::remove(const OwnerKey& key) {
  Record* const record = all_.find(key);
  ASSERT(record != nullptr);
  unlink(*record);
  LastHeld removed = std::move(static_cast<LastHeld&>(*record));
  all_.erase(key);
  return removed;
}

void FormerOwners::link(Record& held) {
  held.age = by_age_.insert(by_age_.end(), &held);
  OfNetwork& network = networks_[held.network_id];
  ++network.count;
  if (!network.by_address.empty()) return network.index(held);
  if (network.count <= former_owners_kept) return;
  auto next = all().lower_bound({held.network_id, std::string()});
  for (std::size_t i = 0; i < network.count; ++i, ++next) network.index(next->second);
}

void FormerOwners::unlink(const Record& held) {
  by_age_.erase(held.age);
  const auto network = networks_.find(held.network_id);
  if (!network->second.by_address.empty()) network->second.unindex(held);
  if (--network->second.count == 0) networks_.erase(network);
}

void FormerOwners::OfNetwork::index(const LastHeld& held) {
  const auto own = by_address.insert(&held).first;
  const auto next = std::next(own);
  if (next != by_address.end() && (*next)->address == held.address)
    superseded.insert(&held);
  else if (own != by_address.begin() && (*std::prev(own))->address == held.address)
    superseded.insert(*std::prev(own));
}

void FormerOwners::OfNetwork::unindex(const LastHeld& held) {
  const auto next = by_address.erase(by_address.find(&held));
  // If this was the latest owner, the record before it is now the latest of its own address.
  if (superseded.erase(&held) == 0 && next != by_address.begin())
    superseded.erase(*std::prev(next));
}

}  // namespace ipam
