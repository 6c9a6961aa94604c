// Reads a file of dhcpd as declarations. A host gets the statements of its groups, and everything
// else is an opaque statement. The main configuration is read too, because it decides whether the
// names of host declarations reach clients, and because it can declare the same hosts.
#include <fmt/format.h>

#include <deque>
#include <iterator>
#include <map>
#include <utility>

#include "base/text.hpp"
#include "ipam/model/addresses/mac.hpp"
#include "syncer/dhcp/comparison/declarations.hpp"
#include "transfer/dhcp/dhcpd_lexer.hpp"
#include "transfer/dhcp/includes.hpp"
#include "transfer/dhcp/syntax.hpp"
#include "transfer/export/dhcp_settings.hpp"
#include "transfer/rows/skipped_addresses.hpp"
#include "transfer/text/json_text.hpp"

namespace syncer::dhcp {
namespace {

constexpr const char* label_setting = "use-host-decl-names";

// A repeated setting is on if any of its values is.
bool is_switched_on(const OpaqueSettings& settings, const char* name) {
  const std::string flags = settings.contains(name) ? base::lower_case(settings.at(name)) : "";
  return flags.contains("on") || flags.contains("true");
}

std::string words_from(const transfer::dhcp::Statement& statement, std::size_t index) {
  std::string text;
  for (; index < statement.words.size(); ++index)
    transfer::dhcp::append(text, " ", statement.text(index));
  return text;
}

// dhcpd reads each part of an address as a decimal number, even with leading zeros.
std::string dhcpd_address(std::string_view word) {
  std::string address;
  for (const std::string_view part : base::split(word, ".")) {
    const auto number = base::parse_integer<unsigned>(part);
    if (!number) return std::string(word);
    transfer::dhcp::append(address, ".", std::to_string(*number));
  }
  return address;
}

// Returns the value of `next-server` or `filename`.
std::string boot_value(const transfer::dhcp::Statement& statement) {
  const std::string text = words_from(statement, 1);
  if (text.empty()) return R"("")";
  return statement.keyword(0) == "next-server" ? dhcpd_address(text) : text;
}

class DhcpdScopes {
 public:
  DhcpdScopes(std::string_view file, const Surroundings& around) : file_(file), around_(around) {
    findings_.options().read_include = around.read_file;
  }

  ParsedDeclarations read() {
    Scope& top = scopes_.emplace_back();
    findings_.set_source("the main configuration");
    parse(around_.dhcpd, top);
    if (!has_read_file_) parse_file(top);
    if (!findings_.errors().empty()) {
      const transfer::ReadError& error = findings_.errors().front();
      return std::unexpected(
          fmt::format("{}, line {}: {}", error.source, error.position, error.text));
    }
    for (const Scope& scope : scopes_)
      if (!scope.is_in_file && scope.keyword != "host") note_naming(scope);
    for (const Scope& scope : scopes_)
      if (scope.keyword == "host") add_host(scope);
    for (const Scope& scope : scopes_) {
      if (!scope.is_in_file || scope.keyword == "host" || scope.passes_to_hosts) continue;
      for (const auto& [name, text] : scope.settings)
        all_.push_back({.name = transfer::is_secret_name(name) || text.empty()
                                    ? name
                                    : fmt::format("{} {}", name, text)});
    }
    return std::move(all_);
  }

 private:
  using Statement = transfer::dhcp::Statement;
  struct Scope {
    Scope* parent = nullptr;
    std::size_t depth = 0;
    bool is_in_file = false;
    std::string keyword = {};
    std::string label = {};
    OpaqueSettings settings = {};
    bool passes_to_hosts = false;  // True for a group whose settings are reported with its hosts.

    bool is_within(const Scope& outer) const {
      return this == &outer || (parent != nullptr && parent->is_within(outer));
    }
  };

  void parse_file(Scope& outer) {
    has_read_file_ = true;
    const std::string source = findings_.source();
    findings_.set_source("the file");
    parse(file_, scopes_.emplace_back(Scope{&outer, outer.depth, true}));
    findings_.set_source(source);
  }

