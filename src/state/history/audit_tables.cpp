#include "state/history/audit_tables.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "base/assert.hpp"
#include "ipam/gap.hpp"
#include "state/tables/rows.hpp"

namespace state {
namespace {

constexpr std::size_t cached_networks_max = 65'536;
// A write that creates this many networks indexes them by region, because an index row for each
// would cost more than the network's own row.
constexpr std::size_t bulk_networks_min = 64;

// Returns the id of the object that the audit entry is about, if that object is a network, an
// allocation or a reservation. Returns nullopt for VRFs, VLANs and labels, which have no addresses.
std::optional<ipam::ObjectId> placed_object_of(const ipam::AuditEntry& entry) {
  const auto id = ipam::parse_object_id(entry.resource);
  const bool has_place =
      id && (id->kind == ipam::ObjectKind::network || id->kind == ipam::ObjectKind::allocation ||
             id->kind == ipam::ObjectKind::reservation);
  return has_place ? id : std::nullopt;
}

bool changes_network(const ipam::Change& change) {
  return std::holds_alternative<ipam::NetworkPut>(change) ||
         std::holds_alternative<ipam::NetworkDeleted>(change);
}

// Returns whether the change can alter the site or the tenant of an allocation.
bool may_relabel(const ipam::Change& change) {
  const auto* const appended = std::get_if<ipam::AuditAppended>(&change);
  if (appended == nullptr) return false;
  const std::string_view action = appended->entry.action;
  return action == "allocation_updated" || action == "label_updated" || action == "label_deleted";
}

// Returns the index keys for the site and the tenant in `metadata`.
std::vector<AuditKey> label_places(const ipam::Metadata& metadata) {
  std::vector<AuditKey> places;
  for (const auto& [key, value] : metadata) {
    if (key == ipam::site_key) places.push_back(AuditKey::of_value(ipam::AuditField::site, value));
    if (key == ipam::tenant_key)
      places.push_back(AuditKey::of_value(ipam::AuditField::tenant, value));
  }
  return places;
}

}  // namespace

// The objects that one write created, by id. Each pointer refers to the object's state at the end
// of the write.
struct AuditTables::NewObjects {
  std::unordered_map<std::uint64_t, const ipam::Network*> networks;
  std::unordered_map<std::uint64_t, const ipam::Allocation*> allocations;

