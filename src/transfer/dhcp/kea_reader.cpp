// Reads the configuration of Kea's DHCPv4 and DHCPv6 servers.
#include <fmt/format.h>

#include <algorithm>
#include <boost/json/serialize.hpp>
#include <boost/json/string.hpp>
#include <set>
#include <utility>

#include "base/text.hpp"
#include "ipam/model/addresses/mac.hpp"
#include "transfer/dhcp/kea_parser.hpp"
#include "transfer/dhcp/kea_settings.hpp"
#include "transfer/dhcp/readers.hpp"
#include "transfer/dhcp/statements.hpp"
#include "transfer/dhcp/syntax.hpp"
#include "transfer/rows/fields.hpp"
#include "transfer/rows/secret_headings.hpp"
#include "transfer/text/limits.hpp"

namespace transfer::dhcp {
namespace {

// Returns whether the node or a descendant has a key that suggests a secret. The recursion is
// bounded because the parser limits the nesting.
bool has_secret(const KeaNode& node) {
  return is_secret_name(node.key) ||
         is_secret_value(secrecy_of_heading(node.key), kind_of_value(node.text)) ||
         std::ranges::any_of(node.children, [](const KeaNode* one) { return has_secret(*one); });
}

std::string serialized(const KeaNode& node) {
  const auto in_quotes = [](const std::string& text) {
    return boost::json::serialize(boost::json::string(text.data(), text.size()));
  };
  if (node.kind == KeaNode::Kind::null) return "null";
  if (node.kind == KeaNode::Kind::literal) return node.text;
  if (node.kind == KeaNode::Kind::string) return in_quotes(node.text);
  const bool is_map = node.kind == KeaNode::Kind::map;
  std::string members;
  for (const KeaNode* child : node.children)
    if (members.size() <= ipam::metadata_value_bytes_max)
      append(members, ",", (is_map ? in_quotes(child->key) + ":" : "") + serialized(*child));
  return is_map ? "{" + members + "}" : "[" + members + "]";
}

// Returns whether the server or shared network contains a subnet, directly or in a shared network.
bool has_kea_subnets(const KeaNode& node) {
  return std::ranges::any_of(node.children, [](const KeaNode* member) {
    if (is_one_of(member->key, {"subnet4", "subnet6"})) return !member->children.empty();
    return member->key == "shared-networks" &&
           std::ranges::any_of(member->children,
                               [](const KeaNode* one) { return has_kea_subnets(*one); });
  });
}

// Returns the DHCP options that any client class of the server sets. The global values of these
// options must not be copied to subnets. In Kea, a class option overrides a global option, but a
// subnet option would override the class option.
std::set<Setting> options_of_kea_classes(const KeaNode& server, ipam::Family family) {
  std::set<Setting> options;
  for (const KeaNode* member : server.children) {
    if (member->key != "client-classes") continue;
    for (const KeaNode* one : member->children)
      for (const KeaSetting& found : kea_settings_of(*one, family))
        if (!found.kind->in_kea(family).option_code.empty()) options.insert(found.kind->setting);
  }
  return options;
}

ipam::Metadata with_dhcp_settings(ipam::Metadata metadata, const Settings& settings) {
  for (const SettingKind& kind : setting_kinds)
    if (const std::string_view value = value_of(settings, kind.setting); !value.empty())
      metadata.insert_or_assign(std::string(kind.key), std::string(value));
  return metadata;
}

class KeaConfiguration {
 public:
  explicit KeaConfiguration(Findings& findings)
      : findings_(findings), inventory_(findings, dhcp_server_rules), includes_(findings) {}

  void feed(std::string_view text) {
    if (text_.size() + text.size() <= document_bytes_max)
      text_ += text;
    else
      findings_.stop(0, fmt::format("the document is larger than {} MiB",
                                    document_bytes_max >> 20));
  }

  void finish() {
    const std::string outer = findings_.source();
    KeaParser parser(findings_, includes_);
    const KeaNode& documents = parser.parse(text_);
    text_ = std::string();
    if (!findings_.is_over()) read_document(documents);
    findings_.set_source(outer);
    if (!inventory_.has_content()) includes_.refuse_if_unread();
    if (!inventory_.has_content() && findings_.error_count() == 0)
      findings_.refuse(0, "the file has no Kea subnets or reservations");
    inventory_.finish();
  }

 private:
  struct Level {
    RouterRank rank = RouterRank::of_server;
    std::optional<ipam::Prefix> subnet = {};
    std::string shared_network = {};
    bool is_ipv4 = true;
    Settings settings = {};  // The DHCP settings, including those inherited from the outer levels.
  };
  // The comment and the user context of a Kea object. The comment becomes the description, and the
  // members of the user context become metadata.
  struct Notes {
    std::string comment;
    std::vector<Field> fields = {};
  };