  void parse(std::string_view text, Scope& outer) {
    transfer::dhcp::DhcpdLexer lexer;
    Scope* scope = &outer;
    while (const auto statement = lexer.next(text)) {
      if (findings_.is_over()) return;
      take(*statement, *scope);
      if (statement->end == '{') {
        if (scope->depth >= transfer::nesting_max)
          return findings_.stop(statement->line, "blocks are nested too deeply");
        scope = &scopes_.emplace_back(Scope{scope, scope->depth + 1, scope->is_in_file,
                                            statement->keyword(0), words_from(*statement, 1)});
        if (scope->keyword == "subnet")
          if (const auto prefix = transfer::read_network(statement->text(1), statement->text(3)))
            subnets_.emplace(prefix->base, std::pair(*prefix, scope));
      } else if (statement->end == '}') {
        if (scope == &outer) return findings_.stop(statement->line, "this } has no matching {");
        scope = scope->parent;
      }
    }
    if (lexer.is_inside_statement() || scope != &outer)
      findings_.stop(lexer.statement_line(), "a statement or a block does not end");
  }

  void take(const Statement& statement, Scope& scope) {
    if (statement.words.empty()) return;
    std::string name = base::lower_case(statement.text(0));
    if (statement.end == '{') {
      if (name != "host" && name != "group")
        add_setting(scope.settings, words_from(statement, 0), "{...}");
    } else if (name == "include") {
      include(statement, scope);
    } else if (transfer::dhcp::find_dhcpd_setting(name) != nullptr) {
      scope.settings[name] = boot_value(statement);  // The last of these statements wins.
    } else {
      const bool has_long_name = name == "option" || name == "hardware";
      if (has_long_name) name += ' ' + statement.keyword(1);
      add_setting(scope.settings, name == "option host-name" ? hostname_setting : name,
                  words_from(statement, has_long_name ? 2 : 1));
    }
    for (const Statement::Word& word : statement.words)
      if (name != label_setting && word.text.contains("host-decl-name")) evaluates_labels_ = true;
  }

  // An unreadable include of the main configuration is left for dhcpd's checker to report.
  void include(const Statement& statement, Scope& scope) {
    const std::string path = statement.joined(1);
    if (!has_read_file_ && around_.is_file && around_.is_file(path)) return parse_file(scope);
    bool is_read = false;
    includes_.read_file(path, statement.line, [&](std::string_view text) {
      is_read = true;
      parse(text, scope);
    });
    if (!is_read && scope.is_in_file) findings_.stop(statement.line, path + " cannot be read");
  }

  void note_naming(const Scope& scope) {
    for (const char* const name : {hostname_setting, "get-lease-hostnames"})
      if (scope.settings.contains(name)) add_setting(naming_, name, scope.settings.at(name));
    if (!transfer::is_one_of(scope.keyword, {"", "group", "subnet", "shared-network"}) &&
        is_switched_on(scope.settings, label_setting))
      may_send_any_label_ = true;
  }

  // Returns the subnet that contains the address, or else the top level.
  const Scope& subnet_of(std::string_view text) const {
    const auto address = ipam::parse_address(text);
    const auto after = address ? subnets_.upper_bound(*address) : subnets_.begin();
    if (after == subnets_.begin()) return scopes_.front();
    const auto& [prefix, scope] = std::prev(after)->second;
    return prefix.contains(*address) ? *scope : scopes_.front();
  }

  // dhcpd treats all subnets of a shared network as one link.
  std::string link_of(std::string_view address) const {
    const Scope& subnet = subnet_of(address);
    for (const Scope* one = &subnet; one != nullptr; one = one->parent)
      if (one->keyword == "shared-network") return one->label;
    return subnet.label;
  }

