#include "ipam/rules/imports/rival_holders.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <map>
#include <utility>

#include "ipam/model/imports/row_hints.hpp"
#include "ipam/rules/imports/cells.hpp"
#include "ipam/rules/imports/outdated_rows.hpp"
#include "ipam/rules/limits.hpp"
#include "ipam/rules/networks/tenants.hpp"

namespace ipam {
namespace {

constexpr std::array<const char*, 8> holder_cells = {
    "hostname", "name", "metadata.mac", "owner", "metadata.tenant", "metadata.site",
    "description", "reason"};

ExportStamp stamp_of_holder(const PlanObject& object) {
  return std::visit([](const auto& one) { return export_stamp_of(one); }, object);
}

// The ID leads to the history, and keeps clients from folding similar warnings into one.
std::string holder_text(const ExportStamp& stamp, const Cells& cells) {
  std::string text;
  for (const std::string name : holder_cells)
    if (cells.contains(name))
      text += fmt::format(", {} {}", name.substr(name.find('.') + 1), shown_cell(cells.at(name)));
  return to_string(stamp.id) + (text.empty() ? ", created " + to_rfc3339(stamp.created_at) : text);
}

std::string holder_text(const PlanObject& object) {
  return fmt::format("the {} {} ({})", to_string(object_id_of(object).kind), display_name(object),
                     holder_text(stamp_of_holder(object), cells_of(object)));
}

// Objects without names look alike, so they match only if `may_be_copy` is set.
bool have_one_holder(const PlanObject& object, const Cells& row, bool may_be_copy) {
  const Cells held = cells_of(object);
  const bool is_host = std::holds_alternative<Allocation>(object);
  const bool is_named =
      is_host ? row.contains("hostname") || row.contains("name") || row.contains("metadata.mac")
              : row.contains("description") || row.contains("reason");
  return (is_named || may_be_copy) &&
         std::ranges::all_of(holder_cells, [&](const std::string& name) {
           return (is_host && is_named && name == "description") ||
                  is_same_holder({name, cell_in(held, name), cell_in(row, name)});
         });
}

bool is_known_version(const RowTerms& terms) {
  return terms.seen && !hints_of(terms).is_revision_reused;
}

// The addresses that an exported row claims.
struct RowClaim {
  std::size_t row = 0;
  const VrfState* vrf = nullptr;
  AddressRange range = {};
  const CreateNetwork* network = nullptr;  // It is set if the row is a network.
};

std::optional<RowClaim> claim_of_row(const Decision& decision, const CommandBody& body,
                                     std::size_t row) {
  if (!check_limits(body, decision.version)) return std::nullopt;
  const AddressPlan& plan = decision.plan;
  RowClaim claim;
  if (const auto* const network = std::get_if<CreateNetwork>(&body)) {
    claim = {row, plan.vrf(network->vrf), {network->prefix.base, network->prefix.last()}, network};
  } else if (const auto* const range = std::get_if<CreateReservation>(&body)) {
    claim = {row, plan.vrf(range->vrf), {range->first, range->last}};
  } else if (const auto* const host = std::get_if<Allocate>(&body)) {
    const Address& ip = *host->options->ip;
    claim = {row, plan.vrf(host->vrf), {ip, {ip.family, ip.value + (host->count - 1)}}};
  }
  if (claim.vrf == nullptr || claim.range.first.family != claim.range.last.family ||
      claim.range.last < claim.range.first ||
      (!decision.vrfs.empty() && !std::ranges::binary_search(decision.vrfs, claim.vrf->vrf.id)))
    return std::nullopt;
  return claim;
}

class HolderComparison {
 public:
  HolderComparison(const Decision& decision, const Import& command,
                   const std::vector<RowAge>& ages, ObjectAtRow object_at)
      : decision_(decision), command_(command), ages_(ages), object_at_(object_at),
        warnings_(command.rows.size()) {}

