#include "transfer/reader.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include "base/assert.hpp"
#include "transfer/dhcp_reader.hpp"
#include "transfer/document_reader.hpp"
#include "transfer/list_reader.hpp"
#include "transfer/netbox_reader.hpp"
#include "transfer/table_reader.hpp"
#include "transfer/values.hpp"

namespace transfer {

namespace {

constexpr std::array<std::pair<Format, std::string_view>, 10> format_words = {{
    {Format::automatic, "auto"},
    {Format::prefixes, "prefixes"},
    {Format::csv, "csv"},
    {Format::json, "json"},
    {Format::netbox, "netbox"},
    {Format::phpipam, "phpipam"},
    {Format::hosts, "hosts"},
    {Format::dnsmasq, "dnsmasq"},
    {Format::dhcpd, "dhcpd"},
    {Format::kea, "kea"},
}};

// Configurations have comments above it.
bool is_json(std::string_view head) {
  while (true) {
    head.remove_prefix(std::min(head.find_first_not_of(" \t\n"), head.size()));
    const bool is_long = head.starts_with("/*");
    if (!is_long && !head.starts_with("//") && !head.starts_with('#')) break;
    head.remove_prefix(std::min(head.find(is_long ? "*/" : "\n"), head.size()));
    if (is_long) head.remove_prefix(std::min<std::size_t>(2, head.size()));
  }
  return head.starts_with('{') || head.starts_with('[');
}

bool is_netbox(std::string_view head) {
  for (const std::string_view key : {"\"results\"", "\"fields\"", "\"prefix\"", "\"start_address\"",
                                     "\"dns_name\"", "\"nat_inside\""})
    if (head.find(key) != std::string_view::npos) return true;
  return false;
}

// A configuration by its first line that can be in no other file.
std::optional<Format> configuration_of(std::string_view head) {
  while (!head.empty()) {
    const std::size_t end = std::min(head.find('\n'), head.size());
    const std::string_view line = trimmed(head.substr(0, end));
    head.remove_prefix(std::min(end + 1, head.size()));
    if (line.starts_with("dhcp-host=") || line.starts_with("dhcp-range=")) return Format::dnsmasq;
    // "subnet 10.0.0.0 netmask 255.255.255.0 {", "host printer { hardware …"
    for (const std::string_view block : {"subnet ", "subnet6 ", "host ", "shared-network "})
      if (line.starts_with(block) && line.find('{') != line.npos) return Format::dhcpd;
  }
  return std::nullopt;
}

std::unique_ptr<FormatReader> make_reader(Format format, std::string_view head) {
  for (const FormatEntry& entry : formats())
    if (entry.format == format) return entry.make(head);
  switch (format) {
    case Format::prefixes: return std::make_unique<PrefixReader>();
    case Format::csv: return std::make_unique<TableReader>();
    case Format::json: return std::make_unique<JsonReader>();
    case Format::netbox:
      if (is_json(head) || !TableReader::is_table(head)) return std::make_unique<NetboxReader>();
      return std::make_unique<TableReader>(TableReader::Dialect::netbox);
    case Format::phpipam: return std::make_unique<TableReader>(TableReader::Dialect::phpipam);
    case Format::hosts: return std::make_unique<HostsReader>();
    case Format::dnsmasq: return std::make_unique<DnsmasqReader>();
    case Format::dhcpd: return std::make_unique<DhcpdReader>();
    case Format::kea: return std::make_unique<KeaReader>();
    default: break;
  }
  UNREACHABLE();
}

}  // namespace

std::string_view to_string(Format format) {
  for (const auto& [known, name] : format_words)
    if (known == format) return name;
  for (const FormatEntry& entry : formats())
    if (entry.format == format) return entry.name;
  UNREACHABLE();
}

std::optional<Format> parse_format(std::string_view text) {
  for (const auto& [format, name] : format_words)
    if (name == text) return format;
  for (const FormatEntry& entry : formats())
    if (entry.name == text) return entry.format;
  return std::nullopt;
}

Format recognise(std::string_view head) {
  for (const FormatEntry& entry : formats())
    if (!entry.is_binary && entry.match(head) == Match::certain) return entry.format;
  if (is_json(head)) {
    const bool is_kea = head.find("\"Dhcp4\"") != head.npos || head.find("\"Dhcp6\"") != head.npos;
    return is_kea ? Format::kea : is_netbox(head) ? Format::netbox : Format::json;
  }
  if (const auto configuration = configuration_of(head)) return *configuration;
  if (TableReader::is_table(head)) return Format::csv;
  for (std::string_view rest = head; !rest.empty();) {
    const std::size_t end = rest.find('\n');
    const std::string_view line = trimmed(rest.substr(0, end));
    rest.remove_prefix(end == rest.npos ? rest.size() : end + 1);
    if (line.empty() || line.front() == '#' || line.front() == ';') continue;
    if (line.starts_with("dhcp-") || line.find('=') != line.npos || DnsmasqReader::is_host(line))
      return Format::dnsmasq;
    const std::size_t blank = line.find_first_of(" \t");
    const std::string_view name = blank == line.npos ? "" : trimmed(line.substr(blank));
    const bool is_host = read_address(line.substr(0, blank)) && !name.empty() &&
                         !read_network(line.substr(0, line.find('#')));
    if (is_host) return Format::hosts;
    // A table without names for its columns is told so.
    const bool is_prefix = read_network(line.substr(0, line.find_first_of(",;\t"))) ||
                           read_network(line.substr(0, blank));  // "10.0.0.0/24 Office"
    return is_prefix || name.empty() ? Format::prefixes : Format::csv;
  }
  return Format::csv;
}

Reader::Reader(Format format, std::size_t rows_max, const CodePage* page, bool clears_empty)
    : format_(format), findings_(rows_max, clears_empty), text_reader_(page) {}

void Reader::feed(std::string_view bytes) {
  if (findings_.is_over()) return;
  std::string text;
  text_reader_.feed(bytes, text, findings_);
  read(text);
}

void Reader::finish() {
  std::string text;
  text_reader_.finish(text, findings_);
  read(text);
  if (!format_reader_) begin();
  if (!findings_.is_over()) format_reader_->finish(findings_);
}

void Reader::read(std::string_view text) {
  if (findings_.is_over() || text.empty()) return;
  if (format_reader_) return format_reader_->feed(text, findings_);
  // The format is told by just so much, whatever the pieces are.
  const std::size_t missing = FormatReader::head_bytes - head_.size();
  head_ += text.substr(0, missing);
  if (head_.size() < FormatReader::head_bytes) return;
  begin();
  if (text.size() > missing) format_reader_->feed(text.substr(missing), findings_);
}

void Reader::begin() {
  if (format_ == Format::automatic) format_ = recognise(head_);
  format_reader_ = make_reader(format_, head_);
  format_reader_->feed(std::exchange(head_, {}), findings_);
}

}  // namespace transfer
