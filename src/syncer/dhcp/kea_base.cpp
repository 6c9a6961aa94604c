#include "syncer/dhcp/kea_base.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <boost/json/serialize.hpp>
#include <deque>
#include <map>
#include <set>
#include <vector>

#include "base/text.hpp"
#include "syncer/dhcp/config_text.hpp"
#include "transfer/dhcp/kea_parser.hpp"
#include "transfer/export/dhcp_writer.hpp"

namespace syncer::dhcp {
namespace {

using transfer::dhcp::KeaNode;
using KeaNodes = std::vector<const KeaNode*>;

// The list has one subnet per entry, and each subnet has one pool or host per line.
constexpr std::size_t multiline_depth_max = 2;

// Owns the nodes of one parsed list of subnets.
class SubnetList {
 public:
  explicit SubnetList(const ReadFile& read_file) { findings_.options().read_include = read_file; }

  base::Result<KeaNodes, std::string> parse(std::string_view text, const std::string& name) {
    findings_.set_source(name);
    const KeaNodes& values = parser_.parse(text).children;
    // The only warning is about an include that cannot be read.
    if (!findings_.warnings().empty())
      return base::fail(fmt::format("{}, line {}: the included file cannot be read",
                                    findings_.warnings().front().source,
                                    findings_.warnings().front().position));
    if (!findings_.errors().empty()) {
      const transfer::ReadError& error = findings_.errors().front();
      return base::fail(fmt::format("{}, line {}: {}", error.source, error.position, error.text));
    }
    const auto is_map = [](const KeaNode* node) { return node->kind == KeaNode::Kind::map; };
    if (values.size() != 1 || values.front()->kind != KeaNode::Kind::list ||
        !std::ranges::all_of(values.front()->children, is_map))
      return base::fail(name + " must contain one JSON list of subnets, like the value of subnet4");
    return values.front()->children;
  }

 private:
  transfer::Findings findings_{0};
  transfer::dhcp::Includes includes_{findings_};
  transfer::dhcp::KeaParser parser_{findings_, includes_};
};

// Kea also accepts a subnet with host bits, such as 10.0.0.1/24.
std::optional<ipam::Prefix> prefix_of(const KeaNode& subnet) {
  const std::string text = subnet.text_of("subnet");
  const auto parts = base::split_list(text, "/");
  if (parts.size() != 2) return std::nullopt;
  const auto address = ipam::parse_address(parts[0]);
  const auto length = base::parse_integer<std::int64_t>(parts[1]);
  if (!address || !length || *length < 0 || *length > ipam::bits_of(address->family))
    return std::nullopt;
  ipam::Prefix prefix{*address, static_cast<int>(*length)};
  prefix.base.value &= prefix.mask();
  return prefix;
}

bool is_router_option(const KeaNode* option) {
  const std::string space = option->text_of("space");
  return (space.empty() || space == "dhcp4") &&
         (option->text_of("name") == "routers" || option->text_of("code") == "3");
}

// The result may point to `options`, which holds the merged list of options.
KeaNode merged_subnet(const KeaNode& local, const KeaNode& planned, KeaNode& options) {
  KeaNode subnet = local;
  for (const KeaNode* const member : planned.children) {
    const auto same = std::ranges::find(subnet.children, member->key, &KeaNode::key);
    if (same == subnet.children.end()) {
      subnet.children.push_back(member);
    } else if (member->key == "pools" || member->key == "reservations") {
      *same = member;
    } else if (member->key == "option-data" && (*same)->kind == KeaNode::Kind::list &&
               std::ranges::none_of((*same)->children, is_router_option)) {
      options = **same;
      options.children.insert(options.children.end(), member->children.begin(),
                              member->children.end());
      *same = &options;
    }
  }
  return subnet;
}

std::string json_string(const std::string& text) {
  return boost::json::serialize(boost::json::string_view(text));
}

// The parser limits the nesting, and thus this recursion.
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

}  // namespace

base::Result<std::string, std::string> merge_with_base(std::string_view exported,
                                                       const std::string& base_file,
                                                       const ReadFile& read_file) {
  const auto base_text = read_file(base_file);
  if (!base_text) return base::fail(base_text.error());
  SubnetList base_list(read_file);
  const auto local = base_list.parse(*base_text, base_file);
  if (!local) return base::fail(local.error());
  SubnetList export_list(nullptr);
  const auto planned = export_list.parse(exported, "the export");
  if (!planned) return base::fail(planned.error());

  std::map<std::optional<ipam::Prefix>, const KeaNode*> local_by_prefix;
  for (const KeaNode* const subnet : *local) local_by_prefix.emplace(prefix_of(*subnet), subnet);
  std::deque<KeaNode> made;
  std::set<const KeaNode*> merged;
  KeaNode list{.kind = KeaNode::Kind::list, .children = *planned};
  for (const KeaNode*& subnet : list.children) {
    const auto match = local_by_prefix.find(prefix_of(*subnet));
    if (match == local_by_prefix.end()) continue;
    merged.insert(match->second);
    KeaNode& options = made.emplace_back();
    subnet = &made.emplace_back(merged_subnet(*match->second, *subnet, options));
  }
  for (const KeaNode* const subnet : *local)
    if (!merged.contains(subnet)) list.children.push_back(subnet);

  std::string out;
  for (const std::string& comment : left_out_in(exported))
    out += fmt::format("{}{}\n", transfer::dhcp::left_out_comment, comment);
  write_node(out, list, 0);
  out += '\n';
  return out;
}

bool forgets_leases_at_reload(const std::string& configuration_file, const ReadFile& read_file) {
  const auto text = read_file(configuration_file);
  if (!text) return false;
  transfer::Findings findings(0);
  findings.options().read_include = read_file;
  findings.set_source(configuration_file);
  transfer::dhcp::Includes includes(findings);
  transfer::dhcp::KeaParser parser(findings, includes);
  KeaNodes nodes = parser.parse(*text).children;
  for (const std::string_view key : {"Dhcp4", "lease-database"}) {
    KeaNodes members;
    for (const KeaNode* const node : nodes)
      for (const KeaNode* const member : node->children)
        if (member->key == key) members.push_back(member);
    nodes = std::move(members);
  }
  return !nodes.empty() && nodes.back()->text_of("type") == "memfile" &&
         nodes.back()->text_of("persist") == "false";
}

}  // namespace syncer::dhcp
