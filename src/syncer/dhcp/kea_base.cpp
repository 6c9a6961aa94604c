#include "syncer/dhcp/kea_base.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <boost/json/serialize.hpp>
#include <map>
#include <set>
#include <utility>
#include <vector>

#include "base/switch_word.hpp"
#include "base/text.hpp"
#include "base/try.hpp"
#include "client/json.hpp"
#include "syncer/dhcp/config_text.hpp"
#include "syncer/dhcp/kea_config.hpp"
#include "syncer/dhcp/subnet_merger.hpp"
#include "transfer/dhcp/kea_parser.hpp"
#include "transfer/export/dhcp_writer.hpp"
#include "transfer/export/kea_family.hpp"

namespace syncer::dhcp {
namespace {

// JSON values up to this depth are written on several lines, so that each pool and each host of a
// subnet gets one line.
constexpr std::size_t multiline_depth_max = 2;

// Owns the nodes of one parsed list of subnets.
class SubnetList {
 public:
  explicit SubnetList(const ReadFile& read_file) { findings_.options().read_include = read_file; }

  std::expected<KeaNodes, std::string> parse(std::string_view text, const std::string& name) {
    findings_.set_source(name);
    const KeaNodes& values = parser_.parse(text).children;
    // Treat a parser warning as an error. The parser's only warning is about an included file that
    // cannot be read.
    if (!findings_.warnings().empty())
      return std::unexpected(fmt::format("{}, line {}: the included file cannot be read",
                                         findings_.warnings().front().source,
                                         findings_.warnings().front().position));
    if (!findings_.errors().empty()) {
      const transfer::ReadError& error = findings_.errors().front();
      return std::unexpected(
          fmt::format("{}, line {}: {}", error.source, error.position, error.text));
    }
    const auto is_map = [](const KeaNode* node) { return node->kind == KeaNode::Kind::map; };
    if (values.size() != 1 || values.front()->kind != KeaNode::Kind::list ||
        !std::ranges::all_of(values.front()->children, is_map))
      return std::unexpected(
          name + " must contain one JSON list of subnets, like the value of subnet4 or subnet6");
    return values.front()->children;
  }

