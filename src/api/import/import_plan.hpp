// Compares the rows of an imported file with the address plan. It finds the objects that must be
// created first, and the changes that the rows would make. This code does no I/O.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "api/core/caller.hpp"
#include "api/core/problems.hpp"
#include "api/import/import_advice.hpp"
#include "ipam/model/command.hpp"
#include "transfer/rows/findings.hpp"
#include "transfer/rows/row.hpp"

namespace api {

// Holds the rows of a file while they are converted into one command.
struct ImportPlan {
  std::vector<transfer::Row> rows;  // the rows that the command contains, in its order
  struct Refused {
    std::uint64_t position = 0;
    Problem problem = Problem::invalid_argument;
    std::string detail;
    std::string source = {};
    std::string object = {};  // the same format as ImportChange::object
  };
  std::vector<Refused> refused;      // rows that are left out of the command
  // Rows that the caller may not write. They never prevent the import of the other rows, whatever
  // the conflict mode is.
  std::vector<Refused> not_allowed;
  std::vector<transfer::Ignored> ignored;
  std::vector<transfer::ReadError> warnings = {};
  // The highest NetBox ID in the request for each alternative of transfer::Object.
  std::map<std::size_t, std::uint64_t> highest_netbox_ids = {};
  // The existing networks that the file implies without listing them, as pairs of VRF name and
  // prefix.
  std::set<std::pair<std::string, ipam::Prefix>> implied;
  std::vector<ImportAdvice> advice = {};
  LocationSites location_sites = {};
  // The subnets that would take the new hosts which go directly into a container.
  SubnetLengths container_remedy = {};
};

ImportPlan::Refused refused_row(const transfer::Row& row, Problem problem, std::string detail);

// Assigns `vrf`, which is an id or a name, to the rows that name no VRF. Returns false if that VRF
// is neither in the file nor among the VRFs that the caller may see.
bool apply_default_vrf(ImportPlan& plan, const std::string& vrf, const ipam::StateMachine& state,
                       const Caller& caller);
// Removes the rows that would store a token's secret.
void withhold_rows_with_secrets(ImportPlan& plan, const ipam::StateMachine& state);
// Removes the VLAN and label rows that the caller may not write. Importing a network still creates
// its VLAN and labels as implicit records.
void withhold_catalog_rows(ImportPlan& plan, const Caller& caller, ipam::OnConflict on_conflict);
// Adjusts implied VLAN and label rows so that they cannot make the import fail. A duplicate row is
// reported as ignored. A slug that is already in use is derived again. In the conflict mode `fail`,
// an existing record is left unchanged.
void settle_implied_catalog_rows(ImportPlan& plan, const ipam::StateMachine& state,
                                 ipam::OnConflict on_conflict);
// Removes the row of an implied network if the file also lists that network or if the network
// already exists. Existing networks are recorded in `plan.implied`. If a removed row gives a
// gateway for an existing network and that address is free, the address is reserved.
void drop_known(ImportPlan& plan, const ipam::StateMachine& state, const Caller& caller);
// Removes and counts the hosts in DHCP pools that the reader has marked as `dynamic`.
void drop_dynamic_names(ImportPlan& plan, const ipam::StateMachine& state, const Caller& caller);
// Prepends a row for each VRF that the rows name but that does not exist. The function checks only
// the VRFs that the caller may see, because a command that uses any other VRF is refused.
void add_missing_vrfs(ImportPlan& plan, const ipam::StateMachine& state, const Caller& caller);
// Refuses an address row if the network that it names is in neither the file nor the address plan.
// The address would otherwise be imported into a larger network.
void refuse_strays(ImportPlan& plan, const ipam::StateMachine& state, const Caller& caller);

// Stores a status such as "active" if it replaces another one in the metadata, or if a custom field
// `status` accepts it. Otherwise, it only says that the address is in use.
void apply_stated_statuses(ImportPlan& plan, const ipam::StateMachine& state, const Caller& caller);

// The state machine does the following for the mode `update`, and the report of a dry run needs it
// here too. This one clears the derived values that must not apply to existing objects.
void keep_existing_values(ImportPlan& plan, const ipam::StateMachine& state, const Caller& caller);
// Adds the tags of existing objects to rows with derived tags.
void keep_existing_tags(ImportPlan& plan, const ipam::StateMachine& state, const Caller& caller);

// Returns the preconditions of each row, or an empty vector if no row has any. They ensure that a
// row is imported only into the network that the file names or implies. They are needed because the
// address plan may change before the command is applied.
std::vector<ipam::RowTerms> terms_of(const ImportPlan& plan);

// Builds the Import command. `terms` is empty or has one element for each row.
ipam::Import command_of(const ImportPlan& plan, ipam::OnConflict on_conflict,
                        std::vector<ipam::RowTerms> terms);

// Describes the effect of a row for the preview of a dry run.
struct ImportChange {
  std::uint64_t position = 0;
  std::string object;  // such as "network 10.0.0.0/24"
  std::string action;  // "create", "update", "keep", or "skip" for an outdated row
  struct Field {
    std::string name;
    std::string before;
    std::string after;
  };
  std::vector<Field> fields;  // the fields that the row changes or sets
  std::string source = {};
  std::string_view noun = {};  // The kind of the object, such as "network" or "VLAN group".
};
std::vector<ImportChange> changes_of(const ImportPlan& plan, const ipam::StateMachine& state,
                                     const Caller& caller, ipam::OnConflict on_conflict,
                                     const std::vector<ipam::RowTerms>& terms);

}  // namespace api
