#include "state/history/audit_sets.hpp"

#include <algorithm>
#include <utility>

#include "state/history/audit_query.hpp"
#include "state/tables/rows.hpp"

namespace state {
namespace {

// A prefix with more networks is wide. Looking up each of them would cost more than a page.
constexpr std::size_t narrow_networks_max = 256;
// A wide prefix that is missing from this many blocks is quiet, and its networks are looked up
// after all, unless there are too many for one query.
constexpr std::size_t quiet_blocks_min = 256;
constexpr std::size_t quiet_networks_max = 5000;

// These estimates are in the unit of AuditSearch::charge().
constexpr std::size_t key_lookup_cost = 3;
constexpr std::size_t block_lookup_cost = 15;
constexpr std::size_t audit_query_cost = 100;

}  // namespace

AuditSets::AuditSets(sqlite::Connection& connection, AuditTables& tables, ipam::AuditId cut,
                     Holders holders, const ipam::AuditPlacesQuery& wanted, AuditSearch& search)
    : connection_(connection),
      tables_(tables),
      cut_(cut),
      holders_(std::move(holders)),
      wanted_(wanted),
      search_(search),
      select_vrfs_(connection.prepare("SELECT vrf_id FROM networks WHERE id=?1 UNION ALL "
                                      "SELECT vrf_id FROM old_networks WHERE id=?1")) {
  tables_.places().flush();
  for (const ipam::AuditCondition& condition : wanted.conditions) {
    std::vector<AuditKey> values;
    values.reserve(condition.any_of.size());
    for (const std::string& value : condition.any_of)
      values.push_back(AuditKey::of_value(condition.field, value));
    require(of_keys(std::move(values)));
  }
  std::vector<AuditKey> vrfs;
  vrfs.reserve(wanted.vrfs.size());
  for (const ipam::VrfId vrf : wanted.vrfs) vrfs.push_back(AuditKey::of_vrf(vrf));
  if (!vrfs.empty()) require(of_keys(std::move(vrfs)));
  AuditIds resources;
  for (const std::string& resource : wanted.resources) resources.add(of_resource(resource));
  if (!wanted.resources.empty()) search_.require(std::move(resources));
  if (wanted.network) require(of_network(wanted.network));
  if (const std::optional<ipam::Prefix>& prefix = wanted.prefix)
    require(prefix->base == prefix->last() ? of_address(prefix->base) : of_prefix(*prefix));
}

// An entry may pass any filter if its place is unknown, or if it has not been indexed yet.
void AuditSets::require(AuditIds ids) {
  ids.add([unknown = of_keys({AuditKey()})](std::uint64_t highest, std::size_t) mutable {
    return AuditBlocks{AuditBlock::of(unknown.newest(highest))};
  });
  ids.add([this](std::uint64_t highest, std::size_t) {
    return AuditBlocks{AuditBlock::ending_at(std::min(highest, tables_.indexed_from() - 1))};
  });
  search_.require(std::move(ids));
}

// Audit ids have no gaps, so the search goes from each partition to the one before it.
AuditIds AuditSets::of_partitions(PartitionIds in_partition) {
  AuditIds all;
  all.add([this, in_partition = std::move(in_partition), ids = AuditIds(),
           begin = ipam::number_max](std::uint64_t highest, std::size_t) mutable {
    while (true) {
      if (highest < begin) {
        begin = tables_.places().partitions().begin_of_entry(highest);
        ids = in_partition(highest);
      }
      if (const std::uint64_t id = ids.newest(highest)) return AuditBlocks{AuditBlock::of(id)};
      if (begin <= search_.begin()) return AuditBlocks();
      highest = begin - 1;
      if (search_.is_at_limit()) return AuditBlocks{AuditBlock::of(highest)};
    }
  });
  return all;
}

AuditIds AuditSets::of_keys(std::vector<AuditKey> keys) {
  return of_partitions([this, keys = std::move(keys)](std::uint64_t) {
    AuditIds ids;
    for (const AuditKey& key : keys) ids.add(of_key_in_partition(key));
    return ids;
  });
}

AuditIds::Source AuditSets::of_key_in_partition(const AuditKey& key) {
  return [this, key](std::uint64_t highest, std::size_t count) {
    AuditBlocks blocks = tables_.places().find(key, highest, count);
    search_.charge(key_lookup_cost + blocks.size());
    return blocks;
  };
}

AuditIds::Source AuditSets::of_resource(std::string resource) {
  return [this, name = std::move(resource)](std::uint64_t highest, std::size_t count) {
    const ipam::AuditQuery query{
        .limit = count, .before = ipam::AuditId(highest + 1), .resource = name};
    AuditBlocks blocks;
    for (const ipam::AuditEntry& entry : query_audit(connection_, query, cut_))
      blocks.push_back(AuditBlock::of(entry.id.value()));
    search_.charge(audit_query_cost + key_lookup_cost * blocks.size());
    return blocks;
  };
}

AuditIds AuditSets::of_network(ipam::NetworkId id) {
  std::vector<AuditKey> keys;
  sqlite::Statement cidrs = connection_.prepare(
      "SELECT cidr FROM networks WHERE id=?1 UNION SELECT cidr FROM old_networks WHERE id=?1");
  for (cidrs.start(id.value()); cidrs.step();)
    if (const auto prefix = ipam::parse_prefix(cidrs.text(0)))
      keys.push_back(AuditKey::of_network(id, *prefix));
  AuditIds ids = of_keys(std::move(keys));
  // Also search by the network's id. This finds the audit entries about the network itself even
  // after its rows in `old_networks` have been deleted, and those that are indexed by region.
  ids.add(of_resource(ipam::to_string(id)));
  return ids;
}

AuditIds AuditSets::of_address(const ipam::Address& address) {
  std::vector<AuditKey> covers;
  for (const std::uint64_t cover : covers_of(address)) covers.push_back(AuditKey::of_cover(cover));
  AuditIds ids = of_keys(std::move(covers));
  ids.add([this, address](std::uint64_t highest, std::size_t count) {
    AuditBlocks creations;
    sqlite::Statement row = connection_.prepare("SELECT newest_allocation FROM audit WHERE id=?");
    row.start(highest);
    if (!row.step()) return creations;
    const ipam::AddressQuery query{.address = address,
                                   .limit = count,
                                   .before = ipam::AllocationId(row.number(0) + 1),
                                   .held_by = wanted_.held_by};
    for (const ipam::Allocation& holder : holders_(query)) {
      const auto made = entry_that_made(connection_, holder.id, cut_);
      if (!made) break;
      creations.push_back(AuditBlock::of(made->id.value()));
    }
    search_.charge(audit_query_cost * (1 + creations.size()));
    return creations;
  });
  return ids;
}

AuditIds AuditSets::of_prefix(const ipam::Prefix& prefix) {
  return of_partitions([this, prefix](std::uint64_t entry) {
    if (auto narrow = of_networks_around(prefix, entry, narrow_networks_max))
      return *std::move(narrow);
    empty_blocks_ = 0;
    quiet_networks_.reset();
    AuditIds ids;
    ids.add([this, prefix](std::uint64_t highest, std::size_t) {
      return AuditBlocks{newest_in_wide_prefix(prefix, highest)};
    });
    return ids;
  });
}

std::optional<AuditIds> AuditSets::of_networks_around(const ipam::Prefix& prefix,
                                                      std::uint64_t entry, std::size_t count_max) {
  const auto keys = tables_.places().networks_around(prefix, entry, count_max);
  search_.charge(audit_query_cost + (keys ? keys->size() : count_max));
  if (!keys) return std::nullopt;
  AuditIds ids;
  for (const AuditKey& key : *keys)
    if (may_be_in_vrfs(key)) ids.add(of_key_in_partition(key));
  return ids;
}

// Most blocks concern a wide prefix, so it is cheaper to ask each block for its networks than each
// network for its blocks.
AuditBlock AuditSets::newest_in_wide_prefix(const ipam::Prefix& prefix, std::uint64_t highest) {
  const auto is_wanted = [this](const AuditKey& key) {
    search_.charge(key_lookup_cost);
    return may_be_in_vrfs(key);
  };
  const std::uint64_t begin =
      std::max(search_.begin(), tables_.places().partitions().begin_of_entry(highest));
  while (!quiet_networks_) {
    search_.charge(block_lookup_cost);
    const AuditBlock block =
        tables_.places().find_in_block(highest / AuditBlock::size, prefix, is_wanted);
    const std::uint64_t first = block.number * AuditBlock::size;
    if (block.newest(highest) != 0 || first <= begin) return block;
    highest = first - 1;
    if (++empty_blocks_ == quiet_blocks_min)
      quiet_networks_ = of_networks_around(prefix, highest, quiet_networks_max);
    else if (empty_blocks_ % quiet_blocks_min == 0)
      return AuditBlock::of(highest);  // The search can pause here.
  }
  return AuditBlock::of(quiet_networks_->newest(highest));
}

bool AuditSets::may_be_in_vrfs(const AuditKey& key) {
  if (wanted_.vrfs.empty() || key.network_id == 0) return true;
  const auto [known, is_new] = is_in_vrfs_.try_emplace(key.network_id, false);
  if (!is_new) return known->second;
  for (select_vrfs_.start(key.network_id); !known->second && select_vrfs_.step();)
    known->second = std::ranges::contains(wanted_.vrfs, ipam::VrfId(select_vrfs_.number(0)));
  select_vrfs_.reset();
  return known->second;
}

}  // namespace state