  // Attributes later errors and warnings to the node's file, and returns the node's line number.
  std::uint64_t at(const KeaNode& node) {
    if (*node.source != findings_.source()) findings_.set_source(*node.source);
    return node.line;
  }

  std::vector<const KeaNode*> maps_in(const KeaNode& list) {
    std::vector<const KeaNode*> maps;
    bool is_valid = list.kind == KeaNode::Kind::list || list.kind == KeaNode::Kind::null;
    for (const KeaNode* child : list.children) {
      if (child->kind == KeaNode::Kind::map) maps.push_back(child);
      if (child->kind != KeaNode::Kind::map && child->kind != KeaNode::Kind::null) is_valid = false;
    }
    if (is_valid) return maps;
    findings_.refuse(at(list), fmt::format("{} must be a list of objects", list.key));
    return {};
  }

  // Finds and reads the Dhcp4 and Dhcp6 sections. A response to config-get has the configuration in
  // "arguments", possibly inside a list.
  void read_document(const KeaNode& node) {
    for (const KeaNode* child : node.children) {
      if (child->key == "Dhcp4" || child->key == "Dhcp6")
        read_group(*child, {.is_ipv4 = child->key == "Dhcp4"}, {});
      else if (node.kind == KeaNode::Kind::list || child->key == "arguments")
        read_document(*child);
      else
        findings_.ignore(setting_name(child->key));
    }
  }

  // Adds the node's own DHCP settings to `level`, and marks them as imported. If ipam cannot
  // represent a value, the inherited value is still removed, because Kea would not use it either.
  void take_settings(const KeaNode& node, Level& level) {
    const ipam::Family family = level.is_ipv4 ? ipam::Family::ipv4 : ipam::Family::ipv6;
    const std::set<Setting> of_classes = options_of_kea_classes(node, family);
    const std::vector<KeaSetting> own = kea_settings_of(node, family);
    // Kea 3 allows an option once for each class. A copy of one value would override the others.
    std::set<Setting> unrepresentable;
    for (const KeaSetting& found : own)
      if (!found.value) unrepresentable.insert(found.kind->setting);
    for (KeaSetting found : own) {
      if (unrepresentable.contains(found.kind->setting)) found.value.reset();
      if (level.rank == RouterRank::of_client && !found.kind->applies_to_hosts) continue;
      if (of_classes.contains(found.kind->setting)) continue;
      level.settings[found.kind->setting] = found.value.value_or("");
      if (found.value) stored_.insert(found.node);
      if (found.value && found.node->text_of("always-send") == "true")
        findings_.ignore("always-send of an option");
    }
  }

  // Reads the top level of a DHCP server's configuration, or a shared network.
  void read_group(const KeaNode& node, Level level, std::initializer_list<std::string_view> known) {
    if (has_kea_subnets(node)) take_settings(node, level);
    read_level(node, level, known);
  }

  // Reads the members of a server, a shared network or a subnet. The members named in `known` are
  // skipped, because the caller reads them.
  void read_level(const KeaNode& node, const Level& level,
                  std::initializer_list<std::string_view> known) {
    for (const KeaNode* member : node.children) {
      const std::string& key = member->key;
      if (findings_.is_over()) return;
      if (key == "shared-networks") {
        for (const KeaNode* network : maps_in(*member)) {
          const std::string name =
              network->text_of("name").substr(0, 2 * ipam::metadata_value_bytes_max);
          read_group(*network, {RouterRank::of_group, {}, name, level.is_ipv4, level.settings},
                     {"name"});
        }
      } else if (key == "subnet4" || key == "subnet6") {
        for (const KeaNode* subnet : maps_in(*member)) read_subnet(*subnet, level);
      } else if (key == "reservations") {
        for (const KeaNode* host : maps_in(*member)) read_host(*host, level);
      } else if (key == "pools") {
        for (const KeaNode* pool : maps_in(*member)) read_pool(*pool, level);
      } else if (key == "pd-pools") {
        for (const KeaNode* pool : maps_in(*member))
          add_delegation(*pool, pool->text_of("prefix") + "/" + pool->text_of("prefix-len"), key);
      } else if (key == "option-data") {
        read_options(*member, level, level.subnet ? "option-data of a subnet" : "option-data");
      } else if (!is_one_of(key, known)) {
        read_other(*member, level);
      }
    }
  }

