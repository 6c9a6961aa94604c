#include "cli/support/place_options.hpp"

#include <fmt/format.h>

#include <array>

#include "ipam/model/catalog/vlan.hpp"

namespace cli {
namespace {

constexpr std::array<std::pair<const char*, const char*>, 4> metadata_key_options{
    {{"site", "site"}, {"tenant", "tenant"}, {"role", "role"}, {"vlan-group", "vlan_group"}}};

}  // namespace

bool is_vlan_name(const std::string& text) {
  return text.find_first_not_of("-0123456789", text.starts_with("vlan-") ? text.find('-') : 0) !=
         std::string::npos;
}

std::vector<OptionSpec> with_place_options(std::vector<OptionSpec> options) {
  options.push_back({"vlan", 0, "VLAN",
                     "the network's VLAN, given by its number, its name or an id such as vlan-7"});
  options.push_back(
      {"vlan-group", 0, "NAME",
       "VLAN group (a named set of VLANs) in which to look up the --vlan number. By default, ipam "
       "looks among the VLANs of the network's site"});
  options.push_back({"site", 0, "NAME", "site (location) of the network, such as London"});
  options.push_back({"tenant", 0, "NAME", "tenant (customer or department) that uses the network"});
  options.push_back({"role", 0, "NAME", "purpose of the network, such as servers"});
  return options;
}

CommandResult check_place_options(const Arguments& arguments) {
  const std::string vlan = arguments.get("vlan").value_or("");
  if (!vlan.empty() && vlan != "0" && !ipam::parse_vid(vlan) && !ipam::parse_vlan_id(vlan) &&
      !is_vlan_name(vlan))
    return std::unexpected(usage(fmt::format(
        "--vlan must be a VID from 1 to 4094, a name or an id such as vlan-7, not '{}'", vlan)));
  for (const auto& [option, key] : metadata_key_options)
    if (arguments.has(option) && arguments.get("metadata") == "")
      return std::unexpected(
          usage(fmt::format("--{} cannot be combined with an empty --metadata, which "
                            "removes all keys",
                            option)));
  return {};
}

void put_metadata_key(const std::string& key, const std::string& value, bool edits,
                      boost::json::object& body) {
  boost::json::value& metadata = body["metadata"];
  if (!metadata.is_object()) metadata.emplace_object();
  if (edits && value.empty())
    metadata.as_object()[key] = nullptr;
  else
    metadata.as_object()[key] = value;
}

void put_place_options(const Arguments& arguments, bool edits, boost::json::object& body) {
  for (const auto& [option, key] : metadata_key_options)
    if (const auto value = arguments.get(option)) put_metadata_key(key, *value, edits, body);
  const auto vlan = arguments.get("vlan");
  if (!vlan) return;
  if (const auto vid = ipam::parse_vid(*vlan))
    body["vlan"] = *vid;
  else if (ipam::parse_vlan_id(*vlan) || is_vlan_name(*vlan))
    body["vlan"] = *vlan;
  else
    body["vlan"] = nullptr;
}

OptionSpec place_filter_option(const std::string& name, std::string_view things) {
  return {name, 0, "NAME", fmt::format("list only {} with this {}", things, name)};
}

void add_place_filters(const Arguments& arguments, Query& query) {
  for (const char* const name : {"site", "tenant", "role"})
    if (const auto value = arguments.get(name)) query.emplace_back(name, *value);
}

}  // namespace cli
