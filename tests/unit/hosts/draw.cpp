#include "draw.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <span>

#include "generators.hpp"
#include "scope_oracle.hpp"

namespace hosts {
namespace {

ipam::Prefix prefix_around(const ipam::Address& address, int length) {
  ipam::Prefix prefix{address, length};
  prefix.base.value &= prefix.mask();
  return prefix;
}

bool is_in_range(const Plan& plan, const Spot& spot, ipam::ReservationId id) {
  const ipam::Reservation* const range = plan.reservation_of(spot);
  return range != nullptr && range->id == id;
}

}  // namespace

Draw::Draw(Scene& scene, api::Caller sender, ipam::TimeMs time, std::string foreign_field)
    : caller(std::move(sender)),
      now(time),
      scene_(scene),
      plan_(scene.plan),
      foreign_field_(std::move(foreign_field)),
      rights_(is_delegate(caller, *plan_) ? rights_of(caller, *plan_) : std::vector<Right>()) {}

template <class Object>
bool Draw::is_covered(const Object& object) const {
  return std::ranges::any_of(rights_, [&](const Right& right) {
    if constexpr (std::is_same_v<Object, ipam::Vrf>)
      return right.allocates() && right.reads(object.id);
    else if constexpr (std::is_same_v<Object, ipam::Network>)
      return right.allocates() && right.reaches(*plan_, object);
    else if constexpr (requires { object.network_id; })
      return right.allocates() && right.reaches(*plan_, plan_->networks.at(object.network_id));
    else
      return false;
  });
}

template <class Object>
const Object& Draw::choose(const std::string& field, const std::vector<const Object*>& own,
                           const std::vector<const Object*>& foreign) {
  fields.insert(field_prefix + field);
  const bool is_foreign = field_prefix + field == foreign_field_;
  const std::vector<const Object*>& candidates = is_foreign ? foreign : own;
  if (candidates.empty()) throw NothingToDraw();
  intent.has_foreign_reference |= is_foreign;
  // Prefer the newest objects, because most bugs appear only after several steps on the same
  // object.
  const std::size_t count = candidates.size();
  const std::size_t among = chance(50) ? std::min<std::size_t>(count, 3) : count;
  return *candidates[count - between(1, among)];
}

template <class Map, class IsOwn>
const typename Map::mapped_type& Draw::pick(const std::string& field, const Map& objects,
                                            IsOwn is_own_object) {
  std::vector<const typename Map::mapped_type*> own;
  std::vector<const typename Map::mapped_type*> foreign;
  for (const auto& [id, object] : objects)
    (!caller.is_limited() || is_own_object(object) ? own : foreign).push_back(&object);
  // A caller with grants usually picks objects that the grants cover, because a refused request
  // tests little.
  if (!rights_.empty() && chance(70)) {
    auto covered = own;
    std::erase_if(covered, [this](const auto* object) { return !this->is_covered(*object); });
    if (!covered.empty()) own = std::move(covered);
  }
  return choose(field, own, foreign);
}

const ipam::Vrf& Draw::vrf(const std::string& field) {
  return pick(field, plan_->vrfs, [&](const ipam::Vrf& one) { return caller.may_see(one.id); });
}

const ipam::Network& Draw::network(const std::string& field) {
  return pick(field, plan_->networks, [&](const auto& one) { return caller.may_see(one.vrf); });
}

const ipam::Allocation& Draw::allocation(const std::string& field) {
  return pick(field, plan_->allocations,
              [&](const auto& one) { return caller.may_see(plan_->vrf_of(one)); });
}

const ipam::Reservation& Draw::reservation(const std::string& field) {
  return pick(field, plan_->reservations,
              [&](const auto& one) { return caller.may_see(plan_->vrf_of(one)); });
}

const ipam::Vlan& Draw::vlan(const std::string& field) {
  return pick(field, plan_->vlans, [&](const ipam::Vlan& one) {
    return std::ranges::any_of(plan_->networks, [&](const auto& entry) {
      return caller.may_see(entry.second.vrf) && plan_->vlan_of(entry.second) == &one;
    });
  });
}

const ipam::Label& Draw::label(const std::string& field, std::optional<ipam::LabelKind> kind) {
  std::vector<const ipam::Label*> own;
  std::vector<const ipam::Label*> foreign;
  for (const auto& [id, one] : plan_->labels)
    if (one.kind == kind.value_or(one.kind)) (is_own(one) ? own : foreign).push_back(&one);
  return choose(field, own, foreign);
}

bool Draw::is_own(const ipam::Label& label) const {
  const auto is_used_by = [&](const auto& objects) {
    return std::ranges::any_of(objects, [&](const auto& entry) {
      const auto& user = entry.second;
      if (!caller.may_see(plan_->vrf_of(user))) return false;
      if (label.kind == ipam::LabelKind::tag) return has_tag(user.tags, label.name);
      const auto* const name = ipam::find_value(ipam::metadata_of(user), to_string(label.kind));
      return name != nullptr && *name == label.name;
    });
  };
  return !caller.is_limited() || is_used_by(plan_->networks) || is_used_by(plan_->allocations) ||
         is_used_by(plan_->reservations);
}

const ipam::Token& Draw::token() {
  return pick("id", plan_->tokens, [&](const ipam::Token& one) { return one.id == caller.token; });
}

const ipam::Grant& Draw::grant() {
  return pick("id", plan_->grants, [](const ipam::Grant&) { return false; });
}

const ipam::CustomField& Draw::custom_field() {
  return pick("id", plan_->custom_fields, [](const ipam::CustomField&) { return false; });
}

const PastWrite& Draw::write(const std::string& field) {
  constexpr std::size_t recent_max = 12;
  const std::vector<PastWrite>& writes = scene_.writes;
  std::vector<const PastWrite*> own;
  std::vector<const PastWrite*> foreign;
  const std::size_t count = chance(85) ? std::min(writes.size(), recent_max) : writes.size();
  for (const PastWrite& one : std::span(writes).last(count))
    (changes_foreign_object(caller, *one.before, *one.after) ? foreign : own).push_back(&one);
  return choose(field, own, foreign);
}

bool Draw::wants(const std::string& field, std::uint64_t percent) {
  return field_prefix + field == foreign_field_ || chance(percent);
}

ipam::Prefix Draw::prefix() {
  if (scene_.has_huge_networks && chance(30))
    return *ipam::parse_prefix(one_of({"::/0", "::/1", "8000::/1", "2001:db8::/64", "0.0.0.0/0"}));
  const ipam::Address address = address_in(scene_.space);
  return prefix_around(address, scene_.space.length + one_of({0, 1, 1, 2, 2, 2, 3, 3, 4, 5}));
}

ipam::Prefix Draw::resized(const ipam::Prefix& prefix) {
  if (chance(50)) return prefix_around(prefix.base, std::max(prefix.length - 1, 0));
  const ipam::Address address = address_in(prefix);
  return prefix_around(address, longer_length(prefix));
}

int Draw::longer_length(const ipam::Prefix& prefix) {
  return std::min(prefix.length + one_of({1, 1, 2}), ipam::bits_of(prefix.base.family));
}

ipam::Address Draw::address_in(const ipam::Prefix& prefix) {
  const ipam::U128 highest = prefix.last().value - prefix.base.value;
  const std::uint64_t reach = chance(40) ? 3 : 31;
  const ipam::U128 offset =
      between(0, highest < reach ? static_cast<std::uint64_t>(highest) : reach);
  return {prefix.base.family,
          chance(75) ? prefix.base.value + offset : prefix.last().value - offset};
}

std::pair<ipam::Address, ipam::Address> Draw::range_in(const ipam::Prefix& prefix) {
  const ipam::Address first = address_in(prefix);
  if (chance(5)) return {first, prefix.last()};
  const ipam::U128 more = std::min<ipam::U128>(between(0, 3), prefix.last().value - first.value);
  return {first, {first.family, first.value + more}};
}

// Returns a new name. Its final letter ensures that no name is a prefix of another.
std::string Draw::unique_name(std::string_view prefix) {
  return fmt::format("{}{}x", prefix, ++scene_.names);
}

std::string Draw::label_name(ipam::LabelKind kind) {
  switch (kind) {
    case ipam::LabelKind::site: return one_of({"oslo", "rome", "lima"});
    // A VLAN group with the name of a site shares that site's VIDs.
    case ipam::LabelKind::vlan_group: return one_of({"campus", "campus", "core", "oslo"});
    case ipam::LabelKind::tag: return one_of({"red", "green", "dhcp"});
    default: return one_of({"one", "two", "three"});
  }
}

std::string Draw::claim(const Claim& claim) {
  const std::string hostname = unique_name("host");
  intent.claims[hostname] = claim;
  return hostname;
}

void Draw::release(ipam::AllocationId id) { intent.releases.push_back(has_id(id)); }

// A host is silent if its network was scanned in its lifetime, and none of its addresses answered.
// Unless addresses on both sides of it answered, the scans may have stopped short of it.
void Draw::release_silent_hosts() {
  const auto has_answered = [this](const Spot& spot) {
    return plan_->protection_of(spot).is_observed(now);
  };
  // A scan says nothing about a host that was in another network at the time.
  const auto prefix_at = [this](const ipam::Allocation& host, ipam::TimeMs time) {
    for (const PastWrite& past : scene_.writes) {
      const ipam::Allocation* const old = lookup(past.before->allocations, host.id);
      const ipam::Allocation* const moved = lookup(past.after->allocations, host.id);
      if (old && moved && old->network_id != moved->network_id && moved->updated_at > time)
        return past.before->networks.at(old->network_id).prefix;
    }
    return plan_->networks.at(host.network_id).prefix;
  };
  for (const auto& [id, host] : plan_->allocations) {
    std::set<ipam::Address> answers;
    for (const auto& [spot, time] : scene_.sightings)
      if (time >= host.allocated_at && prefix_at(host, time).contains(spot.address) &&
          plan_->networks.at(host.network_id).prefix.contains(spot.address))
        answers.insert(spot.address);
    if (answers.empty() || std::ranges::any_of(plan_->spots_of(host), has_answered)) continue;
    release(id);
    // Observations have only a day, so an earlier scan of the same day counts as the same scan.
    for (const auto& [spot, time] : scene_.sightings)
      if (ipam::day_of(time) == ipam::day_of(host.allocated_at) &&
          plan_->networks.at(host.network_id).prefix.contains(spot.address))
        answers.insert(spot.address);
    if (host.first < *answers.begin() || *answers.rbegin() < host.last)
      intent.doubtful_releases.push_back(has_id(id));
  }
}

void Draw::set_lease(ipam::AllocationId id) { intent.sets_leases.push_back(has_id(id)); }

void Draw::may_end(const Kinds& kinds, ipam::NetworkId id) {
  const auto covers = [id](const Plan& plan, const Spot& spot) {
    const ipam::Network* const network = lookup(plan.networks, id);
    return network != nullptr && (plan.network_of(spot) == network ||
                                  (network->vrf == spot.vrf && network->gateway() == spot.address));
  };
  for (const Kind kind : kinds) intent.frees.push_back({kind, covers});
}

void Draw::may_end(const Kinds& kinds, ipam::ReservationId id) {
  const auto covers = [id](const Plan& plan, const Spot& spot) {
    return is_in_range(plan, spot, id);
  };
  for (const Kind kind : kinds) intent.frees.push_back({kind, covers});
}

void Draw::may_end(const Kinds& kinds, const ipam::Prefix& within) {
  const auto covers = [=](const Plan&, const Spot& spot) { return within.contains(spot.address); };
  for (const Kind kind : kinds) intent.frees.push_back({kind, covers});
}

void Draw::may_shrink(ipam::ReservationId id, std::optional<ipam::Address> first,
                      std::optional<ipam::Address> last) {
  const auto covers = [=](const Plan& plan, const Spot& spot) {
    return is_in_range(plan, spot, id) &&
           ((first && spot.address < *first) || (last && *last < spot.address));
  };
  for (const Kind kind : {Kind::reservation, Kind::pool}) intent.frees.push_back({kind, covers});
}

void Draw::may_delete(ipam::NetworkId id) {
  intent.deleted_networks.insert(id);
  std::set<ipam::ReservationId> foreign;
  for (const PastWrite& past : scene_.writes)
    for (const auto& [range_id, range] : plan_->reservations) {
      const ipam::Reservation* const old = lookup(past.after->reservations, range_id);
      // A version with a later revision was lost in a restore.
      if (old && old->network_id != id && old->revision <= range.revision) foreign.insert(range_id);
    }
  const auto covers = [id, foreign](const Plan& plan, const Spot& spot) {
    const ipam::Reservation* const range = plan.reservation_of(spot);
    return range != nullptr && range->network_id == id && !foreign.contains(range->id) &&
           range->created_at >= plan.networks.at(id).created_at;
  };
  may_end({Kind::gateway}, id);
  for (const Kind kind : {Kind::reservation, Kind::pool}) intent.frees.push_back({kind, covers});
}

ipam::Revision Draw::undo(std::size_t age) {
  if (age > scene_.writes.size()) throw NothingToDraw();
  intent.undoes = scene_.writes[scene_.writes.size() - age];
  return intent.undoes->revision;
}

const std::string& Draw::earlier_export(const std::string& format, std::size_t age) {
  if (age > scene_.exports.size()) throw NothingToDraw();
  const Exports& exports = *scene_.exports[scene_.exports.size() - age];
  if (!exports.files.contains(format)) throw NothingToDraw();
  // The formats of other programs cannot say which allocation a row came from, so their rows count
  // as statements that a host exists.
  if (format == "json" || format == "csv" || format == "xlsx")
    intent.exported = exports.plan;
  else
    intent.other_claim = {.overrides = of_stated_address};
  // The database cannot recognize the versions that it lost, so the import brings their hosts back.
  if (exports.is_lost) intent.other_claim = {.overrides = of_stated_address};
  return exports.files.at(format);
}

}  // namespace hosts
