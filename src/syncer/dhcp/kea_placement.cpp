#include "syncer/dhcp/kea_placement.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "base/text.hpp"

namespace syncer::dhcp {
namespace {

// Both writers begin each subnet, and nothing else, like this.
constexpr std::string_view subnet_start = "\n  {";

// The text is cut instead of written again, so that the other subnets keep their bytes.
std::string without_subnets(std::string_view text, const std::set<std::size_t>& indexes) {
  std::vector<std::string_view> kept;
  const std::size_t first = text.find(subnet_start);
  const std::size_t end = std::min(text.rfind("\n]"), text.size());
  for (std::size_t at = first, index = 0; at < end; ++index) {
    const std::size_t next = std::min(text.find(subnet_start, at + 1), end);
    if (!indexes.contains(index)) kept.push_back(base::trim(text.substr(at, next - at), ","));
    at = next;
  }
  return fmt::format("{}{}\n]\n", text.substr(0, first), fmt::join(kept, ","));
}

}  // namespace

PlacedSubnets place_subnets(const std::string& wanted, const boost::json::array& present,
                            const boost::json::array& base_entries, const KeaSettings& settings) {
  const boost::json::array subnets = parse_kea_subnets(wanted).value_or(boost::json::array());
  const SubnetsByPrefix served = subnets_by_prefix(present);
  const SubnetsByPrefix listed = subnets_by_prefix(base_entries);
  SubnetsByPrefix others;
  for (const ipam::Prefix& prefix : settings.other_subnets) others[prefix] = nullptr;

  PlacedSubnets placed{wanted};
  std::set<std::size_t> omitted;
  std::map<std::size_t, ipam::Prefix> unlisted;
  for (std::size_t i = 0; i < subnets.size(); ++i) {
    const auto prefix = parse_kea_prefix(string_at(subnets[i], "subnet"));
    if (!prefix) continue;
    if (subnets_overlapping(served, *prefix).empty() &&
        !subnets_overlapping(others, *prefix).empty()) {
      omitted.insert(i);
      placed.warnings.push_back(fmt::format(
          "left out {}: Kea defines this subnet outside the file, so its hosts are not "
          "synchronized. Give the network another tag, with its own file and process",
          ipam::to_string(*prefix)));
    } else if (subnets_overlapping(listed, *prefix).empty()) {
      unlisted[i] = *prefix;
    }
  }
  const boost::json::value& shared = enclosing_shared_network(settings.configured);
  // A single subnet shares its link with no other.
  if (shared.is_null() || subnets.size() - omitted.size() < 2) unlisted.clear();
  for (const auto& [index, prefix] : unlisted) {
    const bool is_new = subnets_overlapping(served, prefix).empty();
    std::string text = fmt::format(
        "the subnet {} {} the shared network {}, whose clients can get addresses from any of its "
        "subnets. If it is on the same link, list it in the --base file. Otherwise give it another "
        "tag, with its own file and process",
        ipam::to_string(prefix), is_new ? "is left out, because it would join" : "is in",
        string_at(shared, "name"));
    if (is_new) omitted.insert(index);
    if (is_new && placed.unserved.empty())
      placed.unserved = std::move(text);
    else
      placed.warnings.push_back(std::move(text));
  }
  if (!omitted.empty()) placed.text = without_subnets(wanted, omitted);
  return placed;
}

}  // namespace syncer::dhcp
