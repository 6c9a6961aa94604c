// One command on its way through the state machine: what it may change, and the changes that it
// made so far. Each decide() checks everything first and changes only what is then certain to
// succeed, so an Error leaves nothing to undo. Pure; lives for the length of one
// StateMachine::apply().
#pragma once

#include <expected>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>

#include "ipam/index/access/permissions.hpp"
#include "ipam/index/address_plan.hpp"
#include "ipam/model/change.hpp"
#include "ipam/model/command.hpp"
#include "ipam/model/versions.hpp"
#include "ipam/rules/addresses/earlier_choices.hpp"
#include "ipam/rules/addresses/protection_notes.hpp"
#include "ipam/rules/catalog/implied_records.hpp"

namespace ipam {

// Of leases and of quarantines each, so that one entry of the log holds up the node for a few
// milliseconds at most. What is left over is still due, and the leader proposes again.
inline constexpr std::size_t leases_per_expiry_max = 10'000;

// What most operations of a transaction make: an object is put, and the audit log told.
inline constexpr std::size_t changes_per_operation = 2;
// An idempotency key adds its own record, and usually displaces one.
inline constexpr std::size_t changes_per_key = 2;

struct HostMoves;
class ReleasedRanges;

// The values of a network that decide whether two tenants overlap (networks/tenants.hpp).
struct Tenancy {
  VrfId vrf = {};
  Prefix prefix = {};
  std::string tenant = {};
  bool is_container = false;

  friend bool operator==(const Tenancy&, const Tenancy&) = default;
};

struct Decision {
  AddressPlan& plan;
  Counters& counters;  // counters.now is the time of this command
  CommandVersion version;  // as which it is decided: README.md
  Revision revision;
  const std::string& actor;
  std::vector<Change>& changes;
  const std::vector<VrfId>& vrfs;  // nothing outside them is touched; empty: all may be
  std::optional<BootGuard> boot_guard = {};
  // It is nullptr unless the caller has groups or an allocator's token (rules/access/).
  const Permissions* permissions = nullptr;
  std::string_view message = {};  // It goes into every audit entry of the command.
  std::string undo_purpose = {};  // Set if an undo took an address that only an editor may take.
  std::size_t moves = 0;  // that the command has made so far: at most moves_max
  std::size_t moved_owners = 0;  // They use what `moves` leaves of that limit, and block nothing.
  std::size_t copied_objects = 0;  // They come from models, and operations_max limits them.
  std::size_t weighed = 0, bytes = 0;  // of the changes so far, and the texts in them
  std::uint64_t steps_before = plan.steps();
  bool is_importing = false;
  bool is_row_from_zone = false;         // An import sets it for each row.
  std::uint64_t netbox_id_of_label = 0;  // NetboxNumbering sets it for each row of an import.
  bool matches_rows = false;  // The import skips or updates the objects that already exist.
  EarlierChoices* earlier_choices = nullptr;  // Only a transaction has them.
  ReleasedRanges* released = nullptr;         // The same holds here (live_hosts.hpp).
  HostMoves* host_moves = nullptr;            // The same holds here (host_moves.hpp).
  // The metadata that the client sent. It is set only if the custom fields have corrected it.
  const Metadata* stated_metadata = nullptr;
  // The network through which the caller was last allowed into a VLAN or a VLAN group. It is tried
  // first, so that the operations of a transaction do not all repeat the search.
  NetworkId vlan_witness = {};
  const Rules& rules = rules_of(version);
  ImpliedRecords implied{plan, counters,
                         rules.has_vlans_and_labels ? revision : Revision(),
                         rules.has_vlans_and_labels ? &changes : nullptr, version};
  ProtectionNotes notes = {};
  NetworkId first_new_network = NetworkId(counters.next_network);
  AllocationId first_new_allocation = AllocationId(counters.next_allocation);
  ReservationId first_new_reservation = ReservationId(counters.next_reservation);
  // The values from before the command, so they stay true if an Attempt is undone.
  std::map<NetworkId, Tenancy> former_tenancies = {};
  // These networks are new, but their tenant had all of their addresses before the command.
  std::set<NetworkId> reshaped_networks = {};
  const std::function<void()>* on_progress = nullptr;  // check_cost() calls it.

  // Must follow each successful command, operation or row. It keeps gateways protected, vacates
  // addresses, reports the thresholds that were crossed and updates the implicit records.
  void finish_operation();

  // Adds a warning to the response and to the dry run. It may be reworded in any command version.
  void warn(Warning warning) { notes.warnings.push_back(std::move(warning)); }

