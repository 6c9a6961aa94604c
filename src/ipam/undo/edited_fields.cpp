#include "ipam/undo/edited_fields.hpp"

#include <algorithm>
#include <optional>
#include <string_view>

#include "base/assert.hpp"
#include "ipam/model/catalog/named_vlan.hpp"
#include "ipam/model/records/kinds.hpp"

namespace ipam {
namespace {

// Holds three versions of an object: `earlier` from before the write, `later` from after the write,
// and the current version `now`. The call operator passes one field of all three versions to the
// visitor.
template <class Visit, class Object>
struct ThreeVersions {
  Visit& visit;
  Object& now;
  Object& earlier;
  Object& later;

  void operator()(std::string_view name, auto member) const {
    visit(name, now.*member, earlier.*member, later.*member);
  }
  void with_extras(auto list_fields) const {
    auto extras_now = now.extras.value_or_default();
    auto extras_earlier = earlier.extras.value_or_default();
    auto extras_later = later.extras.value_or_default();
    list_fields(ThreeVersions<Visit, decltype(extras_now)>{visit, extras_now, extras_earlier,
                                                           extras_later});
    now.extras.set(std::move(extras_now));
    earlier.extras.set(std::move(extras_earlier));
    later.extras.set(std::move(extras_later));
  }
};

// ---- the fields that a write can change, by their names in the API ----

template <class Visit, HasFieldTable Record>
void list_editable(const ThreeVersions<Visit, Record>& field) {
  // `network_id` can change too, because a split, a merge or a new subnet moves a reservation to
  // another network.
  if constexpr (std::is_same_v<Record, Reservation>) field("network_id", &Record::network_id);
  RecordKind<Record>::for_each_field([&]<class Row>(const Row& row) {
    if constexpr (Row::is_editable) field(row.name, row.member);
  });
}

template <class Visit>
void list_editable(const ThreeVersions<Visit, Network>& field) {
  field("cidr", &Network::prefix);
  field("vrf", &Network::vrf);
  field("description", &Network::description);
  field("tags", &Network::tags);
  field("quarantine_seconds", &Network::quarantine_seconds);
  field.with_extras([](const auto& extra) {
    extra("status", &NetworkExtras::status);
    extra("strategy", &NetworkExtras::strategy);
    extra("gateway", &NetworkExtras::gateway);
    extra("threshold_percent", &NetworkExtras::threshold_percent);
    extra("metadata", &NetworkExtras::metadata);
    extra("pool", &NetworkExtras::is_pool);
    extra("comments", &NetworkExtras::comments);
  });
}

// `expires_at` is not listed, because revert_lease() handles it.
template <class Visit>
void list_editable(const ThreeVersions<Visit, Allocation>& field) {
  field("network_id", &Allocation::network_id);
  field("hostname", &Allocation::hostname);
  field("description", &Allocation::description);
  field("tags", &Allocation::tags);
  field.with_extras([](const auto& extra) {
    extra("metadata", &AllocationExtras::metadata);
    for (const Attribute& one : attributes) extra(one.name, one.member);
  });
}

// ---- the visitors ----

bool has_tag(const Tags& tags, const std::string& tag) { return std::ranges::contains(tags, tag); }

std::optional<std::string> entry_of(const Metadata& metadata, const std::string& key) {
  const std::string* const value = find_value(metadata, key);
  return value != nullptr ? std::optional(*value) : std::nullopt;
}

struct RevertField {
  std::vector<std::string> changed_again;

  template <class Value>
  void operator()(std::string_view name, Value& now, const Value& earlier, const Value& later) {
    if (earlier == later) return;
    if (now != later) changed_again.emplace_back(name);
    now = earlier;
  }

  void operator()(std::string_view name, Tags& now, const Tags& earlier, const Tags& later) {
    if (now == later) {
      now = earlier;
      return;
    }
    bool is_changed_again = false;
    for (const std::string& tag : later)
      if (!has_tag(earlier, tag) && std::erase(now, tag) == 0) is_changed_again = true;
    for (const std::string& tag : earlier) {
      if (has_tag(later, tag)) continue;
      is_changed_again = is_changed_again || has_tag(now, tag);
      now.push_back(tag);
    }
    if (is_changed_again) changed_again.emplace_back(name);
  }