  void read_other(const KeaNode& member, const Level& level) {
    const std::string& key = member.key;
    if (!stored_.contains(&member)) findings_.ignore(setting_name(key));
    if (is_one_of(key, {"hosts-database", "hosts-databases", "config-control"}) &&
        !member.children.empty())
      findings_.warn(at(member), fmt::format("the subnets or reservations in the database of {} "
                                             "are not imported", key));
    if (key == "client-classes")
      for (const KeaNode* child : member.children)
        read_options_of(*child, level, RouterRank::of_client);
    add_servers(member, setting_name(key));
  }

  // Passes the strings of a setting to the inventory, which reserves their addresses. The recursion
  // is bounded because the parser limits the nesting.
  void add_servers(const KeaNode& node, std::string_view setting) {
    if (is_secret_name(node.key) || node.key == "comment") return;
    if (node.kind == KeaNode::Kind::string) inventory_.add_servers(at(node), setting, node.text);
    for (const KeaNode* child : node.children) add_servers(*child, setting);
  }

  void read_subnet(const KeaNode& node, Level level) {
    // Kea allows host bits, as in 192.0.2.1/24.
    const std::string text = node.text_of("subnet");
    const auto exact = read_network(text);
    const auto loose = read_interface(text);
    if (!exact && !(loose && loose->has_network))
      return findings_.refuse(at(node), "subnet: " + exact.error());
    Notes notes = notes_of(node);
    notes.fields.push_back({"", level.shared_network, "shared network"});
    level.rank = RouterRank::of_subnet;
    level.subnet = exact ? *exact : loose->network;
    take_settings(node, level);
    ipam::Metadata metadata = metadata_of_fields(std::move(notes.fields), nullptr, findings_);
    inventory_.add_network(at(node),
                           {.prefix = *level.subnet,
                            .description = notes.comment,
                            .metadata = with_dhcp_settings(std::move(metadata), level.settings),
                            .is_served = true});
    read_level(node, level, {"id", "subnet", "comment", "user-context"});
  }

  // Reads a pool, which Kea writes as "FIRST - LAST" or as a prefix.
  void read_pool(const KeaNode& node, const Level& level) {
    const std::string text = node.text_of("pool");
    if (text.contains('/') && !text.contains('-')) {
      const auto block = read_interface(text);
      if (!block) return findings_.refuse(at(node), "pool: " + block.error());
      const ipam::Address last = block->has_network ? block->network.last() : block->address;
      inventory_.add_pool(at(node), {{block->address, last}});
    } else if (const auto range = read_range(text)) {
      inventory_.add_pool(at(node), {*range});
    } else {
      findings_.refuse(at(node), "pool: " + range.error());
    }
    read_options_of(node, level, RouterRank::of_pool);
    for (const KeaNode* member : node.children) {
      if (is_one_of(member->key, {"pool", "option-data"})) continue;
      findings_.ignore(setting_name(member->key) + " of a pool");
    }
  }

  void add_delegation(const KeaNode& node, const std::string& text, const std::string& setting) {
    const auto block = read_interface(text);
    if (!block) return findings_.refuse(at(node), fmt::format("{}: {}", setting, block.error()));
    const ipam::Address last = block->has_network ? block->network.last() : block->address;
    inventory_.add_delegation(at(node), {{block->address, last}, setting});
  }

  void read_host(const KeaNode& node, Level level) {
    Notes notes = notes_of(node);
    std::string hostname = node.text_of("hostname"), mac;
    std::vector<std::string> addresses;
    level.rank = RouterRank::of_client;
    // Inherited settings are not copied to the host, because in ipam a host also inherits them from
    // its network.
    level.settings.clear();
    take_settings(node, level);
    for (const KeaNode* member : node.children) {
      const std::string& key = member->key;
      if (key == "ip-address" || key == "ip-addresses") {
        addresses.push_back(member->text);
        for (const KeaNode* address : member->children) addresses.push_back(address->text);
      } else if (key == "hw-address") {
        mac = ipam::parse_mac(member->text).value_or(member->text);
      } else if (is_one_of(key, {"duid", "client-id", "circuit-id", "flex-id"})) {
        if (notes.fields.size() < columns_max) notes.fields.push_back({"", member->text, key});
      } else if (key == "prefixes") {
        for (const KeaNode* prefix : member->children)
          add_delegation(*prefix, prefix->text, "prefixes of a host");
      } else if (key == "option-data") {
        read_options(*member, level, "option-data of a host");
        for (const KeaNode* option : member->children)
          if (hostname.empty() && is_option(*option, level, "host-name", "12"))
            hostname = option->text_of("data");
      } else if (!is_one_of(key, {"hostname", "comment", "user-context"})) {
        if (!stored_.contains(member)) findings_.ignore(setting_name(key) + " of a host");
        add_servers(*member, setting_name(key) + " of a host");
      }
    }
    // config-get writes 0.0.0.0 for a host without an address.
    std::erase_if(addresses, [](const auto& text) { return text.empty() || text == "0.0.0.0"; });
    if (addresses.empty()) return findings_.ignore("host without a fixed address");
    ipam::RowHints hints;
    ipam::Metadata metadata = metadata_of_fields(std::move(notes.fields), &hints, findings_);
    const Host host{.name = hostname,
                    .identifiers = mac,
                    .description = notes.comment,
                    .kind = Host::Kind::declaration,
                    .metadata = with_dhcp_settings(std::move(metadata), level.settings),
                    .is_site_derived = hints.derives(ipam::site_key)};
    for (const std::string& text : addresses) {
      if (findings_.is_over()) return;
      if (const auto range = read_range_ends(at(node), text, text, findings_))
        inventory_.add_host(node.line, range->first, host);
    }
  }

