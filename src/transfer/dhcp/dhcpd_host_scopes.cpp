#include "transfer/dhcp/dhcpd_host_scopes.hpp"

#include <algorithm>
#include <set>
#include <utility>

#include "base/assert.hpp"
#include "transfer/dhcp/syntax.hpp"

namespace transfer::dhcp {
namespace {

// Returns the metadata value from which the export writes an equivalent statement. There is none
// for an expression, for a server's name, or for a file whose name is "none" or has a space.
std::optional<std::string> boot_metadata_of(const Statement& statement, Setting setting) {
  if (statement.words.size() != 2) return std::nullopt;
  const Statement::Word& word = statement.words[1];
  std::optional<std::string> value;
  if (setting == Setting::boot_file) {
    if (word.is_quoted && !word.is_binary) value = parse_setting(setting, word.text);
    if (value != word.text) return std::nullopt;
  } else if (!word.is_quoted && consists_of(word.text, "0123456789.")) {
    if (const auto address = read_address(word.text))
      value = parse_setting(setting, ipam::to_string(*address));
  }
  if (value && value->empty()) return "none";
  return value;
}

}  // namespace

void HostScopes::begin_block(const Statement& header) {
  const std::string name = header.keyword(0);
  if (is_one_of(name, {"subnet", "subnet6", "shared-network"}))
    for (Scope& outer : scopes_) outer.kind = Scope::Kind::other;
  Scope& scope = scopes_.emplace_back(Scope{.first_host = hosts_.size()});
  if (is_one_of(name, {"host", "group"})) scope.kind = Scope::Kind::hosts;
  if (is_one_of(name, {"if", "elsif", "else", "switch"})) scope.kind = Scope::Kind::condition;
}

void HostScopes::end_block() {
  ASSERT(scopes_.size() > 1);
  pass_to_hosts(scopes_.back());
  scopes_.pop_back();
}

bool HostScopes::read(const Statement& statement) {
  const auto scope = std::find_if(scopes_.rbegin(), scopes_.rend(), [](const Scope& one) {
    return one.kind != Scope::Kind::condition;
  });
  const bool is_conditional = scope != scopes_.rbegin();
  const std::string name = statement.keyword(0);
  if (name == "use-host-decl-names" && !is_conditional)
    scope->own.sends_label = is_one_of(statement.keyword(1), {"on", "true"});
  const SettingKind* const kind = find_dhcpd_setting(name);
  if (kind == nullptr) return false;
  auto value = is_conditional ? std::nullopt : boot_metadata_of(statement, kind->setting);
  if (!scope->own.boot.insert_or_assign(kind, std::move(value)).second)
    inventory_.findings().ignore(name);
  return true;
}

void HostScopes::add_host(const ipam::Address& address) { hosts_.push_back({address}); }

// Inner blocks end first, so a host keeps the value that it already has.
void HostScopes::pass_to_hosts(const Scope& scope) {
  const bool is_of_hosts = scope.kind == Scope::Kind::hosts;
  const std::size_t first = is_of_hosts ? scope.first_host : hosts_.size();
  for (const auto& [kind, value] : scope.own.boot) {
    bool is_taken = false;
    for (std::size_t i = first; i < hosts_.size(); ++i)
      if (hosts_[i].address.family == ipam::Family::ipv4)
        is_taken = hosts_[i].effective.boot.emplace(kind, value).second || is_taken;
    if (!is_taken || !value) inventory_.findings().ignore(std::string(kind->dhcpd_name));
  }
  if (!scope.own.sends_label) return;
  if (!is_of_hosts && *scope.own.sends_label) sends_labels_ = true;
  for (std::size_t i = first; i < hosts_.size(); ++i)
    if (!hosts_[i].effective.sends_label) hosts_[i].effective.sends_label = scope.own.sends_label;
}

void HostScopes::finish() {
  pass_to_hosts(scopes_.front());
  // If declarations share an address, the first one supplies the name and the MAC address.
  std::set<ipam::Address> seen;
  for (const auto& [address, effective] : hosts_) {
    if (!seen.insert(address).second) continue;
    ipam::Metadata metadata;
    for (const auto& [kind, value] : effective.boot)
      if (value) metadata.emplace(std::string(kind->key), *value);
    inventory_.complete_host(address, metadata, effective.sends_label.value_or(sends_labels_));
  }
}

}  // namespace transfer::dhcp
