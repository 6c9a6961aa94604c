// Reads dhcpd.conf(5) and dhcpd.leases(5), which share one grammar. Keywords ignore letter case.
#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <utility>

#include "ipam/model/addresses/mac.hpp"
#include "ipam/model/timestamp.hpp"
#include "transfer/dhcp/dhcpd_host_scopes.hpp"
#include "transfer/dhcp/dhcpd_lexer.hpp"
#include "transfer/dhcp/includes.hpp"
#include "transfer/dhcp/lease_records.hpp"
#include "transfer/dhcp/readers.hpp"
#include "transfer/dhcp/statements.hpp"
#include "transfer/dhcp/syntax.hpp"
#include "transfer/documents/document_reader.hpp"

namespace transfer::dhcp {
namespace {

// Detects a missing semicolon. Returns a keyword that should begin a new statement but occurs in
// the middle of this one. Returns "" if there is no such keyword.
std::string misplaced_keyword(const Statement& statement) {
  const std::string first = statement.keyword(0);
  if (is_one_of(first, {"if", "elsif", "else", "set", "log", "execute", "match"})) return "";
  const bool has_name = is_one_of(first, {"option", "host", "group", "shared-network", "key"});
  const bool has_only_values = is_one_of(first, {"hardware", "fixed-address", "fixed-address6"}) ||
                               statement.keyword(1) == "routers";
  for (std::size_t i = has_name ? 2 : 1; i < statement.words.size(); ++i) {
    std::string word = statement.keyword(i);
    if (is_one_of(word, {"range", "range6", "fixed-address", "fixed-address6", "include"}) ||
        (statement.end == '{' && is_one_of(word, {"subnet", "subnet6", "host"})) ||
        (is_one_of(word, {"option", "hardware"}) && has_only_values) ||
        (word == "option" && statement.keyword(i + 1) == "routers"))
      return word;
  }
  return "";
}

// Removes the case labels of a switch statement, and rewrites "supersede routers" and the like as
// "option routers".
void normalize(Statement& statement) {
  auto& words = statement.words;
  const auto is_label_end = [](const Statement::Word& word) {
    return !word.is_quoted && word.text.ends_with(':');
  };
  if (is_one_of(statement.keyword(0), {"case", "default", "default:"})) {
    const auto label_end = std::find_if(words.rbegin(), words.rend(), is_label_end);
    words.erase(words.begin(), label_end.base());
  }
  if (!is_one_of(statement.keyword(0), {"supersede", "default", "prepend", "append"})) return;
  if (statement.keyword(1) == "option")
    words.erase(words.begin());
  else
    words.front().text = "option";
}

class DhcpdParser {
 public:
  explicit DhcpdParser(Findings& findings)
      : findings_(findings), inventory_(findings, dhcp_server_rules), includes_(findings) {}

  void feed(std::string_view text) { parse(lexer_, text, 0); }
  void finish() {
    end_file(lexer_, 0);
    for (const auto& [name, block] : dynamic_hosts_) add_host(block);
    scopes_.finish();
    if (!inventory_.has_content()) includes_.refuse_if_unread();
    inventory_.finish();
  }

 private:
  struct Block {
    // The content of an opaque block, such as a key, is not read and not reported.
    enum class Kind : std::uint8_t { other, opaque, host, lease, association };
    Kind kind = Kind::other;
    std::uint64_t line = 0;
    RouterRank rank = RouterRank::of_server;
    std::optional<ipam::Prefix> subnet = {};
    std::string shared_network = {};
    Lease lease = {};
    // The following members are used for a host declaration.
    std::string label = {}, hostname = {}, ddns_hostname = {};
    // Each of these two strings is a list separated by spaces.
    std::string hardware = {}, client_ids = {};
    std::vector<std::string> addresses = {};
    bool is_dynamic = false;  // True for a host that was created through OMAPI.
  };
  using Kind = Block::Kind;

  // Parses the statements in `text`. `depth` is the number of blocks that were already open at the
  // start of the current file, which may be an included file.
  void parse(DhcpdLexer& lexer, std::string_view text, std::size_t depth) {
    while (!findings_.is_over()) {
      auto statement = lexer.next(text);
      if (!statement) break;
      take(*statement);
      if (statement->end != '}') continue;
      if (blocks_.size() > depth)
        end_block();
      else
        findings_.refuse(statement->line, "this } has no matching {");
    }
    if (lexer.is_too_long()) refuse_unterminated(lexer);
  }