  std::vector<std::vector<std::string>> run() && {
    std::vector<RowClaim> claims;
    for (std::size_t row = 0; row < command_.terms.size(); ++row)
      if (command_.terms[row].stamp)
        if (const auto claim = claim_of_row(decision_, command_.rows[row].body, row))
          claims.push_back(*claim);
    for (const RowClaim& claim : claims) note_stamp(claim);
    for (const RowClaim& claim : std::exchange(claims, {}))
      if (!settle_in_place(claim)) claims.push_back(claim);
    // Networks come first, because their rivals are also those of their hosts.
    for (const bool of_networks : {true, false})
      for (const RowClaim& claim : claims) {
        if ((claim.network != nullptr) != of_networks) continue;
        name_rivals(claim);
        if (!is_exhausted()) continue;
        add_warning(claim, "the list of addresses with two holders is incomplete, because the rows "
                           "overlap too many objects: split the file");
        return std::move(warnings_);
      }
    return std::move(warnings_);
  }

 private:
  void note_stamp(const RowClaim& claim) {
    const RowTerms& terms = command_.terms[claim.row];
    const ExportStamp& stamp = *terms.stamp;
    const std::optional<PlanObject> object = decision_.plan.find(stamp.id);
    const bool exists = object && stamp_of_holder(*object).is_same_object(stamp);
    if (exists) listed_.emplace(stamp.id, claim.range);
    if (is_known_version(terms)) return;
    first_foreign_revision_ = std::min(first_foreign_revision_, stamp.revision);
    if (exists || terms.is_from_here) return;
    ObjectId& first = first_foreign_ids_.try_emplace(stamp.id.kind, stamp.id).first->second;
    first = std::min(first, stamp.id);
  }

  std::string tenant_of(const RowClaim& claim) const {
    return cell_in(cells_of_row(command_.rows[claim.row].body), "metadata.tenant");
  }
  bool has_other_tenant(const RowClaim& claim, const Network& network) const {
    const std::string_view tenant = tenant_in(metadata_of(network));
    return !tenant.empty() && tenant != tenant_of(claim);
  }

  // Compares the row with the object in its place. Returns false if it may have other rivals.
  bool settle_in_place(const RowClaim& claim) {
    const CommandBody& body = command_.rows[claim.row].body;
    const RowTerms& terms = command_.terms[claim.row];
    const ExportStamp& stamp = *terms.stamp;
    const RowAge age = ages_[claim.row];
    const std::optional<PlanObject> held = object_at_(decision_.plan, body);
    if (is_known_version(terms)) {
      if (age == RowAge::changed || age == RowAge::gone) note_successors(claim, held);
      return true;
    }
    if (!held && age == RowAge::gone)
      warn_of_removal(claim, "if it is still in use, clear the row's revision to apply it");
    if (!held) return false;
    const bool skips = command_.on_conflict == OnConflict::skip;
    const bool is_same = stamp_of_holder(*held).is_same_object(stamp);
    // RowReview reports a holder that an update replaces.
    if (!is_same && (skips || age == RowAge::gone) &&
        !have_one_holder(*held, cells_of_row(body), hints_of(terms).is_holder_imported))
      return false;
    listed_.emplace(object_id_of(*held), claim.range);
    if (!skips) return true;
    const auto* const network = std::get_if<Network>(&*held);
    if (network != nullptr && has_other_tenant(claim, *network)) {
      // If only one side has changed the network, its tenant may merely have a new name.
      contested_[network->id] |= is_newer(*held);
      if (is_newer(*held) && !tenant_of(claim).empty()) warn(claim, holder_text(*held), true);
    }
    if (is_same || age == RowAge::gone)
      for (const CellDifference& cell : differing_cells(*held, body, terms))
        if (cell.name != "expires_at" || age == RowAge::gone || age == RowAge::changed)
          add_warning(claim, kept_cell_text(body, cell) + ", because the row is skipped");
    return network != nullptr || claim.range.first == claim.range.last;
  }

