// Reads a file of dhcpd as declarations. A host gets the statements of its groups, and everything
// else is an opaque statement. The main configuration is read too, because it decides whether the
// names of host declarations reach clients, and because it can declare the same hosts.
#include <fmt/format.h>

#include <deque>
#include <utility>

#include "base/text.hpp"
#include "ipam/model/addresses/mac.hpp"
#include "syncer/dhcp/comparison/declarations.hpp"
#include "transfer/dhcp/dhcpd_lexer.hpp"
#include "transfer/dhcp/includes.hpp"
#include "transfer/dhcp/syntax.hpp"
#include "transfer/rows/skipped_addresses.hpp"
#include "transfer/text/json_text.hpp"

namespace syncer::dhcp {
namespace {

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
      return base::fail(fmt::format("{}, line {}: {}", error.source, error.position, error.text));
    }
    for (const Scope& scope : scopes_)
      if (!scope.is_in_file && scope.keyword != "host")
        for (const char* const name : {hostname_setting, "get-lease-hostnames"})
          if (scope.settings.contains(name)) add_setting(naming_, name, scope.settings.at(name));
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
    } else {
      const bool has_long_name = name == "option" || name == "hardware";
      if (has_long_name) name += ' ' + statement.keyword(1);
      add_setting(scope.settings, name == "option host-name" ? hostname_setting : name,
                  words_from(statement, has_long_name ? 2 : 1));
    }
    for (const Statement::Word& word : statement.words)
      if (name != "use-host-decl-names" && word.text.find("host-decl-name") != std::string::npos)
        evaluates_labels_ = true;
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

  // Adds one declaration for each fixed address of the host.
  void add_host(const Scope& scope) {
    Declaration host{.kind = Declaration::Kind::host,
                     .name = scope.label,
                     .own = scope.settings,
                     .is_outside = !scope.is_in_file};
    OpaqueSettings naming;
    for (const Scope* one = &scope; one != nullptr; one = one->parent)
      for (const char* const name : {"use-host-decl-names", hostname_setting})
        if (one->settings.contains(name)) naming.emplace(name, one->settings.at(name));
    for (Scope* one = scope.parent; one != nullptr; one = one->parent) {
      if (one->keyword != "group" || one->is_in_file != scope.is_in_file) continue;
      host.own.insert(one->settings.begin(), one->settings.end());
      one->passes_to_hosts = true;
    }
    naming.insert(naming_.begin(), naming_.end());
    const auto is_on = [&naming](const char* name) {
      const std::string flags = base::lower_case(naming[name]);
      return flags.find("on") != std::string::npos || flags.find("true") != std::string::npos;
    };
    host.own.erase("use-host-decl-names");
    if (naming.contains(hostname_setting))
      host.own[hostname_setting] = naming.at(hostname_setting);
    else if (is_on("use-host-decl-names"))
      host.own[hostname_setting] = scope.label;
    else if (is_on("get-lease-hostnames"))
      host.own[hostname_setting] = "(from DNS)";
    if (evaluates_labels_) host.own["host-decl-name"] = scope.label;
    if (const auto mac = host.own.extract("hardware ethernet"); !mac.empty())
      host.name = ipam::parse_mac(mac.mapped()).value_or(mac.mapped());
    const auto addresses = host.own.extract("fixed-address");
    if (addresses.empty() || addresses.mapped().empty()) return all_.push_back(std::move(host));
    for (const std::string_view word : base::split_list(addresses.mapped(), " ")) {
      all_.push_back(host);
      all_.back().place = dhcpd_address(word);
      add_setting(all_.back().own, address_setting, all_.back().place);
    }
  }

  const std::string_view file_;
  const Surroundings& around_;
  transfer::Findings findings_{0};
  transfer::dhcp::Includes includes_{findings_};
  std::deque<Scope> scopes_;
  // How any block of the main configuration names clients. A subnet, class or condition can apply
  // to a host without enclosing it.
  OpaqueSettings naming_;
  bool has_read_file_ = false;
  bool evaluates_labels_ = false;  // True if an expression uses the name of a host declaration.
  Declarations all_;
};

}  // namespace

ParsedDeclarations dhcpd_declarations(std::string_view text, const Surroundings& around) {
  return DhcpdScopes(text, around).read();
}

}  // namespace syncer::dhcp