  void end_file(const DhcpdLexer& lexer, std::size_t depth) {
    if (lexer.is_inside_statement()) refuse_unterminated(lexer);
    if (blocks_.size() > depth)
      findings_.stop(blocks_.back().line,
                     "a block that begins here is not closed; check whether the file is truncated");
  }

  void refuse_unterminated(const DhcpdLexer& lexer) {
    findings_.stop(lexer.statement_line(), "a statement that begins here is not terminated: check "
                                           "for a missing semicolon or quotation mark");
  }

  const Block& current() const { return blocks_.empty() ? top_ : blocks_.back(); }

  void take(Statement& statement) {
    if (current().kind != Kind::opaque) {
      normalize(statement);
      if (const std::string word = misplaced_keyword(statement); !word.empty()) {
        findings_.refuse(statement.line, fmt::format("a semicolon is missing before {:?}", word));
        statement.words.clear();
      }
    }
    if (statement.end == '{') return begin_block(statement);
    if (statement.words.empty()) return;
    // Inside an opaque block, only the statements with addresses are read. They name a failover
    // peer or the name servers of a zone.
    if (current().kind == Kind::opaque) {
      if (is_one_of(statement.keyword(0), {"address", "peer", "primary", "secondary", "primary6",
                                           "secondary6"}))
        add_servers(statement, "a failover or zone declaration");
      return;
    }
    if (current().kind == Kind::lease)
      return read_lease_statement(statement, blocks_.back().lease, findings_);
    if (current().kind == Kind::association) return;
    if (current().kind == Kind::host && read_host_statement(statement, blocks_.back())) return;
    read_statement(statement);
  }

  void begin_block(const Statement& header) {
    if (blocks_.size() >= nesting_max)
      return findings_.stop(header.line, fmt::format("blocks are nested more than {} levels deep",
                                                     nesting_max));
    const Block& outer = current();
    Block block{.line = header.line,
                .rank = RouterRank::of_client,
                .subnet = outer.subnet,
                .shared_network = outer.shared_network};
    const std::string name = header.keyword(0);
    if (outer.kind == Kind::opaque || outer.kind == Kind::lease) {
      block.kind = Kind::opaque;
    } else if (is_one_of(name, {"key", "zone", "failover", "option", "iaprefix"})) {
      block.kind = Kind::opaque;
      findings_.ignore(name);
    } else if (name == "subnet" || name == "subnet6") {
      begin_subnet(header, block);
    } else if (name == "pool" || name == "pool6") {
      block.rank = RouterRank::of_pool;
    } else if (name == "group" || name == "shared-network") {
      block.rank = RouterRank::of_group;
      if (name != "group")
        block.shared_network = header.text(1).substr(0, 2 * ipam::metadata_value_bytes_max);
    } else if (name == "host") {
      block.kind = Kind::host;
      block.label = header.text(1);
    } else if (name == "lease" || name == "iaaddr") {
      block.kind = Kind::lease;
      block.addresses.emplace_back(header.text(1));
      if (header.words.size() < 2)
        findings_.stop(header.line, "this is the lease file of a DHCP client: import the lease "
                                    "file of the server instead");
    } else if (is_one_of(name, {"ia-na", "ia-ta", "ia-pd"})) {
      block.kind = Kind::association;
    }
    blocks_.push_back(std::move(block));
    scopes_.begin_block(header);
  }

  void begin_subnet(const Statement& header, Block& block) {
    block.rank = RouterRank::of_subnet;
    block.subnet.reset();
    const bool has_netmask = header.keyword(2) == "netmask";
    if (has_netmask && header.text(1) == "0.0.0.0" && header.text(3) == "0.0.0.0")
      return findings_.ignore("subnet of all addresses");
    const auto prefix =
        has_netmask ? read_network(header.text(1), header.text(3)) : read_network(header.joined(1));
    if (!prefix) return findings_.refuse(header.line, prefix.error());
    block.subnet = *prefix;
    inventory_.add_network(header.line, {.prefix = *prefix,
                                         .metadata = {{"shared network", block.shared_network}},
                                         .is_served = true});
  }

  void end_block() {
    Block block = std::move(blocks_.back());
    blocks_.pop_back();
    if (block.is_dynamic)
      replace_dynamic_host(std::move(block));
    else if (block.kind == Kind::host || block.kind == Kind::lease)
      add_host(block);
    scopes_.end_block();
  }

  // The lease file is append-only, so the last declaration of a host is the valid one.
  void replace_dynamic_host(Block block) {
    const std::string name = block.label;
    if (block.addresses.empty())
      dynamic_hosts_.erase(name);
    else
      dynamic_hosts_.insert_or_assign(name, std::move(block));
  }