  // This database had the row's version, so whoever has its addresses now got them in turn.
  void note_successors(const RowClaim& claim, const std::optional<PlanObject>& held) {
    const CommandBody& body = command_.rows[claim.row].body;
    const bool is_gone = ages_[claim.row] == RowAge::gone;
    if (claim.network != nullptr)
      claim.vrf->tree.visit_within(claim.network->prefix, [&](const NetworkState& state) {
        if (has_other_tenant(claim, state.network))
          contested_[state.network.id] |= is_gone || tenant_of(claim).empty();
        return is_gone && ++successor_count_ < compared_holders_max;
      });
    if (!is_gone || !held || have_one_holder(*held, cells_of_row(body), true)) return;
    if (const auto* const network = std::get_if<Network>(&*held)) contested_[network->id] = true;
    const bool updates = command_.on_conflict == OnConflict::update;
    warn_of_removal(claim, "its successor is " + holder_text(*held) +
                               (updates ? "; to edit that, export again" : ""));
  }

  void warn_of_removal(const RowClaim& claim, const std::string& ending) {
    add_warning(claim, fmt::format("{} was removed, moved or replaced after the export, so the row "
                                   "is skipped: {}", row_text(claim), ending));
  }

  void name_rivals(const RowClaim& claim) {
    const auto& tree = claim.vrf->tree;
    if (claim.network == nullptr) {
      if (const NetworkState* const state = tree.longest_match(claim.range.first)) {
        name_contents(claim, *state);
        name_enclosing(claim, state->network);
      }
    } else if (const NetworkState* const same = tree.find(claim.network->prefix)) {
      contested_[same->network.id] = true;
      warn(claim, holder_text(same->network), true);
      return;
    } else if (const NetworkState* const parent = tree.parent_of(claim.network->prefix)) {
      name_contents(claim, *parent);
      name_enclosing(claim, parent->network);
    }
    name_subnets(claim);
  }

  // Names the hosts, the reservations and the gateway that the network has in the row's range.
  void name_contents(const RowClaim& claim, const NetworkState& state) {
    const CommandBody& body = command_.rows[claim.row].body;
    const bool is_host = std::holds_alternative<Allocate>(body);
    const U128 last = claim.range.last.value;
    for (U128 next = claim.range.first.value; !is_exhausted();) {
      const PackedAllocation host = state.first_allocation_in(next, last);
      if (!host) break;
      name_overlap(claim, host.unpacked(), is_host || claim.network != nullptr);
      if (host.last().value >= last) break;
      next = host.last().value + 1;
    }
    for (U128 next = claim.range.first.value; !is_exhausted();) {
      const Reservation* const range = state.first_reservation_in(next, last);
      if (range == nullptr) break;
      name_overlap(claim, *range, std::holds_alternative<CreateReservation>(body));
      if (range->last.value >= last) break;
      next = range->last.value + 1;
    }
    const std::optional<Address> gateway = state.network.gateway();
    if (is_host && gateway && claim.range.first <= *gateway && *gateway <= claim.range.last)
      warn(claim, "the gateway of " + holder_text(state.network), false);
  }

  void name_enclosing(const RowClaim& claim, const Network& around) {
    const Network* rival = nullptr;
    claim.vrf->tree.for_each_containing(around.prefix, [&](const NetworkState& state) {
      if (contested_.contains(state.network.id)) rival = &state.network;
    });
    const std::optional<Prefix>& named = command_.terms[claim.row].network;
    const bool is_carved = named && named->length < around.prefix.length &&
                           claim.vrf->tree.find(*named) != nullptr;
    if (rival != nullptr) {
      warn(claim, holder_text(*rival),
           contested_.at(rival->id) && rival->status() != NetworkStatus::container);
    } else if (is_carved) {
      warn(claim, holder_text(around), true);
    } else if (!named && around.status() != NetworkStatus::container &&
               (is_newer(around) || listed_.contains(object_id_of(around.id)) ||
                (!tenant_of(claim).empty() && has_other_tenant(claim, around)))) {
      name_overlap(claim, around, false);
    }
  }