  // Before one more operation of the command: whether those before it were too much already.
  Checked check_cost();

  // Checks the caller's VRFs and then its grants against the objects that the command names.
  Checked check_access(const CommandBody& body);
  // Decides any command, if the caller may make all of its changes.
  Outcome decide_any(const CommandBody& body);

  // Appends one audit entry to the changes.
  void audit(std::string action, std::string resource, std::string details);

  // The addresses wait no longer; what is left of a range on either side of them still does.
  void cut_quarantines(const NetworkState& state, U128 first, U128 last);

  void put_quarantine(Quarantine quarantine);
  // Replaces an active allocation and gives it the current revision.
  void put_allocation(Allocation& allocation);

  // Deletes the observations in the range, and keeps their DHCP clients as former ones.
  void end_observations(VrfId vrf, const Address& first, const Address& last);
  // Deletes them together with their clients, and returns their number.
  std::size_t delete_observations(VrfId vrf, const Address& first, const Address& last);

  // As a command of its own would: also told and audited.
  void delete_reservation(ReservationId id, PoolExit exit = PoolExit::edit);
  // Adds the network under a new id, as of now, and tells. REQUIRES: as AddressPlan::add_network.
  const Network& create(Network&& network);
  // Deletes it, and tells. REQUIRES: as AddressPlan::remove_network.
  void remove(const Network& network);

  // Adds to `moves`, or returns an error about `subject` if that would exceed moves_max.
  Checked count_rewrites(std::size_t count, std::string_view subject);

  // Reports a crossed threshold in the command versions before 3. See finish_operation().
  void note_threshold(const NetworkState& state, bool was_reached);

  Outcome decide(const CreateNetwork& command);
  Outcome decide(const DeleteNetwork& command);
  Outcome decide(const Allocate& command);
  Outcome decide(const Release& command);
  Outcome decide(const ExpireLeases& command);
  Outcome decide(const AdvanceClock& command);
  Outcome decide(const StepClock& command);
  Outcome decide(const CutAudit& command);
  Outcome decide(const SaveRecords& command);
  Outcome decide(const RecordEvent& command);
  Outcome decide(const RecordRefusal& command);
  Outcome decide(const UpdateAllocation& command);
  Outcome decide(const RenewLease& command);
  Outcome decide(const Transaction& command);
  Outcome decide(const Import& command);
  Outcome decide(const CreateVrf& command);
  Outcome decide(const UpdateVrf& command);
  Outcome decide(const DeleteVrf& command);
  Outcome decide(const UpdateNetwork& command);
  Outcome decide(const CarveNetworks& command);
  Outcome decide(const CreateReservation& command);
  Outcome decide(const UpdateReservation& command);
  Outcome decide(const DeleteReservation& command);
  Outcome decide(const SplitNetwork& command);
  Outcome decide(const MergeNetworks& command);
  Outcome decide(const CreateToken& command);
  Outcome decide(const RevokeToken& command);
  Outcome decide(const TouchTokens& command);
  Outcome decide(const RequireAuthentication& command);
  Outcome decide(const CreateGrant& command);
  Outcome decide(const DeleteGrant& command);
  Outcome decide(const SignIn& command);
  Outcome decide(const CreatePersonalToken& command);
  Outcome decide(const RevokeOwnToken& command);
  Outcome decide(const RevokePerson& command);
  Outcome decide(const FollowDirectory& command);
  Outcome decide(const ReleaseNetwork& command);
  Outcome decide(const CreateVlan& command);
  Outcome decide(const UpdateVlan& command);
  Outcome decide(const DeleteVlan& command);
  Outcome decide(const CreateLabel& command);
  Outcome decide(const UpdateLabel& command);
  Outcome decide(const DeleteLabel& command);
  Outcome decide(const CreateCustomField& command);
  Outcome decide(const UpdateCustomField& command);
  Outcome decide(const DeleteCustomField& command);
  Outcome decide(const Undo& command);
  Outcome decide(const Observe& command);
  Outcome decide(const ForgetObservations& command);
  Outcome decide(const ForgetVacated& command);
};

// What a decision does from here on, until it is kept or undone: one of the two is called.
class Attempt {
 public:
  explicit Attempt(Decision& decision)
      : decision_(decision),
        counters_(decision.counters),
        changes_(decision.changes.size()),
        notes_(decision.notes.mark()),
        mark_(decision.plan.journal().begin()) {}

