// `ipam nat list`.
#include "cli/commands.hpp"
#include "cli/lists/list.hpp"
#include "cli/support/nat_columns.hpp"

namespace cli {
namespace {

CommandResult list_nat_entries(Context& context) {
  Query query;
  for (const char* const option : {"vrf", "within", "status"})
    if (const auto value = context.arguments.get(option)) query.emplace_back(option, *value);
  return print_list(context, {"/nat", query},
                    {.columns = {{"Outside IP", field("outside_ip")},
                                 {"Outside VRF", field("outside_vrf")},
                                 {"Protocol", field("protocol")},
                                 {"Outside Port", field("outside_port")},
                                 {"Inside IP", field("inside_ip")},
                                 {"VRF", field("vrf")},
                                 {"Inside Port", field("inside_port")},
                                 {"Hostname", field("hostname")},
                                 {"Owner", field("owner")},
                                 {"Status", field("status")},
                                 {"Entry", field("entry")},
                                 {"ID", field("allocation_id")}},
                     .if_empty = "No NAT entries found",
                     .for_people = {nat_columns_for_people()}});
}

}  // namespace

std::vector<Command> nat_commands() {
  return {{.spec = {"nat list",
                    "List the NAT entries of all hosts. To add one, set the metadata 'nat' on the "
                    "inside host.",
                    {},
                    {{"vrf", 0, "VRF", "list only entries with an end in this VRF"},
                     {"within", 0, "CIDR", "list only entries with an end in this block"},
                     {"status",
                      0,
                      "STATUS",
                      "list only entries with this status: ok, unallocated, shared, conflict, "
                      "invalid or unchecked",
                      {"ok", "unallocated", "shared", "conflict", "invalid", "unchecked"}}},
                    {"ipam nat list", "ipam nat list --within 203.0.113.0/24 -o csv"}},
           .perform = list_nat_entries}};
}

}  // namespace cli