 private:
  transfer::Findings findings_{0};
  transfer::dhcp::Includes includes_{findings_};
  transfer::dhcp::KeaParser parser_{findings_, includes_};
};

std::string json_string(const std::string& text) {
  return boost::json::serialize(boost::json::string_view(text));
}

// Appends the node to `out` as JSON. The recursion is bounded because the parser limits the
// nesting.
void write_node(std::string& out, const KeaNode& node, std::size_t depth) {
  const bool is_map = node.kind == KeaNode::Kind::map;
  if (!is_map && node.kind != KeaNode::Kind::list) {
    if (node.kind == KeaNode::Kind::string)
      out += json_string(node.text);
    else
      out += node.kind == KeaNode::Kind::null ? "null" : node.text;
    return;
  }
  const bool is_multiline = depth <= multiline_depth_max && !node.children.empty();
  const std::string line_start = is_multiline ? '\n' + std::string(2 * depth + 2, ' ') : "";
  out += is_map ? '{' : '[';
  for (std::size_t i = 0; i < node.children.size(); ++i) {
    if (i > 0) out += is_multiline ? "," : ", ";
    out += line_start;
    if (is_map) out += json_string(node.children[i]->key) + ": ";
    write_node(out, *node.children[i], depth + 1);
  }
  if (is_multiline) out += '\n' + std::string(2 * depth, ' ');
  out += is_map ? '}' : ']';
}

// Only the generated file is a string in KeaSettings::configured.
bool includes_file(const KeaNode* owner) {
  return !owner->text_of("subnet4").empty() || !owner->text_of("subnet6").empty();
}

// Returns the shared network that includes the generated file, if any, and then the server.
KeaNodes levels_around_file(const KeaNode& server) {
  KeaNodes levels = kea_elements(server, "shared-networks");
  std::erase_if(levels, std::not_fn(includes_file));
  levels.push_back(&server);
  return levels;
}

bool lacks_subnet_id(const KeaNode* subnet) {
  return transfer::is_one_of(subnet->text_of("id"), {"", "0"});
}

using SubnetIds = std::map<ipam::Prefix, std::uint64_t>;

// Returns the IDs that Kea before 2.6 gives the subnets without one. It counts them from 1, and
// reads shared networks last. Subnets outside the file would be renumbered, so they are refused.
std::expected<SubnetIds, std::string> ids_counted_by_kea(const KeaNode& server,
                                                         const KeaNodes& present) {
  KeaNodes owners = kea_elements(server, "shared-networks");
  owners.insert(owners.begin(), &server);
  SubnetIds ids;
  std::vector<std::string> listed;
  bool has_others = false;
  for (const KeaNode* const owner : owners) {
    const bool is_file = includes_file(owner);
    KeaNodes subnets = is_file ? present : kea_elements(*owner, "subnet4");
    subnets.append_range(kea_elements(*owner, "subnet6"));
    for (const KeaNode* const subnet : subnets) {
      const auto prefix = parse_kea_prefix(subnet->text_of("subnet"));
      if (!prefix || !lacks_subnet_id(subnet)) continue;
      listed.push_back(fmt::format("{} for {}", listed.size() + 1, subnet->text_of("subnet")));
      ids[*prefix] = listed.size();
      has_others = has_others || !is_file;
    }
  }
  if (!has_others) return ids;
  return std::unexpected(
      fmt::format("Kea would renumber the subnets that have no ID. Give each its "
                  "present \"id\" in the base file or the main configuration: {}",
                  fmt::join(listed, ", ")));
}

// Returns the IDs of the `present` subnets that come from neither the export nor the `entries`.
std::expected<SubnetIds, std::string> ids_to_keep(const KeaNode& server, const KeaNodes& present,
                                                  const KeaNodes& planned,
                                                  const KeaNodes& entries) {
  std::set<std::string> taken;
  for (const KeaNode* const entry : entries) taken.insert(entry->text_of("id"));
  std::set<ipam::Prefix> prefixes;
  for (const KeaNode* const subnet : planned)
    if (const auto prefix = parse_kea_prefix(subnet->text_of("subnet"))) prefixes.insert(*prefix);
  SubnetIds ids;
  bool needs_count = false;
  for (const KeaNode* const subnet : present) {
    const auto prefix = parse_kea_prefix(subnet->text_of("subnet"));
    if (!prefix) continue;
    const auto id = base::parse_integer<std::uint64_t>(subnet->text_of("id")).value_or(0);
    if (id == 0 && prefixes.contains(*prefix)) needs_count = true;
    if (id != 0 && id != transfer::dhcp::derived_subnet_id(*prefix)) ids[*prefix] = id;
  }
  if (needs_count) {
    TRY(auto counted, ids_counted_by_kea(server, present));
    ids.merge(counted);
  }
  std::erase_if(ids, [&](const auto& one) { return taken.contains(std::to_string(one.second)); });
  return ids;
}

using IdentifiedAllocations = decltype(MergeFacts::allocations);

std::expected<IdentifiedAllocations, std::string> identified_allocations(
    const KeaNodes& entries, const FindAllocations& find) {
  std::map<std::string, std::vector<std::string>> values_by_key;
  for (const KeaNode* const entry : entries) {
    const auto prefix = parse_kea_prefix(entry->text_of("subnet")).value_or(ipam::Prefix());
    for (const KeaNode* const host : kea_elements(*entry, "reservations"))
      if (const auto identifier = unexported_identifier_of(*host, prefix.base.family))
        values_by_key[identifier->first].push_back(identifier->second);
  }
  IdentifiedAllocations found;
  for (const auto& [key, values] : values_by_key) {
    TRY(const auto allocations, find(key, values));
    for (const boost::json::value& one : allocations) {
      const boost::json::value& metadata = client::member(one, "metadata");
      const auto address = ipam::parse_address(string_at(one, "ip"));
      if (!address || base::means_off(string_at(metadata, "dhcp.sync"))) continue;
      found.emplace(HostIdentifier(key, string_at(metadata, key)),
                    MergeFacts::Allocation{*address, std::string(string_at(one, "hostname"))});
    }
  }
  return found;
}

}  // namespace

std::expected<MergedSubnets, std::string> merge_with_base(std::string_view exported,
                                                          const std::string& base_file,
                                                          const ReadFile& read_file,
                                                          const BaseContext& context) {
  TRY(const auto base_text, read_file(base_file));
  SubnetList base_list(read_file);
  TRY(const auto local, base_list.parse(base_text, base_file));
  SubnetList export_list(nullptr);
  TRY(const auto planned, export_list.parse(exported, "the export"));

  MergeFacts facts{.uses_rules_of_1_6 = context.uses_rules_of_1_6};
  if (!context.uses_rules_of_1_6 && context.find_allocations) {
    TRY(facts.allocations, identified_allocations(local, context.find_allocations));
  }
  // Kea's checker and the guards report a configuration or a present file that cannot be read.
  SubnetList server_list(nullptr);
  const auto servers =
      server_list.parse('[' + boost::json::serialize(context.configured) + ']', "");
  if (!context.uses_rules_of_1_6 && servers) {
    facts.outer_levels = levels_around_file(*servers->front());
    if (std::ranges::any_of(local, lacks_subnet_id)) {
      SubnetList present_list(read_file);
      const auto text = read_file(context.file);
      if (const auto present = present_list.parse(text ? *text : "", context.file)) {
        TRY(facts.ids, ids_to_keep(*servers->front(), *present, planned, local));
      }
    }
  }

  SubnetMerger merger(base_file, std::move(facts));
  TRY(auto subnets, merger.merge(planned, local));
  const KeaNode list{.kind = KeaNode::Kind::list, .children = std::move(subnets)};

  std::string out;
  for (const std::string& comment : left_out_in(exported))
    out += fmt::format("{}{}\n", transfer::dhcp::left_out_comment, comment);
  write_node(out, list, 0);
  out += '\n';
  return MergedSubnets{std::move(out), merger.warnings()};
}

}  // namespace syncer::dhcp
