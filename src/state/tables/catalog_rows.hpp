// The rows of the tables `vlans` and `labels`, whose schema is in migrations.cpp. `status` and
// `kind` hold the values of ipam::VlanStatus and ipam::LabelKind.
#pragma once

#include "ipam/model/label.hpp"
#include "ipam/model/vlan.hpp"
#include "sqlite/sqlite.hpp"
#include "state/tables/row.hpp"

namespace state {

void put(sqlite::Statement& statement, const ipam::Vlan& vlan);
void put(sqlite::Statement& statement, const ipam::Label& label);
// They throw Damage if a value or the checksum is wrong.
ipam::Vlan read_vlan(const Row& row);
ipam::Label read_label(const Row& row);

}  // namespace state