  void note(const ipam::Change& change, const ipam::Counters& before) {
    if (const auto* const put = std::get_if<ipam::NetworkPut>(&change))
      if (const std::uint64_t id = put->network.id.value(); id >= before.next_network)
        networks[id] = &put->network;
    if (const auto* const put = std::get_if<ipam::AllocationPut>(&change))
      if (const std::uint64_t id = put->allocation.id.value(); id >= before.next_allocation)
        allocations[id] = &put->allocation;
  }
};

AuditTables::AuditTables(sqlite::Connection& connection, const Partitions& partitions)
    : connection_(connection), places_(connection, partitions) {}

void AuditTables::begin(std::uint64_t next_entry) {
  indexed_from_ = next_entry;
  has_new_meta_ = true;
}

void AuditTables::read_meta(ipam::Counters& counters) {
  sqlite::Statement row = connection_.prepare("SELECT * FROM audit_meta WHERE id=1");
  if (!row.step()) throw Damage("the record that holds the checkpoint of the audit log is missing");
  check_row("audit_meta", row, 8);
  cut_ = {ipam::AuditId(row.number(1)), ipam::Revision(row.number(2)), row.integer(3),
          read_hash(row, 4)};
  first_hash_ = read_hash(row, 5);
  first_time_ = row.integer(6);
  indexed_from_ = row.number(7);
  counters.audit_cut = cut_;
}

void AuditTables::flush() {
  places_.flush();
  if (!std::exchange(has_new_meta_, false)) return;
  sqlite::Statement put =
      connection_.prepare("INSERT OR REPLACE INTO audit_meta VALUES(?,?,?,?,?,?,?,?,?)");
  put_row(put, "audit_meta", std::uint64_t{1}, cut_.id.value(), cut_.revision.value(), cut_.time,
          as_blob(cut_.hash), as_blob(first_hash_), first_time_, indexed_from_);
}

// ---- deleting old entries ----

void AuditTables::cut(const ipam::AuditCut& cut) {
  ASSERT(cut.id > cut_.id);
  if (!cut_.id) {
    // Remember the hash and time of the first audit entry before it is deleted. Its row was already
    // verified when the node started.
    sqlite::Statement row = connection_.prepare(fmt::format("{} WHERE id=1", select_audit_sql));
    if (!row.step()) throw Damage("audit-1 is missing from the audit log");
    const ipam::AuditEntry first = read_audit(row);
    first_hash_ = first.hash;
    first_time_ = first.timestamp;
  }
  cut_ = cut;
  has_new_meta_ = true;
}

std::optional<ipam::AuditEntry> AuditTables::cut_first_entry() const {
  if (!cut_.id) return std::nullopt;
  ipam::AuditEntry first;
  first.id = ipam::AuditId(1);
  first.timestamp = first_time_;
  first.hash = first_hash_;
  return first;
}

bool AuditTables::delete_cut_entries(std::size_t rows_max) {
  const auto lowest =
      static_cast<std::uint64_t>(connection_.integer("SELECT coalesce(min(id), 0) FROM audit"));
  const std::uint64_t end = std::min(cut_.id.value(), lowest + rows_max);
  if (end <= lowest) return false;
  connection_.prepare("DELETE FROM audit WHERE id < ?").run(end);
  places_.forget_before(end);
  return end < cut_.id.value();
}

// ---- the index ----

void AuditTables::add_actor_and_action(const ipam::AuditEntry& entry) {
  places_.add(entry.id, AuditKey::of_value(ipam::AuditField::actor, entry.user));
  places_.add(entry.id, AuditKey::of_value(ipam::AuditField::action, entry.action));
}

void AuditTables::add_labels(ipam::AuditId entry, const ipam::Metadata& metadata) {
  for (const AuditKey& place : label_places(metadata)) places_.add(entry, place);
}

void AuditTables::add(ipam::AuditId entry, ipam::VrfId vrf) {
  places_.add(entry, AuditKey::of_vrf(vrf));
  if (vrfs_of_write_) vrfs_of_write_->insert(vrf);
}

void AuditTables::add(ipam::AuditId entry, const ipam::Network& network, const AuditKey& place) {
  places_.add(entry, place);
  add(entry, network.vrf);
  add_labels(entry, ipam::metadata_of(network));
  if (network.prefix.base == network.prefix.last())
    places_.add(entry, AuditKey::of_cover(cover_key(network.prefix)));
}

// Indexes an entry about an allocation. Returns false if the same write deleted the allocation's
// network.
bool AuditTables::add(const ipam::AuditEntry& entry, const ipam::Allocation& allocation,
                      ObjectVersions& versions, const std::function<void()>& flush_rows) {
  const std::uint64_t network_id = allocation.network_id.value();
  auto cached = networks_.find(network_id);
  if (cached == networks_.end()) {
    flush_rows();
    const auto network = versions.networks.find(network_id, ipam::revision_max - 1);
    if (!network) return false;
    if (networks_.size() == cached_networks_max) networks_.clear();
    NetworkPlaces places{AuditKey::of_network(network->id, network->prefix), network->vrf,
                         label_places(ipam::metadata_of(*network))};
    cached = networks_.emplace(network_id, std::move(places)).first;
  }
  places_.add(entry.id, cached->second.network);
  add(entry.id, cached->second.vrf);
  for (const AuditKey& label : cached->second.labels) places_.add(entry.id, label);
  add_labels(entry.id, ipam::metadata_of(allocation));
  if (entry.action != making_action)
    places_.add(entry.id,
                AuditKey::of_cover(cover_key(cover_of(allocation.first, allocation.last))));
  return true;
}

void AuditTables::add_version(const ipam::AuditEntry& entry, const ipam::PlanObject& object,
                              ipam::Revision at, ObjectVersions& versions) {
  const auto add_object = [&]<class Object>(const Object& one) {
    if constexpr (std::is_same_v<Object, ipam::Network>) {
      add(entry.id, one, AuditKey::of_network(one.id, one.prefix));
    } else if constexpr (requires { one.network_id; }) {
      const ipam::Prefix cover = cover_of(one.first, one.last);
      if (entry.action != making_action)
        places_.add(entry.id, AuditKey::of_cover(cover_key(cover)));
      const auto network = versions.networks.find(one.network_id.value(), at);
      if (network) add(entry.id, network->vrf);
      if (network) places_.add(entry.id, AuditKey::of_network(network->id, network->prefix));
      if (network) add_labels(entry.id, ipam::metadata_of(*network));
      add_labels(entry.id, ipam::metadata_of(one));
      // Also index the entry under the object's own addresses if its network does not contain them.
      // That happens to a released or expired allocation after its network was deleted or resized.
      if (!network || !network->prefix.contains(cover))
        places_.add(entry.id, AuditKey::of_network(one.network_id, cover));
    } else if constexpr (requires { one.metadata; }) {
      add_labels(entry.id, one.metadata);
    }
  };
  std::visit(add_object, object);
}

// Indexes the entry by the versions of its object before and after the write. GET /history uses the
// same versions to decide whether the entry matches.
void AuditTables::add_by_versions(const ipam::AuditEntry& entry, ObjectVersions& versions) {
  // Index a gap_end entry under the empty key, which every search finds. Such an entry is visible
  // to the readers of every VRF.
  if (entry.action == ipam::gap_end_action) places_.add(entry.id, AuditKey());
  const auto id = ipam::parse_object_id(entry.resource);
  if (!id) return;
  for (const ipam::Revision at : {entry.revision - 1, entry.revision})
    if (const auto object = versions.find(*id, at)) add_version(entry, *object, at, versions);
}

void AuditTables::index(const std::vector<ipam::Change>& changes, const ipam::Counters& before,
                        ObjectVersions& versions, const std::function<void()>& flush_rows,
                        std::set<ipam::VrfId>* vrfs) {
  vrfs_of_write_.reset();
  if (vrfs != nullptr) vrfs_of_write_.emplace();
  // Allocations can move to another network only if the write changes a network. In all other
  // writes, the change just before an audit entry gives the allocation's network, so no old version
  // has to be read.
  const bool may_move = std::ranges::any_of(changes, changes_network);
  const bool has_same_labels = std::ranges::none_of(changes, may_relabel);
  NewObjects created;
  for (std::size_t i = 0; may_move && i < changes.size(); ++i) {
    created.note(changes[i], before);
    if (const auto* const put = std::get_if<ipam::NetworkPut>(&changes[i]))
      networks_.erase(put->network.id.value());
    if (const auto* const deleted = std::get_if<ipam::NetworkDeleted>(&changes[i]))
      networks_.erase(deleted->id.value());
  }
  const ipam::Allocation* latest = nullptr;
  const auto add_from_changes = [&](const ipam::AuditEntry& entry, const ipam::ObjectId& id) {
    if (id.kind == ipam::ObjectKind::network && created.networks.contains(id.number)) {
      const ipam::Network& network = *created.networks.at(id.number);
      const bool is_bulk = created.networks.size() >= bulk_networks_min;
      add(entry.id, network,
          is_bulk ? AuditKey::of_region(network.prefix)
                  : AuditKey::of_network(network.id, network.prefix));
      return true;
    }
    if (id.kind != ipam::ObjectKind::allocation) return false;
    if (!may_move && !has_same_labels) return false;
    if (may_move) {
      const auto found = created.allocations.find(id.number);
      latest = found != created.allocations.end() ? found->second : nullptr;
    }
    return latest != nullptr && latest->id.value() == id.number &&
           add(entry, *latest, versions, flush_rows);
  };
  for (const ipam::Change& change : changes) {
    if (const auto* const put = std::get_if<ipam::AllocationPut>(&change))
      latest = &put->allocation;
    const auto* const appended = std::get_if<ipam::AuditAppended>(&change);
    if (appended == nullptr) continue;
    add_actor_and_action(appended->entry);
    const auto id = placed_object_of(appended->entry);
    // An entry without a network, allocation or reservation means that the write is not limited to
    // certain VRFs. The final entry of an undo is an exception, because it only summarizes the
    // other entries.
    if (!id && appended->entry.action != ipam::undone_action) vrfs_of_write_.reset();
    try {
      if (id && add_from_changes(appended->entry, *id)) continue;
      if (id) flush_rows();
      add_by_versions(appended->entry, versions);
    } catch (const Damage&) {
      // Index the entry under the empty key, which every search finds. The first query that needs
      // the damaged row reports the damage.
      connection_.reset_statements();
      places_.add(appended->entry.id, AuditKey());
      vrfs_of_write_.reset();
    }
  }
  if (vrfs != nullptr && vrfs_of_write_) *vrfs = *std::exchange(vrfs_of_write_, std::nullopt);
}

void AuditTables::index_older_entries(ObjectVersions& versions, std::size_t count) {
  const std::uint64_t lowest = cut_.id.value() + 1;
  const std::uint64_t from = indexed_from_ > lowest + count ? indexed_from_ - count : lowest;
  std::vector<ipam::AuditEntry> entries;
  sqlite::Statement rows =
      connection_.prepare(fmt::format("{} WHERE id >= ? AND id < ?", select_audit_sql));
  for (rows.start(from, indexed_from_); rows.step();) entries.push_back(read_audit(rows));
  for (const ipam::AuditEntry& entry : entries) {
    add_actor_and_action(entry);
    add_by_versions(entry, versions);
  }
  indexed_from_ = std::min(indexed_from_, from);
  has_new_meta_ = true;
}

}  // namespace state
