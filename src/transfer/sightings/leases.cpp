// Reads the lease files of Kea, dnsmasq, ISC DHCP and Windows DHCP as observed hosts.
#include <algorithm>
#include <map>
#include <utility>

#include "base/text.hpp"
#include "ipam/model/addresses/duid.hpp"
#include "ipam/model/addresses/mac.hpp"
#include "ipam/model/timestamp.hpp"
#include "transfer/dhcp/dnsmasq_lexer.hpp"
#include "transfer/dhcp/lease_records.hpp"
#include "transfer/dhcp/syntax.hpp"
#include "transfer/sightings/parsers.hpp"
#include "transfer/syntax/csv_records.hpp"
#include "transfer/syntax/lines.hpp"
#include "transfer/syntax/xml_tree.hpp"
#include "transfer/tables/cell_values.hpp"

namespace transfer::sightings {
namespace {

// Collects the leases of a lease file. The file is an append-only log, so the last record of an
// address replaces all earlier records.
class LeaseLog {
 public:
  explicit LeaseLog(Findings& findings) : findings_(findings) {}

  void add(std::uint64_t line, std::string_view address_text, const Lease& lease) {
    const auto address = ipam::parse_address(address_text);
    if (!address) return skip(line, "the lease has no valid IP address");
    SeenHost host{*address, ipam::parse_mac(lease.mac).value_or(""), lease.hostname};
    if (!host.mac.empty() && !ipam::is_interface_mac(host.mac)) host.mac.clear();
    if (host.hostname.ends_with('.')) host.hostname.pop_back();
    if (address->family == ipam::Family::ipv6)
      host.duid = ipam::parse_duid(lease.client_id).value_or("");
    const bool is_active = !lease.has_ended(findings_.options().now);
    latest_.insert_or_assign(*address, Latest{line, is_active, std::move(host)});
  }

  // A server that crashed or is still writing leaves an incomplete record. Its client is unknown,
  // so the file no longer shows that any host has gone.
  void skip(std::uint64_t line, const std::string& problem) {
    findings_.warn(line, problem + ". It was skipped, so the import frees no address");
    findings_.ignore(std::string(unreadable_lease));
  }

  void finish(const TakeHost& take) {
    for (auto& entry : latest_) {
      if (entry.second.is_active)
        take(entry.second.line, std::move(entry.second.host));
      else
        findings_.ignore("lease that is not active");
    }
  }

 private:
  struct Latest {
    std::uint64_t line = 0;
    bool is_active = false;
    SeenHost host;
  };

