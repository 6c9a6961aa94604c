#include "syncer/dhcp/kea_placement.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "syncer/dhcp/subnet_text.hpp"

namespace syncer::dhcp {
namespace {

std::string without_subnets(std::string_view text, const std::set<std::size_t>& indexes) {
  SubnetTexts texts = SubnetTexts::of(text);
  for (const std::size_t index : indexes) texts.subnets.at(index).clear();
  std::erase(texts.subnets, "");
  return texts.joined();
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