  static Host host_of(const Block& block) {
    // If a host declaration has no hostname, its label is used as the name.
    const bool has_hostname = !block.hostname.empty();
    Host host{.name = has_hostname ? block.hostname : block.label,
              .identifiers = block.hardware,
              .origin = has_hostname ? Origin::configured : Origin::made_up,
              .kind = Host::Kind::declaration,
              .metadata = {{"client-id", block.client_ids}}};
    if (block.label != host.name) host.label = block.label;
    if (block.ddns_hostname != host.name) host.aliases = block.ddns_hostname;
    return host;
  }

  // Adds a host or a lease.
  void add_host(const Block& block) {
    if (block.addresses.empty()) findings_.ignore("host without a fixed address");
    for (const std::string& text : block.addresses) {
      if (findings_.is_over()) return;
      if (!text.contains(':') && !consists_of(text, "0123456789./")) {
        findings_.ignore("host whose fixed address is a name");
        findings_.warn(block.line, fmt::format("the fixed address {:?} is a name, which ipam does "
                                               "not resolve: allocate its address manually",
                                               text.substr(0, ipam::hostname_bytes_max)));
      } else if (const auto range = read_range_ends(block.line, text, text, findings_)) {
        if (block.kind == Kind::lease) {
          inventory_.add_lease(block.line, range->first, block.lease);
        } else {
          inventory_.add_host(block.line, range->first, host_of(block));
          scopes_.add_host(range->first);
        }
      }
    }
  }

  // Reads a statement inside a host declaration into `block`. Returns false if the statement is not
  // a host property, such as the MAC address or the hostname.
  bool read_host_statement(const Statement& statement, Block& block) {
    const std::string name = statement.keyword(0);
    const std::string option = name == "option" ? statement.keyword(1) : "";
    const std::string& last = statement.words.back().text;
    if (name == "hardware") {
      append(block.hardware, " ", ipam::parse_mac(last).value_or(last));
    } else if (name == "fixed-address" || name == "fixed-address6") {
      for (std::size_t i = 1; i < statement.words.size(); ++i)
        block.addresses.emplace_back(statement.text(i));
      if (block.addresses.size() > columns_max)
        findings_.stop(block.line, fmt::format("the host has more than {} addresses", columns_max));
    } else if (name == "host-identifier" || name == "uid" || option == "dhcp-client-identifier") {
      append(block.client_ids, " ", last);
    } else if (option == "host-name" && statement.words.size() == 3) {
      block.hostname = last;
    } else if (name == "ddns-hostname" && statement.words.size() == 2) {
      block.ddns_hostname = last;
    } else if (name == "dynamic" || name == "deleted") {
      block.is_dynamic = true;
    } else {
      return false;
    }
    return true;
  }

  void read_statement(const Statement& statement) {
    const std::string name = statement.keyword(0);
    if (name == "include") return include(statement);
    if (name == "range" || name == "range6") return read_pool(statement);
    if (name == "prefix6" || name == "fixed-prefix6") return read_delegation(statement);
    if (name == "fixed-address" || name == "fixed-address6")
      return findings_.refuse(statement.line, name + " must be directly inside a host declaration");
    const std::string option = name == "option" ? statement.keyword(1) : "";
    if (is_one_of(option, {"routers", "dhcp.routers"}) && statement.keyword(2) != "code") {
      for (std::size_t i = 2; i < statement.words.size(); ++i)
        if (statement.text(i) != "=")
          add_router_option(statement.line, statement.words[i].text, current().rank,
                            current().subnet, inventory_);
      return;
    }
    const std::string setting =
        option.empty() ? setting_name(name) : "option " + setting_name(option);
    if (!scopes_.read(statement)) findings_.ignore(setting);
    if (name.starts_with("ldap-server"))
      findings_.warn(statement.line, "the subnets and hosts in LDAP are not imported");
    add_servers(statement, setting);
  }

  void add_servers(const Statement& statement, std::string_view setting) {
    if (is_secret_name(statement.keyword(0)) || is_secret_name(setting)) return;
    for (const Statement::Word& word : statement.words)
      inventory_.add_servers(statement.line, setting, word.text);
  }

