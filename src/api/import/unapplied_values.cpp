#include "api/import/unapplied_values.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <string>
#include <vector>

#include "base/shell_quoting.hpp"
#include "ipam/model/addresses/dhcp_pool.hpp"
#include "ipam/model/catalog/network_values.hpp"

namespace api {
namespace {

// Returns one pair in the notation of --metadata.
std::string metadata_pair(const std::string& key, const std::string& value) {
  std::string pair = key + "=" + value;
  if (pair.find_first_of(",\"") == std::string::npos) return pair;
  std::string quoted = "\"";
  for (const char c : pair) quoted.append(c == '"' ? 2 : 1, c);
  return quoted + '"';
}

bool has_dhcp_tag(const auto& network) {
  return std::ranges::contains(network.tags, ipam::dhcp_pool_tag);
}

}  // namespace

void warn_of_unapplied_values(ImportPlan& plan, const transfer::Row& row,
                              const transfer::NetworkRow& wanted, const ipam::Network& existing) {
  const std::string cidr = ipam::to_string(existing.prefix);
  // A dnsmasq range only implies its network, and the DHCP export would silently lack its hosts.
  if (has_dhcp_tag(wanted) && !has_dhcp_tag(existing))
    plan.warnings.push_back({row.position,
                             fmt::format("{} already exists without the tag dhcp. Add the tag "
                                         "before you synchronize its hosts to a DHCP server",
                                         cidr),
                             row.source});
  std::vector<std::string> names;
  std::string options;
  if (!wanted.description.empty() && wanted.description != existing.description &&
      !row.hints.derives("description")) {
    names.emplace_back("description");
    options += " --description=" + base::shell_word(wanted.description);
  }
  if (wanted.gateway && wanted.gateway != existing.gateway()) {
    names.emplace_back("gateway");
    options += " --gateway " + ipam::to_string(*wanted.gateway);
  }
  std::vector<std::string> pairs;
  const ipam::Metadata& stored = ipam::metadata_of(existing);
  for (const auto& [key, value] : wanted.metadata) {
    if (value.empty() || ipam::repeats_value(wanted.metadata, stored, key)) continue;
    names.push_back(key);
    pairs.push_back(metadata_pair(key, value));
  }
  if (!pairs.empty())
    options += " --metadata=" + base::shell_word(fmt::to_string(fmt::join(pairs, ",")));
  if (names.empty()) return;
  plan.warnings.push_back(
      {row.position,
       fmt::format("{} exists and has no row of its own, so the file's {} {} not applied to it: to "
                   "change the network, run `ipam network edit {}{}`",
                   cidr, fmt::join(names, " and "), names.size() == 1 ? "is" : "are",
                   ipam::to_string(existing.id), options),
       row.source});
}

void warn_of_unapplied_length(ImportPlan& plan, const transfer::Row& row,
                              const ipam::Prefix& wanted, const ipam::Network& existing) {
  plan.warnings.push_back(
      {row.position,
       fmt::format("{} exists, so the file's prefix length {} is not applied to it: to resize the "
                   "network, run `ipam network edit {} --cidr {}`",
                   ipam::to_string(existing.prefix), wanted.length, ipam::to_string(existing.id),
                   ipam::to_string(wanted)),
       row.source});
}

}  // namespace api
