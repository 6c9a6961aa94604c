#include "transfer/plan_formats.hpp"

#include <algorithm>
#include <array>
#include <vector>

#include "base/text.hpp"
#include "transfer/documents/netbox_reader.hpp"
#include "transfer/rows/columns.hpp"
#include "transfer/rows/values.hpp"
#include "transfer/tables/table_reader.hpp"

namespace transfer {
namespace {

constexpr std::size_t sampled_prefix_lines = 200;
constexpr std::size_t sampled_json_keys = 200;
constexpr auto netbox_only_keys = std::to_array<std::string_view>(
    {"results", "fields", "prefix", "start_address", "dns_name", "nat_inside"});

// Returns whether the line begins with a network. A prefix with host bits also counts, so that the
// reader can report the mistake.
bool begins_with_network(std::string_view line) {
  const std::string_view word = line.substr(0, line.find_first_of(" \t,;"));
  const std::size_t slash = word.find('/');
  if (slash == std::string_view::npos) return read_network(line).has_value();
  return read_address(word.substr(0, slash)).has_value();
}

// Returns whether the line is a table header written as a comment, such as "#cidr,description".
bool is_commented_header(std::string_view line) {
  constexpr std::string_view separators = ",;\t|";
  if (line.find_first_of(separators) == std::string_view::npos) return false;
  while (!line.empty()) {
    const std::size_t end = std::min(line.find_first_of(separators), line.size());
    if (is_place(field_of(base::trim(line.substr(0, end))))) return true;
    line.remove_prefix(std::min(end + 1, line.size()));
  }
  return false;
}

// Skips leading comments, and returns the rest of the text if it begins like a JSON object or
// array. Otherwise returns an empty string.
std::string_view json_after_comments(std::string_view head) {
  while (true) {
    head.remove_prefix(std::min(head.find_first_not_of(" \t\n"), head.size()));
    const bool is_long = head.starts_with("/*");
    if (!is_long && !head.starts_with("//") && !head.starts_with('#')) break;
    head.remove_prefix(std::min(head.find(is_long ? "*/" : "\n"), head.size()));
    if (is_long) head.remove_prefix(std::min<std::size_t>(2, head.size()));
  }
  if (!head.starts_with('[')) return head.starts_with('{') ? head : std::string_view();
  // "[section]" and the prompt "[admin@router]" are not arrays.
  const std::size_t next = head.find_first_not_of(" \t\n", 1);
  const bool is_array =
      next == std::string_view::npos || std::string_view("{[]\"/#").contains(head[next]);
  return is_array ? head : std::string_view();
}

struct SampledMember {
  std::string_view key;
  std::string_view value;  // Empty unless the value is a string.
};

// Returns the members of the first JSON object, without those of nested objects. The text may be
// truncated.
std::vector<SampledMember> first_members(std::string_view text) {
  std::vector<SampledMember> members;
  int depth = 0;
  bool is_key = true;
  for (std::size_t at = text.find('{'); at < text.size() && members.size() < sampled_json_keys;
       ++at) {
    const char c = text[at];
    if (c == '{' || c == '[') ++depth;
    if ((c == '}' || c == ']') && --depth == 0) break;
    if (depth == 1 && (c == ',' || c == ':')) is_key = c == ',';
    if (c != '"') continue;
    const std::size_t begin = ++at;
    while (at < text.size() && text[at] != '"') at += text[at] == '\\' ? 2 : 1;
    if (depth != 1) continue;
    if (is_key)
      members.push_back({text.substr(begin, at - begin), {}});
    else if (!members.empty())
      members.back().value = text.substr(begin, at - begin);
  }
  return members;
}

bool is_netbox_member(const SampledMember& member) {
  return std::ranges::contains(netbox_only_keys, member.key);
}

bool is_own_member(const SampledMember& member) {
  if (member.key != "type") return is_one_of(member.key, {"cidr", "ip", "start"});
  return is_one_of(member.value,
                   {"vrf", "network", "allocation", "reservation", "vlan", "label", "field"});
}

bool is_address_member(const SampledMember& member) {
  return is_place(field_of(member.key)) &&
         read_address(member.value.substr(0, member.value.find_first_of("/ -"))).has_value();
}

bool mentions_netbox_key(std::string_view head) {
  return std::ranges::any_of(netbox_only_keys, [head](std::string_view key) {
    return head.contains('"' + std::string(key) + '"');
  });
}

}  // namespace

Match match_prefix_list(std::string_view head) {
  if (head.size() >= FormatReader::head_bytes) head = head.substr(0, head.rfind('\n'));
  std::size_t lines = 0;
  std::size_t networks = 0;
  bool is_first_a_network = false;
  bool has_header = false;
  while (!head.empty() && lines < sampled_prefix_lines) {
    const std::string_view line = base::trim(base::take_until(head, '\n'));
    if (line.empty() || line.starts_with("//")) continue;
    if (line.starts_with('#') || line.starts_with(';')) {
      has_header = has_header || (lines == 0 && is_commented_header(line));
      continue;
    }
    if (begins_with_network(base::trim(line.substr(0, line.find('#'))))) ++networks;
    if (++lines == 1) is_first_a_network = networks == 1;
  }
  if (networks > 0 && networks == lines && !has_header) return Match::certain;
  return is_first_a_network || networks > lines / 2 ? Match::possible : Match::none;
}

Match match_own_json(std::string_view head) {
  const std::string_view text = json_after_comments(head);
  if (text.empty()) return Match::none;
  const std::vector<SampledMember> members = first_members(text);
  if (std::ranges::any_of(members, is_netbox_member)) return Match::possible;
  if (std::ranges::any_of(members, is_own_member)) return Match::certain;
  const bool is_likely = std::ranges::any_of(members, is_address_member);
  return is_likely && !mentions_netbox_key(text) ? Match::likely : Match::possible;
}

Match match_netbox_json(std::string_view head) {
  const std::string_view text = json_after_comments(head);
  const std::vector<SampledMember> members = first_members(text);
  const bool is_api_error = members.size() == 1 && members.front().key == "detail";
  if (is_api_error || std::ranges::any_of(members, is_netbox_member)) return Match::certain;
  return mentions_netbox_key(text) ? Match::likely : Match::none;
}

std::unique_ptr<FormatReader> make_netbox_reader(std::string_view head) {
  if (!json_after_comments(head).empty() || !TableReader::is_table(head))
    return std::make_unique<NetboxReader>();
  return std::make_unique<TableReader>(TableReader::Dialect::netbox);
}

}  // namespace transfer