  void keep() { decision_.plan.journal().commit(mark_); }
  void undo() {
    decision_.plan.journal().rollback(mark_, decision_.plan);
    decision_.counters = counters_;
    decision_.notes.roll_back(notes_);
    decision_.changes.erase(decision_.changes.begin() + static_cast<std::ptrdiff_t>(changes_),
                            decision_.changes.end());
  }

 private:
  Decision& decision_;
  const Counters counters_;
  const std::size_t changes_;
  const ProtectionNotes::Mark notes_;
  const UndoJournal<AddressPlan>::Mark mark_;
};

// The names of the fields that have another value than before, for the audit log.
class ChangedFields {
 public:
  void add(bool is_changed, std::string_view name) {
    if (!is_changed) return;
    if (!names_.empty()) names_ += ", ";
    names_ += name;
  }
  const std::string& names() const { return names_; }

 private:
  std::string names_;
};

// The leases and quarantines that have ended, earliest first, and at most `limit` of each.
struct Due {
  std::vector<AllocationId> leases;
  std::vector<QuarantineEnd> quarantines;
};
Due find_due(const AddressPlan& plan, const ExpiryClock& clock, std::size_t limit);

Error vrf_not_found(const VrfReference& vrf);
Error network_not_found(NetworkId id);
Error vlan_exists(const Vlan& existing);
// Returns the networks of a VLAN by id, but at most one more than moves_max.
std::vector<NetworkId> networks_of(const AddressPlan& plan, const VlanPlace& place);
// With `states_name`, an inherited name becomes the VLAN's own even if it stays the same.
Outcome update_vlan(Decision& decision, const UpdateVlan& command, bool states_name);
// For an implicit VLAN without a site, its oldest network decides.
bool is_grouped_by_site(const AddressPlan& plan, const Vlan& vlan);
// Links a network's metadata to the VLAN, unless the id is 0.
Checked link_to_vlan(const Decision& decision, VrfId vrf, VlanId id, Metadata& metadata);
// The parent that the command names or selects, and the free blocks that become its subnets.
struct ChosenBlocks {
  const Network* parent = nullptr;
  std::vector<Prefix> blocks;
};
std::expected<ChosenBlocks, Error> choose_blocks(Decision& decision, const CarveNetworks& command);
// Returns the metadata of a subnet that the command creates in `parent`.
std::expected<Metadata, Error> subnet_metadata(const Decision& decision, const Network& parent,
                                               const CarveNetworks& command);
MetadataPatch replacing_with(const Metadata& metadata);
// Of an imported row that names its network.
Error named_network_not_found(const Prefix& network, const Address& address);
std::string name_of(const Network& network);  // "net-1 (10.0.0.0/24)"
std::string in_vrf(const Vrf& vrf);  // " in VRF blue"; nothing for the default one
// Returns a string such as "10.0.0.0/24 in VRF blue".
std::string name_in_alert(const Decision& decision, const Network& network);
Error network_exists(const Network& existing);
Error not_longer(const Prefix& whole);  // of a prefix_length that no block of it has
// Why a network cannot have this prefix for what its parent has of it; nullopt: it can.
Checked check_parent(Decision& decision, const NetworkState* parent, const Prefix& prefix);
// Of what the network holds in the prefix, the lowest thing; nullopt: nothing.
Checked check_empty(const AddressPlan& plan, const NetworkState& network, const Prefix& prefix);
// Why the network and those in it cannot go to the VRF; nullopt: they can.
Checked check_vrf_change(Decision& decision, const NetworkState& state, VrfId vrf);
// After they went there, and the network itself was told: of those in it, and the audit log.
void tell_vrf_change(Decision& decision, const Network& network, VrfId before);
// Why the network cannot have this prefix; nullopt: it can.
Checked check_resize(Decision& decision, const NetworkState& state, const Prefix& prefix);
Error network_not_active(const Network& network, std::string_view advice);
// Metadata as the patch leaves it; an Error where it has too many entries then.
Checked patch_metadata(Metadata& metadata, const MetadataPatch& patch);
Error in_quarantine(const Quarantine& quarantine, std::string_view advice);
Error in_reservation(const Reservation& reservation, std::string_view advice);
Error hostname_in_use(const NetworkState& state, std::string_view hostname,
                      PackedAllocation holder);
std::string held_range(const Address& first, const Address& last);  // "10.0.0.1-10.0.0.5"
std::string held_range(PackedAllocation allocation);  // "10.0.0.1" where it is but one
// "Released 10.0.0.1 in 10.0.0.0/24", "Allocated 10.0.0.1-10.0.0.5 in 10.0.0.0/24 for web-1"
std::string sentence(std::string_view verb, const Allocation& allocation, const Network& network);

}  // namespace ipam
