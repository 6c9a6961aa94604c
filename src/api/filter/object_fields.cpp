#include "api/filter/object_fields.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include "api/capacity/capacity.hpp"
#include "api/capacity/host_network.hpp"
#include "api/core/render.hpp"
#include "api/filter/finding.hpp"
#include "ipam/model/addresses/mac.hpp"
#include "ipam/model/catalog/field_values.hpp"
#include "ipam/model/catalog/named_vlan.hpp"

namespace api::object_fields {
namespace {

// Returns the value that `read` extracts from the object, or Nothing if `read` does not accept that
// kind of object. The return type of `read` must name the member in a decltype, so that `requires`
// can detect a missing member.
template <class Read>
FieldValue read_member(const Subject& subject, const Read& read) {
  const auto read_object = [&read](const auto* object) -> FieldValue {
    if constexpr (requires { read(*object); })
      return read(*object);
    else
      return Nothing();
  };
  return std::visit(read_object, subject.object);
}

// Returns the object's own metadata, or nullptr for a VRF, which has none.
const ipam::Metadata* own_metadata(const Subject& subject) {
  const auto of_object = [](const auto* object) -> const ipam::Metadata* {
    if constexpr (requires { object->metadata; })
      return &object->metadata;
    else if constexpr (requires { object->extras; })
      return &ipam::metadata_of(*object);
    else
      return nullptr;
  };
  return std::visit(of_object, subject.object);
}

const std::string* find_entry(const ipam::Metadata* entries, const std::string& key) {
  if (entries == nullptr) return nullptr;
  const auto found = entries->find(key);
  return found != entries->end() ? &found->second : nullptr;
}

std::string_view text_or_empty(const std::string* text) {
  return text != nullptr ? std::string_view(*text) : std::string_view();
}

std::string_view attribute_of(const ipam::Allocation& allocation,
                              std::string ipam::AllocationExtras::*member) {
  return text_or_empty(allocation.extras ? &((*allocation.extras).*member) : nullptr);
}

std::string_view computed(const Subject& subject, std::string text) {
  subject.text = std::move(text);
  return subject.text;
}

std::optional<ipam::NetworkStats> current_stats(const Subject& subject) {
  const auto* const network = subject.as<ipam::Network>();
  if (network == nullptr || subject.scans == nullptr) return std::nullopt;
  const ipam::StateMachine& state = subject.scans->state();
  if (state.network(network->id) == nullptr) return std::nullopt;
  return state.stats(network->id);
}

bool is_unallocated(const Subject& subject) {
  return subject.finding != nullptr && !subject.finding->allocation_id;
}

// REQUIRES: the subject is an allocation.
std::optional<ipam::Observation> observation_of(const Subject& subject) {
  if (subject.finding != nullptr) return subject.finding->observation;
  if (subject.scans == nullptr || subject.scans->state().observation_count() == 0)
    return std::nullopt;
  const auto found = subject.scans->finding_of(*subject.as<ipam::Allocation>());
  return found ? found->first.observation : std::nullopt;
}

}  // namespace

FieldValue id(const Subject& subject, const std::string&) {
  return std::visit([](const auto* object) { return object->id.value(); }, subject.object);
}

FieldValue name(const Subject& subject, const std::string&) {
  if (const auto* const allocation = subject.as<ipam::Allocation>())
    return attribute_of(*allocation, &ipam::AllocationExtras::name);
  return read_member(
      subject, [](const auto& one) -> decltype(std::string_view(one.name)) { return one.name; });
}

FieldValue description(const Subject& subject, const std::string&) {
  return read_member(subject, [](const auto& one) -> decltype(std::string_view(one.description)) {
    return one.description;
  });
}

FieldValue status(const Subject& subject, const std::string&) {
  if (const auto* const network = subject.as<ipam::Network>()) return to_string(network->status());
  if (const auto* const record = subject.as<ipam::Vlan>()) return to_string(record->status);
  const auto* const allocation = subject.as<ipam::Allocation>();
  if (allocation == nullptr || is_unallocated(subject)) return Nothing();
  return allocation_statuses.at(static_cast<std::size_t>(allocation->status) - 1);
}

FieldValue tags(const Subject& subject, const std::string&) {
  return read_member(subject,
                     [](const auto& one) -> decltype(std::span(one.tags)) { return one.tags; });
}

FieldValue hostname(const Subject& subject, const std::string&) {
  return read_member(subject,
                     [](const ipam::Allocation& one) { return std::string_view(one.hostname); });
}

FieldValue owner(const Subject& subject, const std::string&) {
  return read_member(subject, [](const ipam::Allocation& one) {
    return attribute_of(one, &ipam::AllocationExtras::owner);
  });
}

FieldValue reason(const Subject& subject, const std::string&) {
  return read_member(subject,
                     [](const ipam::Reservation& one) { return std::string_view(one.reason); });
}

FieldValue slug(const Subject& subject, const std::string&) {
  return read_member(subject, [](const ipam::Label& one) { return std::string_view(one.slug); });
}

FieldValue label_kind(const Subject& subject, const std::string&) {
  return read_member(subject, [](const ipam::Label& one) { return to_string(one.kind); });
}

FieldValue vlan_group(const Subject& subject, const std::string&) {
  return read_member(subject, [](const ipam::Vlan& one) { return std::string_view(one.group); });
}

FieldValue is_implicit(const Subject& subject, const std::string&) {
  return read_member(subject, [](const auto& one) -> decltype(std::uint64_t{one.is_implicit}) {
    return ipam::is_permanent(one) ? 0 : 1;
  });
}

FieldValue metadata(const Subject& subject, const std::string& key) {
  return text_or_empty(find_entry(own_metadata(subject), key));
}

FieldValue inherited(const Subject& subject, const std::string& key) {
  if (const auto* const record = subject.as<ipam::Vlan>()) {
    if (key == ipam::vlan_key) return std::uint64_t{record->vid};
    if (key == ipam::vlan_group_key) return std::string_view(record->group);
  }
  const std::string* const own = find_entry(own_metadata(subject), key);
  if (subject.network == nullptr || subject.as<ipam::Network>() != nullptr)
    return text_or_empty(own);
  const std::string* const outer = find_entry(&ipam::metadata_of(*subject.network), key);
  // An empty value of a custom field is unset, whereas an empty site replaces that of the network.
  if (own != nullptr && own->empty() && !ipam::is_built_in_key(key) &&
      !ipam::is_maintained_key(key))
    return text_or_empty(outer);
  // For the key `role`, both the object's value and its network's value can match. An address role
  // such as "loopback" does not replace the role of the network.
  if (own != nullptr && outer != nullptr && key == ipam::role_key) return EitherText{*own, *outer};
  return text_or_empty(own != nullptr ? own : outer);
}

FieldValue addresses(const Subject& subject, const std::string&) {
  if (const auto* const network = subject.as<ipam::Network>())
    return AddressSpan{network->prefix.base, network->prefix.last()};
  return read_member(subject, [](const auto& one) -> decltype(AddressSpan{one.first, one.last}) {
    return {one.first, one.last};
  });
}

FieldValue family(const Subject& subject, const std::string& key) {
  const FieldValue value = addresses(subject, key);
  const auto* const span = std::get_if<AddressSpan>(&value);
  if (span == nullptr) return Nothing();
  return static_cast<std::uint64_t>(span->first.family);
}

FieldValue network_id(const Subject& subject, const std::string&) {
  if (const auto* const network = subject.as<ipam::Network>()) return network->id.value();
  return read_member(subject, [](const auto& one) -> decltype(one.network_id.value()) {
    return one.network_id.value();
  });
}

FieldValue vrf_id(const Subject& subject, const std::string&) {
  if (subject.network == nullptr) return Nothing();
  return subject.network->vrf.value();
}

FieldValue vlan(const Subject& subject, const std::string&) {
  if (const auto* const record = subject.as<ipam::Vlan>())
    return VlanLink{record->group, record->vid};
  if (subject.network == nullptr) return Nothing();
  auto place = ipam::vlan_place_of(ipam::metadata_of(*subject.network));
  if (!place) return std::string_view();
  subject.text = std::move(place->group);
  return VlanLink{subject.text, place->vid};
}

FieldValue vid(const Subject& subject, const std::string& key) {
  const FieldValue value = vlan(subject, key);
  const auto* const link = std::get_if<VlanLink>(&value);
  return link != nullptr ? FieldValue(std::uint64_t{link->vid}) : value;
}

FieldValue full_id(const Subject& subject, const std::string&) {
  const auto id_of = [](const auto* object) { return ipam::object_id_of(object->id); };
  return computed(subject, ipam::to_string(std::visit(id_of, subject.object)));
}

FieldValue object_type(const Subject& subject, const std::string&) {
  if (subject.as<ipam::Network>() != nullptr) return std::string_view("network");
  if (subject.as<ipam::Allocation>() != nullptr) return std::string_view("allocation");
  if (subject.as<ipam::Reservation>() != nullptr) return std::string_view("reservation");
  if (subject.as<ipam::Vlan>() != nullptr) return std::string_view("vlan");
  return Nothing();
}

FieldValue comments(const Subject& subject, const std::string&) {
  if (const auto* const allocation = subject.as<ipam::Allocation>())
    return attribute_of(*allocation, &ipam::AllocationExtras::comments);
  const auto* const network = subject.as<ipam::Network>();
  if (network == nullptr) return Nothing();
  return text_or_empty(network->extras ? &network->extras->comments : nullptr);
}

FieldValue gateway(const Subject& subject, const std::string&) {
  const auto* const network = subject.as<ipam::Network>();
  if (network == nullptr) return Nothing();
  const auto address = network->gateway();
  return computed(subject, address ? ipam::to_string(*address) : "");
}

FieldValue strategy(const Subject& subject, const std::string&) {
  const auto* const network = subject.as<ipam::Network>();
  if (network == nullptr) return Nothing();
  return to_string(network->extras ? network->extras->strategy : ipam::Strategy::first);
}

// The percentage is rounded as in a response, so that a filter agrees with what a table shows.
FieldValue used_percent(const Subject& subject, const std::string&) {
  const auto stats = current_stats(subject);
  if (!stats) return Nothing();
  return computed(subject, utilization_percent(stats->used(), stats->total));
}

FieldValue free_count(const Subject& subject, const std::string&) {
  const auto stats = current_stats(subject);
  if (!stats) return Nothing();
  return Quantity{static_cast<double>(stats->available)};
}

FieldValue contents(const Subject& subject, const std::string&) {
  const auto stats = current_stats(subject);
  if (!stats) return Nothing();
  const ipam::Network& network = *subject.as<ipam::Network>();
  if (!is_for_hosts(network, *stats)) return std::string_view("subnets");
  return std::string_view(is_link(network.prefix) ? "link" : "hosts");
}

FieldValue capacity(const Subject& subject, const std::string&) {
  const auto* const network = subject.as<ipam::Network>();
  if (network == nullptr || subject.scans == nullptr) return Nothing();
  const CapacityState state = capacity_of(subject.scans->state(), network->id).state();
  return EitherText{capacity_name(state), capacity_name(std::min(state, CapacityState::low))};
}

FieldValue network_count(const Subject& subject, const std::string&) {
  return subject.network_count;
}

FieldValue use_count(const Subject& subject, const std::string&) {
  return subject.use_count;
}

FieldValue allocated_at(const Subject& subject, const std::string&) {
  const auto* const allocation = subject.as<ipam::Allocation>();
  if (allocation == nullptr) return Nothing();
  if (is_unallocated(subject)) return std::string_view();
  return Quantity{static_cast<double>(allocation->allocated_at)};
}

FieldValue expires_at(const Subject& subject, const std::string&) {
  const auto* const allocation = subject.as<ipam::Allocation>();
  if (allocation == nullptr) return Nothing();
  if (!allocation->expires_at) return std::string_view();
  return Quantity{static_cast<double>(*allocation->expires_at)};
}

FieldValue last_seen(const Subject& subject, const std::string&) {
  if (subject.as<ipam::Allocation>() == nullptr) return Nothing();
  const auto seen = observation_of(subject);
  if (!seen) return std::string_view();
  return Quantity{seen->last_seen * day_length_ms};
}

FieldValue observed_mac(const Subject& subject, const std::string&) {
  if (subject.as<ipam::Allocation>() == nullptr) return Nothing();
  const auto seen = observation_of(subject);
  return computed(subject, seen && seen->mac != 0 ? ipam::mac_text(seen->mac) : "");
}

FieldValue observed_hostname(const Subject& subject, const std::string&) {
  if (subject.as<ipam::Allocation>() == nullptr) return Nothing();
  const auto seen = observation_of(subject);
  return computed(subject, seen ? seen->hostname : "");
}

FieldValue network_block(const Subject& subject, const std::string&) {
  if (subject.network == nullptr) return Nothing();
  return AddressSpan{subject.network->prefix.base, subject.network->prefix.last()};
}

FieldValue discovery(const Subject& subject, const std::string&) {
  if (is_unallocated(subject)) return subject.finding_status;
  const auto* const allocation = subject.as<ipam::Allocation>();
  if (allocation == nullptr || subject.scans == nullptr) return Nothing();
  const auto found = subject.scans->finding_of(*allocation);
  if (!found) return Nothing();
  const FindingStatus own = found->second;
  const bool is_silent = is_unanswered(own) && subject.scans->was_scanned_after(*allocation);
  return EitherText{to_string(own), is_silent ? "silent" : to_string(own)};
}

bool reads_network(Field* field) {
  return field == inherited || field == vrf_id || field == vlan || field == vid ||
         field == network_block;
}

bool reads_present(Field* field) {
  const std::array fields = {used_percent, free_count, contents,  capacity,     network_count,
                             use_count,    discovery,  last_seen, observed_mac, observed_hostname};
  return std::ranges::contains(fields, field);
}

}  // namespace api::object_fields