  // Returns whether dhcpd sends the name of the declaration. The blocks around the host come first,
  // then classes and pools, and then the subnet of the address, even if the host is outside it.
  bool sends_label(const Scope& host, std::string_view address) const {
    const Scope& subnet = subnet_of(address);
    for (const Scope* one = &host; !subnet.is_within(*one); one = one->parent)
      if (one->settings.contains(label_setting))
        return is_switched_on(one->settings, label_setting);
    if (may_send_any_label_) return true;
    for (const Scope* one = &subnet; one != nullptr; one = one->parent)
      if (one->settings.contains(label_setting))
        return is_switched_on(one->settings, label_setting);
    return false;
  }

  // Returns the boot settings of the groups around the file's include. The import copies them to
  // the hosts, where they change nothing.
  static std::shared_ptr<const OpaqueSettings> outer_boot_settings(const Scope& host) {
    OpaqueSettings found;
    for (const Scope* one = host.parent; one != nullptr; one = one->parent)
      if (one->keyword == "group" && one->is_in_file != host.is_in_file)
        for (const auto& setting : one->settings)
          if (transfer::dhcp::find_dhcpd_setting(setting.first) != nullptr) found.insert(setting);
    return found.empty() ? nullptr : std::make_shared<const OpaqueSettings>(std::move(found));
  }

  // Adds one declaration for each fixed address of the host.
  void add_host(const Scope& scope) {
    Declaration host{.kind = Declaration::Kind::host,
                     .name = scope.label,
                     .own = scope.settings,
                     .inherited = outer_boot_settings(scope),
                     .is_outside = !scope.is_in_file};
    OpaqueSettings naming;
    for (const Scope* one = &scope; one != nullptr; one = one->parent)
      if (one->settings.contains(hostname_setting))
        naming.emplace(hostname_setting, one->settings.at(hostname_setting));
    for (Scope* one = scope.parent; one != nullptr; one = one->parent) {
      if (one->keyword != "group" || one->is_in_file != scope.is_in_file) continue;
      host.own.insert(one->settings.begin(), one->settings.end());
      one->passes_to_hosts = true;
    }
    naming.insert(naming_.begin(), naming_.end());
    host.own.erase(label_setting);
    if (evaluates_labels_) host.own["host-decl-name"] = scope.label;
    if (const auto mac = host.own.extract("hardware ethernet"); !mac.empty())
      host.name = ipam::parse_mac(mac.mapped()).value_or(mac.mapped());
    const auto addresses = host.own.extract("fixed-address");
    const auto add_at = [&](std::string address) {
      Declaration& one = all_.emplace_back(host);
      if (naming.contains(hostname_setting))
        one.own[hostname_setting] = naming.at(hostname_setting);
      else if (sends_label(scope, address))
        one.own[hostname_setting] = scope.label;
      else if (is_switched_on(naming, "get-lease-hostnames"))
        one.own[hostname_setting] = "(from DNS)";
      if (!address.empty()) add_setting(one.own, address_setting, address);
      one.link = link_of(address);
      one.place = std::move(address);
    };
    if (addresses.empty() || addresses.mapped().empty()) return add_at("");
    for (const std::string_view word : base::split_list(addresses.mapped(), " "))
      add_at(dhcpd_address(word));
  }

  const std::string_view file_;
  const Surroundings& around_;
  transfer::Findings findings_{0};
  transfer::dhcp::Includes includes_{findings_};
  std::deque<Scope> scopes_;
  // How any block of the main configuration names clients. A subnet, class or condition can apply
  // to a host without enclosing it.
  OpaqueSettings naming_;
  bool may_send_any_label_ = false;  // True if a class, pool or condition turns on label_setting.
  std::map<ipam::Address, std::pair<ipam::Prefix, const Scope*>> subnets_;  // By first address.
  bool has_read_file_ = false;
  bool evaluates_labels_ = false;  // True if an expression uses the name of a host declaration.
  Declarations all_;
};

}  // namespace

ParsedDeclarations dhcpd_declarations(std::string_view text, const Surroundings& around) {
  return DhcpdScopes(text, around).read();
}

}  // namespace syncer::dhcp