  Findings& findings_;
  std::map<ipam::Address, Latest> latest_;
};

// After an invalid record, this continues with the next line, so that an unclosed quote cannot hide
// the later leases.
void visit_lease_rows(std::string_view text, char separator, const auto& visit) {
  CsvRecord record;
  for (std::uint64_t line = 1; !text.empty();) {
    CsvRecords records(separator);
    std::string_view rest = text;
    if (!records.next(rest, record) && !records.finish(record)) return;
    record.line = line;
    if (!record.is_empty()) visit(record);
    do {
      base::take_until(text, '\n');
      ++line;
    } while (record.error.empty() && text.size() > rest.size());
  }
}

std::string_view cell_named(const CsvRecord& record, const std::vector<std::string>& header,
                            std::string_view name) {
  for (std::size_t at = 0; at < std::min(header.size(), record.cells.size()); ++at)
    if (base::equal_ignoring_case(header[at], name)) return base::trim(record.cells[at]);
  return {};
}

// A server cannot offer a declined address, because an unknown host uses it. The client in the
// record is not that host.
Lease as_declined(const Lease& lease) { return {.end_seconds = lease.end_seconds}; }

void read_kea_record(const CsvRecord& record, const std::vector<std::string>& header, LeaseLog& log,
                     Findings& findings) {
  const auto cell = [&](std::string_view name) { return cell_named(record, header, name); };
  Lease lease;
  lease.end_seconds = base::parse_integer<std::uint64_t>(cell("expire"));
  if (!record.error.empty() || record.cells.size() < header.size() || !lease.end_seconds)
    return log.skip(record.line, "this line is not a complete lease of Kea");
  if (is_one_of(cell("lease_type"), {"2", "IA_PD"})) return findings.ignore("delegated prefix");
  if (is_one_of(cell("lease_type"), {"1", "IA_TA"})) return findings.ignore("temporary address");
  if (cell("valid_lifetime") == dhcp::kea_infinite_lifetime) lease.end_seconds.reset();
  lease.is_cancelled = dhcp::is_ended_kea_lease(cell("state"), cell("valid_lifetime"));
  lease.mac = cell("hwaddr");
  lease.hostname = cell("hostname");
  lease.client_id = cell("duid");
  if (!lease.is_cancelled && dhcp::is_declined_kea_lease(cell("state"))) lease = as_declined(lease);
  log.add(record.line, cell("address"), lease);
}

bool begins_dhcpd_lease(const dhcp::Statement& statement) {
  return statement.end == '{' && statement.keyword(0) == "lease" && statement.words.size() == 2;
}

// `field` returns a property of the lease by its name, which is the same in CSV and in XML. IPv6
// leases have no state.
void read_windows_lease(std::uint64_t line, const auto& field, LeaseLog& log, Findings& findings) {
  if (base::equal_ignoring_case(field("AddressType"), "IATA"))
    return findings.ignore("temporary address");
  Lease lease{std::string(field("HostName")), std::string(field("ClientId")),
              std::string(field("ClientDuid"))};
  const std::string state = base::lower_case(field("AddressState"));
  lease.is_cancelled = !is_one_of(state, {"", "active", "activereservation"});
  const std::string_view time = field("LeaseExpiryTime");
  if (!time.empty() && !state.ends_with("reservation")) {
    std::string exact(time);
    std::ranges::replace(exact, ' ', 'T');
    auto end = ipam::parse_rfc3339(exact);
    if (!end) end = latest_time_of(time);
    if (end)
      lease.end_seconds = static_cast<std::uint64_t>(std::max<ipam::TimeMs>(*end, 0)) / 1000;
    else
      findings.warn(line, "a LeaseExpiryTime could not be read, so only the state was checked");
  }
  log.add(line, field("IPAddress"), state == "declined" ? as_declined(lease) : lease);
}

bool is_windows_lease_element(std::string_view parent, std::string_view name) {
  return parent == "Lease" ||
         is_one_of(name, {"IPv4", "IPv6", "Scopes", "Scope", "Leases", "Lease"});
}

void read_windows_xml(std::string_view text, LeaseLog& log, Findings& findings) {
  const auto root = devices::read_xml_tree(text, is_windows_lease_element,
                                           [](const devices::XmlValue&) {}, findings);
  if (!root) return;
  bool has_leases = false;
  for (const devices::XmlElement& family : root->children)
    for (const devices::XmlElement& scope : family["Scopes"].children)
      for (const devices::XmlElement& lease : scope["Leases"].children) {
        const auto field = [&](std::string_view name) -> std::string_view {
          return lease[name].text;
        };
        read_windows_lease(lease.line, field, log, findings);
        has_leases = true;
      }
  if (!has_leases) findings.warn(0, "the file has no leases: run Export-DhcpServer with -Leases");
}

// Returns the separator if the text is a CSV file of Windows leases. It depends on the locale.
std::optional<char> windows_csv_separator(std::string_view text) {
  for (devices::Lines lines(text); lines.next();) {
    const std::string line = base::lower_case(base::trim(lines.text()));
    if (line.empty() || line.starts_with('#') || line.starts_with("sep=")) continue;
    const std::vector<std::string_view> names = base::split_list(line, ",;\t\"");
    const auto has = [&](std::string_view name) { return std::ranges::contains(names, name); };
    const std::size_t at = line.find_first_of(",;\t");
    if (at != line.npos && has("ipaddress") && (has("addressstate") || has("leaseexpirytime")))
      return line[at];
    break;
  }
  return std::nullopt;
}

void read_windows_csv(std::string_view text, char separator, LeaseLog& log, Findings& findings) {
  std::vector<std::string> header;
  visit_lease_rows(text, separator, [&](const CsvRecord& record) {
    const auto field = [&](std::string_view name) { return cell_named(record, header, name); };
    if (dhcp::starts_with_any(record.cells.front(), {"#", "sep="})) return;
    if (!cell_named(record, record.cells, "IPAddress").empty() &&
        !ipam::parse_address(field("IPAddress")))
      header = record.cells;
    else if (!record.error.empty() || record.cells.size() < header.size())
      log.skip(record.line, "this line is not a complete lease of Windows DHCP");
    else
      read_windows_lease(record.line, field, log, findings);
  });
}

}  // namespace

bool is_kea_lease_file(std::string_view text) {
  for (devices::Lines lines(text); lines.next();) {
    if (base::trim(lines.text()).empty()) continue;
    const std::vector<std::string_view> names = base::split_list(lines.text(), ", \"");
    return names.size() > 2 && names[0] == "address" &&
           std::ranges::contains(names, "valid_lifetime") && std::ranges::contains(names, "expire");
  }
  return false;
}

void parse_kea_leases(std::string_view text, Findings& findings, const TakeHost& take) {
  LeaseLog log(findings);
  std::vector<std::string> header;
  visit_lease_rows(text, ',', [&](const CsvRecord& record) {
    // The header can occur more than once, because Kea's lease cleanup leaves several files that
    // users may concatenate.
    if (record.cells.front() == "address")
      header = record.cells;
    else
      read_kea_record(record, header, log, findings);
  });
  log.finish(take);
}

bool is_dnsmasq_lease_file(std::string_view text) {
  for (devices::Lines lines(text); lines.next();)
    if (lines.text().starts_with("duid ") || !dhcp::dnsmasq_lease_words(lines.text()).empty())
      return true;
  return false;
}

void parse_dnsmasq_leases(std::string_view text, Findings& findings, const TakeHost& take) {
  LeaseLog log(findings);
  for (devices::Lines lines(text); lines.next(findings);) {
    const std::string_view line = base::trim(lines.text());
    if (line.empty() || dhcp::starts_with_any(line, {"#", "duid ", "vendorclass ", "agent-info "}))
      continue;
    const std::vector<std::string_view> words = dhcp::dnsmasq_lease_words(line);
    if (words.empty())
      log.skip(lines.number(), "this line is not a complete lease of dnsmasq");
    else if (words[1].starts_with('T'))
      findings.ignore("temporary address");
    else
      log.add(lines.number(), words[2], dhcp::dnsmasq_lease(words));
  }
  log.finish(take);
}

bool is_dhcpd_lease_file(std::string_view text) {
  dhcp::DhcpdLexer lexer;
  while (const auto statement = lexer.next(text))
    if (begins_dhcpd_lease(*statement) ||
        is_one_of(statement->keyword(0), {"authoring-byte-order", "ia-na", "ia-pd"}) ||
        (statement->keyword(0) == "server-duid" && statement->words.back().is_quoted))
      return true;
  return false;
}

void parse_dhcpd_leases(std::string_view text, Findings& findings, const TakeHost& take) {
  LeaseLog log(findings);
  dhcp::DhcpdLexer lexer;
  dhcp::Statement block;  // The statement that opened the outermost open block.
  Lease lease;
  bool is_abandoned = false;
  std::size_t depth = 0;
  const auto skip_block = [&](std::uint64_t line, const std::string& problem) {
    log.skip(line, problem);
    depth = 0;
  };
  const std::string incomplete = "the record that begins here is not complete";
  while (auto statement = lexer.next(text)) {
    if (depth > 0 && begins_dhcpd_lease(*statement)) skip_block(block.line, incomplete);
    if (statement->end == '{') {
      if (depth++ > 0) continue;
      block = *std::move(statement);
      lease = {};
      is_abandoned = false;
    } else if (statement->end == ';') {
      if (depth != 1 || !begins_dhcpd_lease(block) || statement->words.empty()) continue;
      if (statement->keyword(statement->keyword(0) == "binding" ? 2 : 0) == "abandoned")
        is_abandoned = true;
      Findings problems(0);
      dhcp::read_lease_statement(*statement, lease, problems);
      if (problems.errors().empty()) continue;
      log.skip(statement->line, problems.errors().front().text);
      block.words.clear();
    } else if (depth == 0 || !statement->words.empty()) {
      skip_block(statement->line, "the record that ends here lacks a semicolon or a {");
    } else if (--depth == 0 && begins_dhcpd_lease(block)) {
      log.add(block.line, block.text(1), is_abandoned ? as_declined(lease) : lease);
    } else if (depth == 0 && block.keyword(0).starts_with("ia-")) {
      findings.ignore("IPv6 lease");
    }
  }
  if (depth > 0 || lexer.is_inside_statement())
    log.skip(depth > 0 ? block.line : lexer.statement_line(), incomplete);
  log.finish(take);
}

bool is_windows_lease_file(std::string_view text) {
  return devices::xml_root_name(text) == "DHCPServer" || windows_csv_separator(text);
}

void parse_windows_leases(std::string_view text, Findings& findings, const TakeHost& take) {
  LeaseLog log(findings);
  if (const auto separator = windows_csv_separator(text))
    read_windows_csv(text, *separator, log, findings);
  else
    read_windows_xml(text, log, findings);
  log.finish(take);
}

}  // namespace transfer::sightings
