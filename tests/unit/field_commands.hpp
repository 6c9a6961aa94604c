// Generates random commands that define custom fields or write their values. They use few keys and
// values, so that a value is often valid for one type and invalid for the next.
#pragma once

#include <array>
#include <string>

#include "base/random.hpp"
#include "ipam/index/catalog/catalog.hpp"
#include "ipam/state_machine.hpp"

namespace unit {

inline std::string random_field_key(base::Random& random) {
  return random.chance(50) ? "key" : "stage";
}

inline ipam::CommandBody random_definition(base::Random& random, const ipam::StateMachine& state) {
  ipam::CreateCustomField field{.key = random_field_key(random)};
  for (const char* const kind : {"vlan", "network", "allocation", "reservation"})
    if (random.chance(70)) field.kinds.emplace_back(kind);
  field.type = static_cast<ipam::FieldType>(random.between(1, 5));
  if (field.type == ipam::FieldType::choice) field.choices = {"1", "Value", "a \"b\""};
  if (random.chance(60))
    field.default_value = field.type == ipam::FieldType::date ? "2027-03-31" : "1";
  // The simulator's drills need writes without values to succeed. An empty value is still refused.
  field.is_required = !field.default_value.empty() && random.chance(60);
  field.has_column = random.chance(50);
  for (const auto& [id, held] : state.catalog().custom_fields()) {
    if (random.chance(20)) return ipam::DeleteCustomField{id};
    if (random.chance(40))
      return ipam::UpdateCustomField{id, field.kinds, field.type, field.choices, field.is_required,
                                     field.default_value};
  }
  if (random.chance(70)) return field;
  ipam::Import rows;
  rows.rows.push_back({field, {}});
  return rows;
}

inline ipam::CommandBody random_field_command(base::Random& random,
                                              const ipam::StateMachine& state) {
  if (random.chance(40)) return random_definition(random, state);
  constexpr std::array values = {"", "1", "01", "YES", "value", "2027-03-31", "other"};
  const std::string key = random_field_key(random);
  const ipam::Metadata metadata = {{key, values.at(random.below(values.size()))}};
  const ipam::MetadataPatch patch{random.chance(20), {metadata.begin(), metadata.end()}};
  const ipam::Counters& counters = state.counters();
  const ipam::NetworkId network(1 + random.below(counters.next_network));
  const ipam::AllocationId host(1 + random.below(counters.next_allocation));
  switch (random.below(5)) {
    case 0: return ipam::UpdateNetwork{.id = network, .metadata = patch};
    case 1: return ipam::UpdateAllocation{.id = host, .metadata = patch};
    case 2: return ipam::CreateVlan{.group = "fields", .metadata = metadata};
    default: break;
  }
  ipam::AllocateOptions options;
  options.metadata = metadata;
  ipam::Allocate allocate{};
  allocate.network = network;
  allocate.options = options;
  return allocate;
}

}  // namespace unit