  // Names the outermost networks that begin inside the row's range.
  void name_subnets(const RowClaim& claim) {
    const bool is_network = claim.network != nullptr;
    if (is_network && claim.network->extras.value_or_default().status == NetworkStatus::container)
      return;
    const Address& first = claim.range.first;
    const Prefix from{first, is_network ? claim.network->prefix.length : bits_of(first.family) + 1};
    const Network* outer = nullptr;
    claim.vrf->tree.visit_from(from, [&](const NetworkState& state) {
      const Network& inner = state.network;
      if (claim.range.last < inner.prefix.base) return false;
      ++compared_count_;
      if (outer == nullptr || !outer->prefix.contains(inner.prefix.base)) {
        outer = &inner;
        name_overlap(claim, inner, !is_network);
      }
      return !is_exhausted();
    });
  }

  // Returns true if the object was written after the two histories are known to have parted.
  bool is_newer(const PlanObject& object) const {
    const ObjectId id = object_id_of(object);
    const auto first = first_foreign_ids_.find(id.kind);
    return revision_of(object) >= first_foreign_revision_ ||
           (first != first_foreign_ids_.end() && id >= first->second);
  }

  // Some objects may overlap on purpose, such as a host and a reservation, if the file's source had
  // both. `is_exclusive` says that it cannot have had both.
  void name_overlap(const RowClaim& claim, const PlanObject& object, bool is_exclusive) {
    ++compared_count_;
    const auto listed = listed_.find(object_id_of(object));
    const bool is_listed = listed != listed_.end();
    if (is_listed && listed->second.first <= claim.range.last &&
        claim.range.first <= listed->second.last)
      return;
    const bool is_certain = is_exclusive || is_listed || is_newer(object);
    const auto* const network = std::get_if<Network>(&object);
    if (network != nullptr && is_certain && !is_listed) contested_[network->id] = true;
    warn(claim, holder_text(object), is_certain);
  }

  std::string row_text(const RowClaim& claim) const {
    const CommandBody& body = command_.rows[claim.row].body;
    return fmt::format("{}{} ({})",
                       std::holds_alternative<Allocate>(body)
                           ? "the allocation " + held_range(claim.range.first, claim.range.last)
                           : subject_of_row(body),
                       in_vrf(claim.vrf->vrf),
                       holder_text(*command_.terms[claim.row].stamp, cells_of_row(body)));
  }

  void warn(const RowClaim& claim, const std::string& rival, bool is_certain) {
    add_warning(claim, is_certain
        ? fmt::format("two holders: the file has {}, but this database has {}: renumber one of "
                      "them", row_text(claim), rival)
        : fmt::format("{} overlaps {}: check that this is intended", row_text(claim), rival));
  }
  void add_warning(const RowClaim& claim, std::string text) {
    warning_bytes_ += text.size();
    warnings_[claim.row].push_back(std::move(text));
  }
  bool is_exhausted() const {
    return compared_count_ > compared_holders_max || warning_bytes_ > holder_warning_bytes_max;
  }

  const Decision& decision_;
  const Import& command_;
  const std::vector<RowAge>& ages_;
  ObjectAtRow object_at_;
  std::vector<std::vector<std::string>> warnings_;
  // The file has these objects too, so they are rivals only outside the ranges that it gives them.
  std::map<ObjectId, AddressRange> listed_;
  // The file gives addresses of these networks to another holder. The value says if that is sure.
  std::map<NetworkId, bool> contested_;
  Revision first_foreign_revision_{UINT64_MAX};
  std::map<ObjectKind, ObjectId> first_foreign_ids_;
  std::size_t successor_count_ = 0;
  std::size_t compared_count_ = 0;
  std::size_t warning_bytes_ = 0;
};

}  // namespace

std::vector<std::vector<std::string>> compare_holders(const Decision& decision,
                                                      const Import& command,
                                                      const std::vector<RowAge>& ages,
                                                      ObjectAtRow object_at) {
  // The mode `fail` does not tell which versions this database had (RowTerms::seen).
  if (!decision.rules.imports_name_both_holders || command.on_conflict == OnConflict::fail)
    return std::vector<std::vector<std::string>>(command.rows.size());
  return HolderComparison(decision, command, ages, object_at).run();
}

}  // namespace ipam
