// Replaces the IDs of networks and VRFs with CIDRs and names in output for a terminal, and finds
// the values that hosts inherit from those networks.
#pragma once

#include <array>
#include <cstddef>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "cli/commands.hpp"
#include "cli/common/object_text.hpp"

namespace cli {

// The columns that a host does not store, apart from the inherited fields.
inline constexpr std::array<std::string_view, 9> network_value_names = {
    "site", "tenant",    "role",         "vlan",           "vlan_group",
    "vrf",  "last_seen", "network_cidr", "network_gateway"};

// What the rows of hosts take from their networks.
struct NetworkValues {
  std::vector<std::string> inherited_keys = {};  // These are the keys of custom fields.
  std::vector<std::string> names = {};           // These are among network_value_names.
  bool is_required = false;  // An option names one of the values, so a failure is an error.

  bool is_empty() const { return inherited_keys.empty() && names.empty(); }
};

// It sends requests, so it must not be used while a response is still arriving. An ID stays as it
// is if its object cannot be read, for example because it was deleted.
class IdNames {
 public:
  explicit IdNames(Context& context, NetworkValues wanted = {})
      : context_(context), wanted_(std::move(wanted)) {}

  // Takes IDs that are separated by commas.
  std::string names_of(const std::string& ids);
  // Adds the wanted values to a host. Each inherited field is followed by `mark`.
  void add_inherited(boost::json::object& host, const std::string& mark = "");
  // Fails if a required value could not be read.
  CommandResult result() const;

 private:
  void look_up(const std::string& id);
  void remember(const boost::json::object& object);
  std::string last_seen_of(const boost::json::object& host);

  Context& context_;
  std::map<std::string, std::string> names_;
  NetworkValues wanted_;
  std::map<std::string, std::map<std::string, std::string>> inherited_;  // by network ID and key
  std::map<std::string, std::string> last_seen_;                         // by allocation ID
  std::set<std::string> observed_networks_;  // last_seen_ has the hosts of these networks.
  std::optional<CommandError> error_;
  std::size_t lookups_ = 0;
  bool has_stopped_ = false;
};

// Returns no names for JSON output, which keeps the IDs.
std::expected<VrfNames, CommandError> read_vrf_names(Context& context);

}  // namespace cli
