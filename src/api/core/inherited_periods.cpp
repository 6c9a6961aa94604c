#include "api/core/inherited_periods.hpp"

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>

namespace api {
namespace {

// The periods of the networks, as the earlier operations of one write leave them. A subnet that is
// carved or split off has its parent's period, so it needs no entry.
class PlannedPeriods {
 public:
  explicit PlannedPeriods(const ipam::StateMachine& state,
                          std::span<const ipam::Operation> operations = {})
      : state_(state), operations_(operations) {}

  void follow(ipam::CommandBody& body, std::span<const ipam::Reference> references = {}) {
    if (auto* const create = std::get_if<ipam::CreateNetwork>(&body)) {
      const Place place = place_of(*create, references);
      complete(*create, period_around(place));
      note(place, create->like && !create->like->has_own_quarantine
                      ? std::nullopt
                      : Period(create->quarantine_seconds));
    } else if (const auto* const edit = std::get_if<ipam::UpdateNetwork>(&body)) {
      follow_edit(*edit, references);
    } else if (const auto* const removal = std::get_if<ipam::DeleteNetwork>(&body)) {
      if (const auto place = target_of(removal->id, references)) note(*place, std::nullopt);
    }
    ++index_;
  }

 private:
  using Place = std::pair<std::string, ipam::Prefix>;  // A new VRF has a name, but no id yet.
  using Period = std::optional<std::uint32_t>;         // It is empty if no such network is known.

  static const ipam::Reference* reference_into(std::span<const ipam::Reference> references,
                                               ipam::OperationField field) {
    const auto found = std::ranges::find(references, field, &ipam::Reference::into);
    return found != references.end() ? &*found : nullptr;
  }

  std::string name_of(const ipam::VrfReference& vrf,
                      std::span<const ipam::Reference> references) const {
    if (const auto* const earlier = reference_into(references, ipam::OperationField::vrf)) {
      const auto* const made = std::get_if<ipam::CreateVrf>(&operations_[earlier->operation].body);
      return made != nullptr ? made->name : "";
    }
    if (const ipam::Vrf* const known = state_.vrf(vrf)) return known->name;
    const auto* const name = std::get_if<std::string>(&vrf);
    return name != nullptr ? *name : "";
  }

  Place place_of(const ipam::CreateNetwork& create, std::span<const ipam::Reference> references) {
    Place place(name_of(create.vrf, references), create.prefix);
    if (const auto* const earlier = reference_into(references, ipam::OperationField::cidr)) {
      const auto source = places_.find(earlier->operation);
      place.second = source != places_.end() ? source->second.second : ipam::Prefix();
    }
    return places_[index_] = place;
  }

  std::optional<Place> target_of(ipam::NetworkId id, std::span<const ipam::Reference> references) {
    if (const auto* const earlier = reference_into(references, ipam::OperationField::id)) {
      const auto source = places_.find(earlier->operation);
      return source != places_.end() ? std::optional(source->second) : std::nullopt;
    }
    const ipam::Network* const network = state_.network(id);
    if (network == nullptr) return std::nullopt;
    return Place(state_.vrf(network->vrf)->name, network->prefix);
  }

  void follow_edit(const ipam::UpdateNetwork& edit, std::span<const ipam::Reference> references) {
    auto place = target_of(edit.id, references);
    if (!place) return;
    const Period period = edit.quarantine_seconds ? edit.quarantine_seconds : period_at(*place);
    note(*place, std::nullopt);
    if (edit.prefix) place->second = *edit.prefix;
    if (edit.vrf) place->first = name_of(*edit.vrf, references);
    note(places_[index_] = *place, period);
  }

  void note(const Place& place, Period period) {
    changed_[place] = period;
    lengths_.insert(place.second.length);
  }

  Period period_at(const Place& place) const {
    if (const auto found = changed_.find(place); found != changed_.end()) return found->second;
    const ipam::Vrf* const vrf = state_.vrf(place.first);
    const ipam::Network* const network = vrf ? state_.network(place.second, vrf->id) : nullptr;
    return network != nullptr ? Period(network->quarantine_seconds) : std::nullopt;
  }

  std::uint32_t period_around(const Place& place) const {
    const auto& [name, prefix] = place;
    std::set<int> lengths(lengths_.begin(), lengths_.lower_bound(prefix.length));
    if (const ipam::Vrf* const vrf = state_.vrf(name))
      state_.for_each_network_containing(vrf->id, prefix, [&](const ipam::Network& around) {
        if (around.prefix != place.second) lengths.insert(around.prefix.length);
      });
    for (auto length = lengths.rbegin(); length != lengths.rend(); ++length) {
      ipam::Prefix outer{prefix.base, *length};
      outer.base.value &= outer.mask();
      if (const Period period = period_at({name, outer})) return *period;
    }
    return 0;
  }

  static void complete(ipam::CreateNetwork& create, std::uint32_t inherited) {
    if (!create.states_quarantine && !create.like) create.quarantine_seconds = inherited;
    // The log needs the flag only to tell a stated 0 from an omitted period.
    create.states_quarantine =
        create.states_quarantine && !create.like && create.quarantine_seconds == 0;
  }

  const ipam::StateMachine& state_;
  const std::span<const ipam::Operation> operations_;
  std::size_t index_ = 0;
  std::map<std::size_t, Place> places_;  // the network of each operation that creates or edits one
  std::map<Place, Period> changed_;
  std::set<int> lengths_;  // of the prefixes in `changed_`
};

}  // namespace

bool creates_networks(const ipam::CommandBody& body) {
  const auto* const transaction = std::get_if<ipam::Transaction>(&body);
  if (transaction == nullptr) return std::holds_alternative<ipam::CreateNetwork>(body);
  return std::ranges::any_of(transaction->operations, [](const ipam::Operation& one) {
    return std::holds_alternative<ipam::CreateNetwork>(one.body);
  });
}

void inherit_periods(ipam::CommandBody& body, const ipam::StateMachine& state) {
  if (!creates_networks(body)) return;
  auto* const transaction = std::get_if<ipam::Transaction>(&body);
  if (transaction == nullptr) return PlannedPeriods(state).follow(body);
  PlannedPeriods periods(state, transaction->operations);
  for (ipam::Operation& one : transaction->operations) periods.follow(one.body, one.references);
}

}  // namespace api