  void operator()(std::string_view name, Metadata& now, const Metadata& earlier,
                  const Metadata& later) {
    Metadata either = earlier;
    either.insert(later.begin(), later.end());
    for (const auto& entry : either) {
      const std::string& key = entry.first;
      std::optional<std::string> value = entry_of(now, key);
      (*this)(std::string(name) + "." + key, value, entry_of(earlier, key), entry_of(later, key));
      if (value)
        now[key] = *value;
      else
        now.erase(key);
    }
  }
};

struct OmitUnchanged {
  template <class Value>
  void operator()(std::string_view, Value&, Value& earlier, Value& later) const {
    if constexpr (std::is_same_v<Value, std::string> || std::is_same_v<Value, Tags>) {
      if (earlier == later) earlier = later = Value();
    } else if constexpr (std::is_same_v<Value, Metadata>) {
      std::erase_if(earlier, [&later](const auto& entry) {
        const auto& [key, value] = entry;
        // Keep `site`, `vlan_group` and `vlan` even if they are unchanged, because together they
        // identify a network's VLAN.
        if (key == site_key || key == vlan_group_key || key == vlan_key) return false;
        return entry_of(later, key) == value && later.erase(key) == 1;
      });
    }
  }
};

// ---- the rules beyond single fields ----

bool ends_before(const std::optional<TimeMs>& a, const std::optional<TimeMs>& b) {
  return a && (!b || *a < *b);
}

void revert_lease(Allocation& now, const Allocation& earlier, const Allocation& later,
                  RevertField& revert, Reverted& result) {
  result.keeps_lease =
      earlier.expires_at != later.expires_at && ends_before(earlier.expires_at, now.expires_at);
  if (!result.keeps_lease)
    revert("expires_at", now.expires_at, earlier.expires_at, later.expires_at);
}

template <class Object>
void revert_object(Object& now, Object& earlier, Object& later, Reverted& result) {
  RevertField revert;
  if constexpr (std::is_same_v<Object, Network>) {
    // Report a conflict if a later write has changed the network's VLAN again. Mixing the metadata
    // keys from the two writes could name a third VLAN that the network was never in.
    const auto place = [](const Network& network) { return vlan_place_of(metadata_of(network)); };
    if (place(earlier) != place(later) && place(now) != place(later))
      revert.changed_again.emplace_back("vlan");
  }
  [[maybe_unused]] const bool is_as_left = has_same_content(now, later);
  list_editable(ThreeVersions<RevertField, Object>{revert, now, earlier, later});
  if constexpr (std::is_same_v<Object, Allocation>)
    revert_lease(now, earlier, later, revert, result);
  // The record becomes implicit again only if no later write has edited it.
  if constexpr (requires { now.is_implicit; })
    if (is_as_left) now.is_implicit = earlier.is_implicit;
  // If an inherited VLAN name is restored, mark it as inherited again, so that it stays hidden from
  // the tokens of other VRFs.
  if constexpr (std::is_same_v<Object, Vlan>)
    if (has_inherited_name(earlier) && earlier.name != later.name) now.is_implicit = true;
  result.changed_again = std::move(revert.changed_again);
}

}  // namespace

Reverted revert_edit(PlanObject now, PlanObject earlier, PlanObject later) {
  ASSERT(now.index() == earlier.index() && now.index() == later.index());
  Reverted result{std::move(now)};
  std::visit(
      [&]<class Object>(Object& object) {
        revert_object(object, std::get<Object>(earlier), std::get<Object>(later), result);
      },
      result.object);
  return result;
}

void omit_unchanged_text(PlanObject& earlier, PlanObject& later) {
  ASSERT(earlier.index() == later.index());
  if (!container_of(earlier)) return;
  std::visit(
      [&later]<class Object>(Object& object) {
        const OmitUnchanged omit;
        Object unused;
        list_editable(ThreeVersions<const OmitUnchanged, Object>{omit, unused, object,
                                                                 std::get<Object>(later)});
      },
      earlier);
}

}  // namespace ipam
