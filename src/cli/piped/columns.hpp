// Frozen: the columns of piped tables and of CSV. Scripts read them, so their titles and order
// must not change. --columns and --sort know them on a terminal too, where a title has the same
// value. This code does no I/O.
#pragma once

#include "cli/common/object_text.hpp"

namespace cli::piped {

std::vector<Column> allocation_columns();
std::vector<Column> address_list_columns();
std::vector<Column> network_columns();
std::vector<Column> free_block_columns(bool in_64s);
std::vector<Column> fullest_columns(Column full_by);
std::vector<Column> site_network_columns();
std::vector<Column> stats_columns(bool in_64s, bool with_observed);
std::vector<Column> audit_columns();
std::vector<Column> search_columns();
std::vector<Column> totals_columns(const std::string& title);
std::vector<Column> site_vlan_columns();
Column account_column();
std::vector<Column> token_columns();
std::vector<Column> person_token_columns();
std::vector<Column> access_columns();
std::vector<Column> new_token_columns();
std::vector<Column> grant_columns(const VrfNames& names);
std::vector<Column> history_columns(bool with_networks);
std::vector<Column> undo_columns();
std::vector<Column> definition_columns();
std::vector<Column> label_columns();
std::vector<Column> label_merge_columns();
std::vector<Column> vrf_columns();
std::vector<Column> reservation_columns();
std::vector<Column> service_columns();
std::vector<Column> vlan_columns();
std::vector<Column> vlan_group_columns();
std::vector<Column> observation_columns(bool with_networks);
std::vector<Column> adoption_columns();
std::vector<Column> tree_columns();
std::vector<Column> map_columns(bool has_states, bool with_observed);
std::vector<Column> watch_columns();
std::vector<Column> bulk_columns(std::string_view noun);

}  // namespace cli::piped