  static bool is_option(const KeaNode& option, const Level& level, std::string_view name,
                        std::string_view code) {
    return level.is_ipv4 && option.text_of("never-send") != "true" &&
           is_kea_option(option, name, code);
  }

  void read_options_of(const KeaNode& node, Level level, RouterRank rank) {
    level.rank = rank;
    for (const KeaNode* member : node.children)
      if (member->key == "option-data") read_options(*member, level, "option-data");
  }

  void read_options(const KeaNode& list, const Level& level, const std::string& ignored_kind) {
    for (const KeaNode* option : maps_in(list)) {
      const bool is_router = is_option(*option, level, "routers", "3");
      if (!is_router && !stored_.contains(option)) findings_.ignore(ignored_kind);
      if (option->text_of("data").size() > record_bytes_max) {
        findings_.refuse(at(*option), fmt::format("the option has more than {} bytes of data",
                                                  record_bytes_max));
        continue;
      }
      const bool has_addresses = is_router ||
                                 is_option(*option, level, "domain-name-servers", "6") ||
                                 is_option(*option, level, "ntp-servers", "42");
      for (const std::string& value : kea_option_values(*option, has_addresses)) {
        if (is_router)
          add_router_option(at(*option), value, level.rank, level.subnet, inventory_);
        else
          inventory_.add_servers(at(*option), ignored_kind, value);
      }
    }
  }

  Notes notes_of(const KeaNode& node) {
    Notes notes{node.text_of("comment")};
    for (const KeaNode* member : node.children) {
      if (member->key != "user-context") continue;
      for (const KeaNode* note : member->children) {
        const bool is_plain = note->kind != KeaNode::Kind::map && note->kind != KeaNode::Kind::list;
        std::string text = is_plain ? note->text : serialized(*note);
        if (has_secret(*note))
          findings_.ignore("user-context with a secret");
        else if (note->key == "comment" && notes.comment.empty())
          notes.comment = std::move(text);
        else if (notes.fields.size() < 2 * ipam::metadata_entries_max)
          notes.fields.push_back({"", std::move(text), note->key});
        else
          findings_.ignore("user-context, for which metadata has no room");
      }
    }
    return notes;
  }

  Findings& findings_;
  Inventory inventory_;
  Includes includes_;
  std::string text_;
  std::set<const KeaNode*> stored_;  // The members and options that became DHCP settings.
};

}  // namespace

Match match_kea(std::string_view head) {
  std::string_view rest = head;
  while (const std::size_t bytes = kea_blank_bytes(rest)) rest.remove_prefix(bytes);
  const std::initializer_list<std::string_view> examples = {"Kea DHCP", "kea-dhcp", "\"Dhcp4\"",
                                                            "\"Dhcp6\""};
  if (rest.empty()) return match_comments(head, examples);
  if (!starts_with_any(rest, {"{", "[", "<?include"})) return Match::none;
  bool has_keys = false;
  while (!rest.empty()) {
    std::size_t bytes = std::max<std::size_t>(kea_blank_bytes(rest), 1);
    if (rest.front() == '"') {
      while (bytes < rest.size() && rest[bytes] != '"') bytes += rest[bytes] == '\\' ? 2 : 1;
      bytes = std::min(bytes + 1, rest.size());
      if (starts_with_any(rest, {"\"Dhcp4\"", "\"Dhcp6\""})) {
        const std::string_view after = rest.substr(bytes);
        if (after.substr(kea_blank_bytes(after)).starts_with(':')) return Match::certain;
      }
      has_keys = true;
    }
    if (rest.starts_with("<?include")) return Match::certain;
    rest.remove_prefix(bytes);
  }
  return has_keys ? Match::none : match_comments(head, examples);
}

std::unique_ptr<FormatReader> make_kea(std::string_view /*head*/) {
  return std::make_unique<ParserReader<KeaConfiguration>>();
}

}  // namespace transfer::dhcp
