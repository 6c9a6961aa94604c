#include "cli/piped/records.hpp"

#include <fmt/format.h>

#include "cli/common/table.hpp"
#include "cli/piped/columns.hpp"
#include "ipam/model/attributes.hpp"

namespace cli::piped {
namespace {

// Returns a line for each pair of a title and a key.
std::string members(const boost::json::object& object,
                    std::initializer_list<std::pair<const char*, const char*>> titled_keys) {
  std::string text;
  for (const auto& [title, key] : titled_keys) text += line(title, text_of(object, key));
  return text;
}

}  // namespace

std::string line(std::string_view title, std::string_view value) {
  return value.empty() ? "" : fmt::format("{}: {}\n", title, printable(value));
}

std::string lines(const std::vector<Column>& columns, const boost::json::object& record) {
  std::string text;
  for (const Column& column : columns) text += line(column.title, column.text(record));
  return text;
}

std::string new_host(const boost::json::object& host) {
  return released_host(host) + members(host, {{"Network", "network_id"},
                                              {"Hostname", "hostname"},
                                              {"Name", "name"},
                                              {"Expires", "expires_at"}});
}

std::string host(const boost::json::object& host) {
  std::string text = released_host(host);
  for (const auto& [title, key] : {std::pair{"Network", "network_id"},
                                   {"Hostname", "hostname"},
                                   {"Name", "name"},
                                   {"Description", "description"},
                                   {"Comments", "comments"},
                                   {"Tags", "tags"},
                                   {"Owner", "owner"},
                                   {"MAC", "mac"},
                                   {"Metadata", "metadata"},
                                   {"Status", "status"},
                                   {"Allocated", "allocated_at"},
                                   {"Expires", "expires_at"},
                                   {"Released", "released_at"},
                                   {"Fence", "fence"}})
    text += line(title, text_of(host, key));
  for (const ipam::Attribute& one : ipam::attributes)  // The list above has the older ones.
    if (one.since > 2) text += line(one.label, text_of(host, one.name));
  return text;
}

std::string released_host(const boost::json::object& host) {
  return line(text_of(host, "end_ip").empty() ? "IP" : "IP range", address_text(host)) +
         line("ID", text_of(host, "id"));
}

std::string address(const boost::json::object& address, const std::string& inferred_vrf,
                    const boost::json::array& holders, const std::string& others) {
  std::string text = line("IP", text_of(address, "ip")) + line("Status", address_status(address));
  if (const auto* const network = client::member(address, "network").if_object())
    text +=
        line("Network", fmt::format("{} ({})", text_of(*network, "id"), text_of(*network, "cidr")));
  text += line("VRF", inferred_vrf);
  text += line("Quarantine until", text_of(address, "quarantine_ends_at"));
  text += line("Vacated through", text_of(client::member(address, "vacated"), "last_day"));
  if (const auto* const range = client::member(address, "reservation").if_object())
    text += line("Reservation", fmt::format("{} ({}) {}", text_of(*range, "id"),
                                            reserved_text(*range), text_of(*range, "reason")));
  if (const auto* const seen = client::member(address, "observation").if_object())
    text += line("Observation", sighting_text(*seen)) +
            line("Observed hostname", text_of(*seen, "hostname"));
  if (!holders.empty()) text += render_table(allocation_columns(), holders);
  const boost::json::object seen = client::object_of(client::member(address, "observation"));
  text += line("Other addresses of this host", others) + line("Vendor", vendor_text(seen)) +
          line("Same MAC as", same_mac_text(seen));
  for (const boost::json::value& stay : client::objects_of(client::member(address, "clients"))) {
    const std::string name = text_of(stay, "hostname");
    text += line("Client", (name.empty() ? "" : name + ' ') + client_text(stay.get_object()));
  }
  return text;
}

std::string network(const boost::json::object& network) {
  return members(network, {{"ID", "id"}, {"CIDR", "cidr"}}) +
         line("VRF", text_unless("vrf", "default")(network)) +
         members(network, {{"Description", "description"}, {"Tags", "tags"}}) +
         line("Status", text_unless("status", "active")(network)) +
         members(network, {{"Gateway", "gateway"},
                           {"Strategy", "strategy"},
                           {"Quarantine", "quarantine_seconds"},
                           {"Threshold", "threshold_percent"},
                           {"Pool", "pool"},
                           {"Comments", "comments"},
                           {"Metadata", "metadata"},
                           {"Parent", "parent_id"},
                           {"Allocations that moved into it", "moved_allocations"}});
}

std::string vrf(const boost::json::object& vrf) {
  return members(vrf, {{"ID", "id"}, {"Name", "name"}, {"Description", "description"}});
}

std::string reservation(const boost::json::object& reservation) {
  return members(reservation, {{"ID", "id"},
                               {"Network", "network_id"},
                               {"Start", "start"},
                               {"End", "end"},
                               {"Reason", "reason"},
                               {"Tags", "tags"},
                               {"Metadata", "metadata"}});
}

std::string site(const boost::json::object& site) {
  std::string text = members(site, {{"Site", "name"}, {"Description", "description"}});
  for (const auto& entry : client::object_of(client::member(site, "metadata")))
    text += line(printable(entry.key()), client::view_of(entry.value()));
  const boost::json::value& totals = client::member(site, "totals");
  if (totals.is_object())
    text += '\n' + render_table(totals_columns("Site"), boost::json::array(1, totals));
  return text;
}

std::string misfits_line(const boost::json::object& misfits) {
  std::string text = text_of(misfits, "total");
  if (text != "0") text += fmt::format(" (filter: {})", text_of(misfits, "filter"));
  return line("Objects that do not fit", text);
}

std::string new_token(const boost::json::object& token) {
  return members(token, {{"ID", "id"}, {"Name", "name"}, {"Role", "role"}}) +
         line("VRFs", named_vrfs(token)) + line("Groups", text_of(token, "groups")) +
         line("Expires", or_never(token, "expires_at")) + line("Secret", text_of(token, "secret")) +
         "Keep the secret: it is not shown again.\n";
}

std::string caller(const boost::json::object& caller, const VrfNames& names,
                   const std::optional<std::string>& network, const std::string& target) {
  std::string text = members(caller, {{"User", "user"}, {"Role", "role"}});
  text += line("VRFs", named_vrfs(caller, names)) + line("Groups", text_of(caller, "groups"));
  if (network) text += line("Network", *network + " as " + text_of(caller, "permission"));
  text += line("Target", target) + line("Expires", text_of(caller, "expires_at"));
  const boost::json::array grants = client::objects_of(client::member(caller, "grants"));
  return grants.empty() ? text : text + '\n' + render_table(grant_columns(names), grants);
}

std::string audit_check(const boost::json::object& check) {
  return (client::member(check, "intact") == true ? "Intact\n" : "Damaged\n") +
         members(
             check,
             {{"Audit entries", "entries"}, {"Rows", "rows"}, {"Hash of the last entry", "hash"}});
}

std::string watched_change(const boost::json::object& entry) {
  const auto text = [&entry](const char* key) { return printable(text_of(entry, key)); };
  return fmt::format("{:<8}  {}  {:<16}  {:<10}  {} ({})\n", text("revision"), text("timestamp"),
                     text("action"), text("resource"), text("details"), text("user"));
}

std::string backup_contents(const boost::json::object& facts) {
  return fmt::format("{} VRFs, {} networks, {} active allocations, {} audit entries",
                     text_of(facts, "vrfs"), text_of(facts, "networks"),
                     text_of(facts, "allocations"), text_of(facts, "audit_entries"));
}

std::string backup(const boost::json::object& facts) {
  return members(facts, {{"File", "file"}, {"Revision", "revision"}, {"Digest", "digest"}}) +
         line("Size", text_of(facts, "bytes") + " bytes") +
         line("Holds",
              fmt::format("{}; {} rows checked", backup_contents(facts), text_of(facts, "rows"))) +
         line("Audit hash", text_of(facts, "audit_hash"));
}

std::string compacted_log(const boost::json::object& log) {
  return members(log, {{"Durable index", "durable_index"}, {"Log begins after", "snapshot_index"}});
}

}  // namespace cli::piped
