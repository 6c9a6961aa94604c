#include "cli/support/host_card.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <chrono>
#include <utility>
#include <vector>

#include "cli/common/object_text.hpp"
#include "cli/common/shown_time.hpp"
#include "cli/support/client_rows.hpp"
#include "cli/support/lookup.hpp"
#include "cli/support/nat_columns.hpp"
#include "cli/support/object_facts.hpp"
#include "ipam/model/address.hpp"
#include "ipam/model/addresses/nat.hpp"
#include "ipam/model/attributes.hpp"
#include "ipam/model/timestamp.hpp"

namespace cli {
namespace {

// What a card knows about an address. Each object is empty if there is none.
struct KnownAddress {
  boost::json::object network = {};
  boost::json::object host = {};
  boost::json::object reservation = {};
  boost::json::object seen = {};
  boost::json::array twins = {};
  boost::json::array nat = {};
  bool is_silent = false;
};

KnownAddress known_of_response(const boost::json::object& address) {
  return {client::object_of(client::member(address, "network")),
          client::object_of(client::member(address, "allocation")),
          client::object_of(client::member(address, "reservation")),
          client::object_of(client::member(address, "observation")),
          client::elements_of(client::member(address, "twins")),
          client::elements_of(client::member(address, "nat"))};
}

bool is_active_host(const boost::json::object& host) {
  return text_of(host, "status") == "allocated";
}

// A network that was deleted, or that the token may not read, is shown by its ID.
boost::json::object network_of_record(Context& context, const boost::json::object& record) {
  const std::string id = text_of(record, "network_id");
  const auto network = known_network(context, id);
  return network ? *network : boost::json::object{{"cidr", id}};
}

// Only the server knows whether a scan has missed the host, and it keeps no history of that.
bool is_silent_host(Context& context, const KnownAddress& known) {
  const std::string status = text_of(known.seen, "status");
  if (known.host.empty() || context.arguments.has("at") ||
      (!status.empty() && status != "unseen" && status != "stale"))
    return false;
  const std::string ip = text_of(known.host, "ip");
  const Query query{
      {"vrf", text_of(known.network, "vrf")}, {"from", ip}, {"to", ip}, {"discovery", "silent"}};
  const auto body = context.client.get("/addresses", query);
  return body && !client::elements_of(client::parse_or_null(*body)).empty();
}

// Returns "today" or "on 2026-03-02". The days of observations are in UTC.
std::string seen_day(const boost::json::object& seen, std::string_view key = "last_seen") {
  const auto now = std::chrono::duration_cast<std::chrono::milliseconds>(
      std::chrono::system_clock::now().time_since_epoch());
  const std::string day = text_of(seen, key);
  return !day.empty() && ipam::to_rfc3339(now.count()).starts_with(day) ? "today"
                                                                        : prefixed("on", day);
}

// Returns the sentence about an observation that needs attention, or nothing.
std::string sighting_alert(const KnownAddress& known) {
  const std::string status = text_of(known.seen, "status");
  const std::string day = seen_day(known.seen);
  const std::string mac = text_of(known.seen, "mac");
  const std::string other = text_of(known.seen, "other_mac");
  const std::string planned = text_of(known.host, "mac");
  if (status == "conflict" && (planned == mac || planned == other))
    return fmt::format("Conflict: {} also used this address {}.", planned == mac ? other : mac,
                       day);
  if (status == "conflict")
    return fmt::format("Conflict: {} and {} both used this address {}.", mac, other, day);
  if (status == "mismatch")
    return fmt::format("Mismatch: another MAC address, {}, was seen {}.", mac, day);
  if (status == "unknown") return fmt::format("An unknown host used this address {}.", day);
  const std::string_view silence = known.is_silent ? "The host is silent. " : "";
  if (status == "stale" && known.host.empty())
    return fmt::format("An unknown host was last seen {}.", day);
  if (status == "stale") return fmt::format("{}It was last seen {}.", silence, day);
  if (status == "unseen" && !day.empty())
    return fmt::format("{}Only the former holder was seen, most recently {}.", silence, day);
  if (known.is_silent) return fmt::format("{}No scan has seen it.", silence);
  if (const std::string end = text_of(known.seen, "released_on"); !end.empty())
    return fmt::format("The host that was released on {} was still listed {}.", end, day);
  return "";
}

// Adds the MAC address and the observation, without repeating what the alert says.
void add_sighting(Card& card, const KnownAddress& known) {
  const std::string alert = sighting_alert(known);
  const bool is_conflict = text_of(known.seen, "status") == "conflict";
  card.alert(alert, is_conflict ? Tone::bad : Tone::warning);
  const std::string planned = text_of(known.host, "mac");
  const auto untold = [&](std::string_view key) {
    const std::string mac = text_of(known.seen, key);
    return mac == planned || alert.contains(mac) ? "" : mac;
  };
  const std::string name = text_of(known.seen, "hostname");
  const std::string day = seen_day(known.seen);
  const std::string first_day = seen_day(known.seen, "first_seen");
  card.fact("MAC", known.host.empty() ? untold("mac") : planned);
  card.fact("Seen", joined({alert.empty() ? day : "",
                            prefixed("as", name == text_of(known.host, "hostname") ? "" : name),
                            prefixed("with", known.host.empty() ? "" : untold("mac")),
                            prefixed("after", untold("other_mac"))},
                           " "));
  if (known.host.empty() && first_day != day)
    card.fact("First seen", text_of(known.seen, "first_seen"));
  card.fact("Vendor", vendor_text(known.seen));
  // The other addresses of a host with this MAC address have their own line.
  if (text_of(known.seen, "mac") != planned) card.fact("Same MAC as", same_mac_text(known.seen));
}

// Adds the network and its place. `has_settings` adds what people type into a host.
void add_host_network(Context& context, Card& card, const boost::json::object& object,
                      const boost::json::object& network, bool has_settings) {
  const std::string cidr = text_of(network, "cidr");
  const std::string vrf = text_of(network, "vrf");
  const auto prefix = ipam::parse_prefix(cidr);
  card.fact("Network", joined({cidr, description_or_name(network)}, " "));
  card.fact("VRF", vrf == "default" ? "" : vrf);
  if (has_settings && prefix && prefix->base.family == ipam::Family::ipv4)
    card.fact("Mask", ipam::to_string(ipam::Address{ipam::Family::ipv4, prefix->mask()}));
  if (has_settings) card.fact("Gateway", text_of(network, "gateway"));
  add_place_facts(context, card, object, network);
}

void add_reservation_fact(Card& card, const boost::json::object& reservation) {
  if (reservation.empty()) return;
  card.fact("Reservation", joined({reserved_text(reservation), text_of(reservation, "reason"),
                                   "(" + text_of(reservation, "id") + ")"},
                                  " "));
}

std::string twin_text(const boost::json::value& twin) {
  return fmt::format("{} ({})", text_of(twin, "ip"), text_of(twin, "id"));
}

// `more` has the facts that only one command shows.
Card known_host_card(Context& context, const KnownAddress& known, const std::string& subject,
                     const std::vector<std::pair<std::string, std::string>>& more = {}) {
  const boost::json::object& host = known.host;
  const bool is_active = is_active_host(host);
  const std::string expiry = shown_time(text_of(host, "expires_at"), TimeDetail::second);
  const std::string end = shown_time(text_of(host, "released_at"), TimeDetail::second);
  Card card({subject, host_text(host), text_of(host, "status"), text_of(host, "id")});
  if (host.contains("ip") && subject != address_text(host))
    card.fact("IP range", address_text(host));
  add_host_network(context, card, host, known.network, is_active);
  add_reservation_fact(card, known.reservation);
  if (std::ranges::contains(split_list(text_of(known.reservation, "tags")), "dhcp"))
    card.alert("The address lies in a DHCP pool.", Tone::plain);
  card.gap();
  card.fact("Description", text_of(host, "description"));
  for (const ipam::Attribute& one : ipam::attributes)
    if (one.name != "comments" && (one.name != "name" || !text_of(host, "hostname").empty()))
      card.fact(std::string(one.label), text_of(host, one.name));
  add_sighting(card, known);
  if (is_active && !expiry.empty()) card.alert(fmt::format("The lease expires at {}.", expiry));
  const std::string since = shown_time(text_of(host, "allocated_at"));
  const std::string first = shown_time(text_of(host, "first_allocated_at"));
  card.fact(is_active ? "Since" : "From", since);
  if (first != since) card.fact("First allocated", first);
  if (!is_active) card.fact("Until", end.empty() ? expiry : end);
  if (!is_active && !end.empty() && expiry != end) card.fact("Lease until", expiry);
  for (const boost::json::value& twin : known.twins) card.fact("Twin", twin_text(twin));
  for (const auto& [title, value] : more) card.fact(title, value);
  std::vector<std::string_view> shown_keys;
  if (!text_of(host, "mac").empty()) shown_keys.emplace_back("mac");
  if (!known.nat.empty()) shown_keys.append_range(std::array{ipam::nat_key, ipam::nat_netbox_key});
  add_entered_facts(context, card, "allocation", host, shown_keys, known.network);
  card.table("NAT:", nat_columns_for_people(), known.nat);
  return card;
}

std::string vacated_text(const boost::json::object& range) {
  const std::string cause = text_of(range, "cause");
  std::string_view origin = "belonged to a host that has moved";
  if (cause == "gateway") origin = "was a gateway";
  if (cause == "pool") origin = "left a DHCP pool";
  if (cause == "nat") origin = "was in a NAT mapping";
  return fmt::format("The address {}, and is vacated through {}.", origin,
                     text_of(range, "last_day"));
}

Card unallocated_card(Context& context, const boost::json::object& address,
                      const KnownAddress& known) {
  const std::string ip = text_of(address, "ip");
  const std::string status = address_status(address);
  Card card({ip, ip == text_of(known.network, "gateway") ? "gateway" : "", status});
  if (status == "unmanaged") card.alert("No network contains this address.");
  if (status == "unusable") card.alert("No host can have this address of its network.");
  add_host_network(context, card, known.reservation, known.network, status != "unusable");
  add_reservation_fact(card, known.reservation);
  card.gap();
  add_sighting(card, known);
  if (const std::string end = text_of(address, "quarantine_ends_at"); !end.empty())
    card.alert(fmt::format("The quarantine ends at {}.", shown_time(end, TimeDetail::second)));
  const boost::json::value& vacated = client::member(address, "vacated");
  if (vacated.is_object()) card.alert(vacated_text(vacated.get_object()));
  if (!known.reservation.empty())
    add_entered_facts(context, card, "reservation", known.reservation, {}, known.network);
  card.table("NAT:", nat_columns_for_people(), known.nat);
  const std::string vrf = text_unless("vrf", "default")(known.network);
  const std::string in_vrf = vrf.empty() ? "" : shell_option("vrf", vrf);
  if (vacated.is_object() && known.seen.empty())
    card.note("If no device uses the address any more, run:",
              context.hints.command("observation forget --vacated " + ip + in_vrf));
  if ((status == "unknown host" || status == "vacated") &&
      text_of(known.seen, "status") == "unknown")
    card.note("To allocate the address to this host, run:",
              context.hints.command("adopt " + ip + in_vrf));
  return card;
}

std::vector<Column> earlier_holder_columns() {
  const auto until = [](const boost::json::object& host) {
    return shown_time(
        text_of(host, text_of(host, "released_at").empty() ? "expires_at" : "released_at"));
  };
  const auto if_expired = [](const boost::json::object& host) {
    return text_of(host, "status") == "expired" ? "expired" : "";
  };
  return {{.title = "ID", .text = field("id")},
          {.title = "Hostname", .text = host_text, .shrinks = true},
          time_column("From", "allocated_at"),
          {.title = "Until", .text = until},
          secondary({.title = "Status", .text = if_expired})};
}

}  // namespace

Card host_card(Context& context, const boost::json::object& host) {
  const KnownAddress known{network_of_record(context, host), host};
  return known_host_card(context, known, address_text(host));
}

Card detailed_host_card(Context& context, const boost::json::object& host) {
  KnownAddress known{network_of_record(context, host), host};
  if (is_active_host(host) && known.network.contains("vrf")) {
    const auto address = get_object(context, "/addresses/" + text_of(host, "ip"),
                                    {{"vrf", text_of(known.network, "vrf")}, {"limit", "1"}});
    if (address) {
      const KnownAddress more = known_of_response(*address);
      known = {known.network, host, more.reservation, more.seen, more.twins, more.nat};
    }
    known.is_silent = is_silent_host(context, known);
  }
  return known_host_card(
      context, known, address_text(host),
      {{"Fence", text_of(host, "fence")}, {"Revision", text_of(host, "revision")}});
}

Card hosts_card(Context& context, const boost::json::array& hosts) {
  const boost::json::object& first = hosts.at(0).as_object();
  if (hosts.size() == 1) return host_card(context, first);
  if (first.contains("twin")) {
    const boost::json::object& twin = hosts.at(1).as_object();
    const boost::json::object network = network_of_record(context, twin);
    return known_host_card(context, {network_of_record(context, first), first}, address_text(first),
                           {{"Twin", twin_text(twin)},
                            {"Twin network", text_of(network, "cidr")},
                            {"Twin gateway", text_of(network, "gateway")}});
  }
  // The allocations of one request differ only in their addresses and IDs.
  KnownAddress known{network_of_record(context, first), first};
  for (const char* const key : {"id", "ip"}) known.host.erase(key);
  Card card = known_host_card(context, known, fmt::format("{} addresses", hosts.size()));
  card.table("", {{.title = "IP", .text = address_text}, {.title = "ID", .text = field("id")}},
             hosts);
  return card;
}

Card address_card(Context& context, const boost::json::object& address, const std::string& others) {
  KnownAddress known = known_of_response(address);
  known.is_silent = is_silent_host(context, known);
  Card card = known.host.empty() ? unallocated_card(context, address, known)
                                 : known_host_card(context, known, text_of(address, "ip"),
                                                   {{"Other addresses", others}});
  card.table("Previous allocations:", earlier_holder_columns(),
             client::elements_of(client::member(address, "history")));
  card.table("DHCP clients:", client_columns_for_people(),
             client::elements_of(client::member(address, "clients")));
  return card;
}

Card reservation_card(Context& context, const boost::json::object& reservation) {
  Card card({reserved_text(reservation), text_of(reservation, "reason"), "reserved",
             text_of(reservation, "id")});
  const boost::json::object network = network_of_record(context, reservation);
  add_host_network(context, card, reservation, network, false);
  add_entered_facts(context, card, "reservation", reservation, {}, network);
  return card;
}

}  // namespace cli
