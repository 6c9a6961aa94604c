#include "syncer/dhcp/kea_base.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <boost/json/serialize.hpp>
#include <utility>
#include <vector>

#include "base/try.hpp"
#include "syncer/dhcp/config_text.hpp"
#include "syncer/dhcp/subnet_merger.hpp"
#include "transfer/dhcp/kea_parser.hpp"
#include "transfer/export/dhcp_writer.hpp"

namespace syncer::dhcp {
namespace {

// JSON values up to this depth are written on several lines, so that each pool and each host of a
// subnet gets one line.
constexpr std::size_t multiline_depth_max = 2;

// Owns the nodes of one parsed list of subnets.
class SubnetList {
 public:
  explicit SubnetList(const ReadFile& read_file) { findings_.options().read_include = read_file; }

  base::Result<KeaNodes, std::string> parse(std::string_view text, const std::string& name) {
    findings_.set_source(name);
    const KeaNodes& values = parser_.parse(text).children;
    // Treat a parser warning as an error. The parser's only warning is about an included file that
    // cannot be read.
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

}  // namespace

base::Result<MergedSubnets, std::string> merge_with_base(std::string_view exported,
                                                         const std::string& base_file,
                                                         const ReadFile& read_file) {
  TRY(const auto base_text, read_file(base_file));
  SubnetList base_list(read_file);
  TRY(const auto local, base_list.parse(base_text, base_file));
  SubnetList export_list(nullptr);
  TRY(const auto planned, export_list.parse(exported, "the export"));

  SubnetMerger merger(base_file);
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