  // Reads a pool in one of these forms:
  //   range [dynamic-bootp] FIRST [LAST]
  //   range6 FIRST LAST
  //   range6 PREFIX [temporary]
  //   range6 ADDRESS temporary (which means a /64)
  void read_pool(Statement statement) {
    auto& words = statement.words;
    const bool is_temporary = statement.keyword(words.size() - 1) == "temporary";
    if (is_temporary) words.pop_back();
    const std::size_t first = statement.keyword(1) == "dynamic-bootp" ? 2 : 1;
    if (first >= words.size())
      return findings_.refuse(statement.line, "the range statement has no addresses");
    std::string block = statement.joined(first);
    if (is_temporary && !block.contains('/')) block += "/64";
    if (block.contains('/')) {
      const auto parsed = read_interface(block);
      if (!parsed) return findings_.refuse(statement.line, parsed.error());
      const Range all{parsed->network.base, parsed->network.last()};
      if (block.ends_with('/')) return findings_.refuse(statement.line, "the prefix has no length");
      return inventory_.add_pool(statement.line, {.range = all, .is_filler = is_temporary});
    }
    if (words.size() > first + 2)
      return findings_.refuse(statement.line, "the range statement has more than two addresses: "
                                              "check for a missing semicolon");
    if (const auto range =
            read_range_ends(statement.line, words[first].text, words.back().text, findings_))
      inventory_.add_pool(statement.line, {*range});
  }

  // Reads "prefix6 FIRST LAST /LENGTH" and "fixed-prefix6 PREFIX".
  void read_delegation(const Statement& statement) {
    const std::string name = statement.keyword(0);
    const bool is_pool = name == "prefix6";
    const auto last = read_interface(statement.joined(is_pool ? 2 : 1));
    if (!last) return findings_.refuse(statement.line, last.error());
    const std::string end = ipam::to_string(last->has_network ? last->network.last()
                                                              : last->address);
    const std::string start =
        is_pool ? std::string(statement.text(1)) : ipam::to_string(last->address);
    if (const auto range = read_range_ends(statement.line, start, end, findings_))
      inventory_.add_delegation(statement.line, {*range, name});
  }

  void include(const Statement& statement) {
    includes_.read_file(statement.joined(1), statement.line, [this](std::string_view text) {
      DhcpdLexer lexer;
      const std::size_t depth = blocks_.size();
      parse(lexer, text, depth);
      end_file(lexer, depth);
    });
  }

  Findings& findings_;
  Inventory inventory_;
  HostScopes scopes_{inventory_};
  Includes includes_;
  DhcpdLexer lexer_;
  Block top_;
  std::vector<Block> blocks_;
  std::map<std::string, Block> dynamic_hosts_;
};

Match match_statement(const Statement& statement) {
  const std::string name = statement.keyword(0);
  const std::string second = statement.keyword(1);
  const std::size_t count = statement.words.size();
  if (statement.end == '{') {
    const bool is_signature =
        (name == "subnet" && statement.keyword(2) == "netmask") ||
        (count == 2 && is_one_of(name, {"subnet6", "shared-network", "ia-na", "ia-pd"})) ||
        (name == "lease" && ipam::parse_address(second));
    if (is_signature) return Match::certain;
    return name == "host" && count == 2 ? Match::likely : Match::none;
  }
  if ((name == "hardware" && second == "ethernet" && count == 3) ||
      (count == 2 && is_one_of(name, {"fixed-address", "fixed-address6", "default-lease-time",
                                      "max-lease-time", "ddns-update-style", "server-duid",
                                      "authoring-byte-order"})))
    return Match::certain;
  const bool is_typical =
      (name == "include" && count == 2 && statement.words[1].is_quoted) ||
      (name == "option" && is_one_of(second, {"routers", "domain-name", "domain-name-servers"}));
  return is_typical ? Match::likely : Match::none;
}

}  // namespace

Match match_dhcpd(std::string_view head) {
  const std::vector<std::string_view> lines = content_lines(head);
  if (lines.empty())
    return match_comments(head, {"ISC dhcpd", "dhcpd.conf", "dhcpd.leases", "hardware ethernet"});
  // A file that begins like XML or JSON is not dhcpd.conf, even if it quotes such a configuration
  // in a comment or an element.
  if (starts_with_any(lines.front(), {"<", "{", "[", "/"})) return Match::none;
  Match best = Match::none;
  DhcpdLexer lexer;
  while (const auto statement = lexer.next(head))
    best = std::max(best, match_statement(*statement));
  return best;
}

std::unique_ptr<FormatReader> make_dhcpd(std::string_view /*head*/) {
  return std::make_unique<ParserReader<DhcpdParser>>();
}

}  // namespace transfer::dhcp
