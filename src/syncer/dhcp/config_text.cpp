#include "syncer/dhcp/config_text.hpp"

#include <algorithm>
#include <utility>

#include "base/text.hpp"
#include "ipam/model/addresses/mac.hpp"
#include "syncer/dhcp/kea_host.hpp"
#include "transfer/dhcp/dhcpd_lexer.hpp"
#include "transfer/dhcp/kea_parser.hpp"
#include "transfer/export/dhcp_writer.hpp"

namespace syncer::dhcp {
namespace {

constexpr std::ptrdiff_t mac_colons = 5;
constexpr std::string_view token_ends = " \t\r\n\"#/,;{}[]?=";

std::size_t string_bytes(std::string_view text) {
  std::size_t end = 1;
  while (end < text.size() && text[end] != '"' && text[end] != '\n')
    end += text[end] == '\\' ? 2 : 1;
  return std::min(end + 1, text.size());
}

// Visits each word, quoted string and punctuation mark outside comments. Kea's comment syntax is
// used, because it also covers the comments of dhcpd and dnsmasq.
void visit_tokens(std::string_view text, const std::function<void(std::string_view)>& visit) {
  while (!text.empty()) {
    std::size_t bytes = transfer::dhcp::kea_blank_bytes(text);
    if (bytes == 0) {
      bytes = text.front() == '"'
                  ? string_bytes(text)
                  : std::clamp<std::size_t>(text.find_first_of(token_ends), 1, text.size());
      visit(text.substr(0, bytes));
    }
    text.remove_prefix(bytes);
  }
}

bool is_quoted(std::string_view token) {
  return token.size() >= 2 && token.front() == '"' && token.back() == '"';
}

std::string_view unquoted(std::string_view token) {
  return is_quoted(token) ? token.substr(1, token.size() - 2) : token;
}

// Only the keys count, because the value of an option can look like a MAC address. The file is not
// parsed as JSON, which would take several times as long and fail at an include.
std::vector<FileHost> hosts_of_kea(std::string_view text) {
  struct Members {
    std::string_view mac = {};
    std::string_view duid = {};
    std::string_view address = {};
  };
  std::vector<FileHost> hosts;
  std::vector<Members> open(1);
  std::string_view key;
  std::string_view previous;
  visit_tokens(text, [&](std::string_view token) {
    Members& members = open.back();
    if (token.starts_with(':')) {
      key = unquoted(previous);
    } else if (token == "{") {
      open.emplace_back();
    } else if (token == "}" && open.size() > 1) {
      const auto family = members.address.contains(':') ? ipam::Family::ipv6 : ipam::Family::ipv4;
      KeaHost host = kea_host_of(family, members.mac, members.duid, {members.address});
      if (!host.identifier.value.empty())
        hosts.push_back({std::move(host.identifier.value), host.first_address()});
      open.pop_back();
    } else if (is_quoted(token) && (previous == ":" || previous == "[")) {
      if (key == "hw-address") members.mac = unquoted(token);
      if (key == "duid") members.duid = unquoted(token);
      if (key == "ip-address" || key == "ip-addresses") members.address = unquoted(token);
    }
    previous = token;
  });
  return hosts;
}

// In the files of dhcpd and dnsmasq, the first IP address after a MAC address belongs to its host.
std::vector<FileHost> hosts_of_others(std::string_view text) {
  std::vector<FileHost> hosts;
  bool is_boot_file = false;  // The name of a boot file can look like a MAC address.
  visit_tokens(text, [&](std::string_view token) {
    if (std::exchange(is_boot_file, token == "filename") && is_quoted(token)) return;
    if (std::ranges::count(token, ':') == mac_colons) {
      if (auto mac = ipam::parse_mac(unquoted(token))) hosts.push_back({*std::move(mac)});
    } else if (!hosts.empty() && hosts.back().address.empty() &&
               ipam::parse_address(unquoted(token))) {
      hosts.back().address = unquoted(token);
    }
  });
  return hosts;
}

}  // namespace

std::vector<FileHost> hosts_in(std::string_view text) {
  while (const std::size_t bytes = transfer::dhcp::kea_blank_bytes(text)) text.remove_prefix(bytes);
  // A line of dnsmasq can begin with an IPv6 address in brackets, but has no braces.
  const bool is_kea = text.starts_with('[') && text.contains('{');
  std::vector<FileHost> hosts = is_kea ? hosts_of_kea(text) : hosts_of_others(text);
  std::ranges::sort(hosts);
  return hosts;
}

bool has_boot_statements(std::string_view text) {
  transfer::dhcp::DhcpdLexer lexer;
  while (const auto statement = lexer.next(text))
    if (transfer::dhcp::find_dhcpd_setting(statement->keyword(0)) != nullptr) return true;
  return false;
}

std::vector<std::string> left_out_in(std::string_view text) {
  using transfer::dhcp::left_out_comment;
  std::vector<std::string> comments;
  for (const std::string_view line : base::split_list(text, "\n"))
    if (line.starts_with(left_out_comment))
      comments.emplace_back(line.substr(left_out_comment.size()));
  return comments;
}

std::optional<std::string> with_includes_replaced(
    std::string_view configuration,
    const std::function<std::optional<std::string>(std::string_view)>& replacement_of) {
  std::string result;
  std::size_t copied = 0;
  bool follows_include = false;
  visit_tokens(configuration, [&](std::string_view token) {
    const auto replacement =
        follows_include && is_quoted(token) ? replacement_of(unquoted(token)) : std::nullopt;
    if (replacement) {
      const auto quote = static_cast<std::size_t>(token.data() - configuration.data());
      result += configuration.substr(copied, quote + 1 - copied);
      result += *replacement;
      copied = quote + token.size() - 1;
    }
    follows_include = base::lower_case(token) == "include";
  });
  if (copied == 0) return std::nullopt;
  result += configuration.substr(copied);
  return result;
}

}  // namespace syncer::dhcp
