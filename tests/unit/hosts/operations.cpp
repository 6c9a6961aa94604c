// Every tiny plan has these addresses in 10.0.0.0/27. The two halves are laid out so that a host
// that moves and keeps its offset lands on a protected address.
//
//   ~1       gateway                             ~18      gateway, if the half is a network
//   ~2       lease, observed                     ~19      unknown device
//   ~3       host, and a second device           ~20      host that is newer than the scan
//   ~4       released host                       ~22      lease that was never observed
//   ~5, ~14  unknown devices                     ~27      reservation
//   ~6       reservation                         ~29-~30  pool
//   ~9-~10   block, of which ~10 was observed
//   ~11      silent host
//   ~12-~13  pool
#include "operations.hpp"

#include <fmt/format.h>

#include <boost/json/serialize.hpp>

#include "generators.hpp"

namespace hosts {
namespace {
namespace fixed {

using enum Kind;
using Declarations = std::vector<Declaration>;

// ---- declarations ----

Declaration releases(int host) {
  return [=](Draw& draw) { draw.release(host_at(draw, host)); };
}
Declaration releases_network(int network) {
  return [=](Draw& draw) { draw.intent.releases.push_back(is_in(network_at(draw, network))); };
}
Declaration moves(int host) {
  return [=](Draw& draw) { draw.intent.moves.push_back(has_id(host_at(draw, host))); };
}
Declaration moves_network(int network) {
  return [=](Draw& draw) { draw.intent.moves.push_back(is_in(network_at(draw, network))); };
}
Declaration sets_lease(int host) {
  return [=](Draw& draw) { draw.set_lease(host_at(draw, host)); };
}
Declaration ends_in_network(int network, const Kinds& kinds) {
  return [=](Draw& draw) { draw.may_end(kinds, network_at(draw, network)); };
}
Declaration ends_in_range(int range, const Kinds& kinds) {
  return [=](Draw& draw) { draw.may_end(kinds, range_at(draw, range)); };
}
Declaration keeps_of_range(int range, int first, int last) {
  return [=](Draw& draw) {
    draw.may_shrink(range_at(draw, range), spot_at(first).address, spot_at(last).address);
  };
}
Declaration deletes(int network) {
  return [=](Draw& draw) { draw.may_delete(network_at(draw, network)); };
}
Declaration takes(const Claim& claim) {
  return [=](Draw& draw) { draw.intent.other_claim = claim; };
}
Declaration takes(int address, const ipam::Overrides& overrides) {
  return takes({spot_at(address).address, overrides});
}
Declaration sees(const std::vector<int>& addresses) {
  return [=](Draw& draw) {
    for (const int one : addresses) draw.intent.sightings.emplace_back(spot_at(one), draw.now);
  };
}
Declaration states_pool(int first) {
  return [=](Draw& draw) { draw.intent.pool_start = spot_at(first).address; };
}
Declaration states_router(int address) {
  return [=](Draw& draw) { draw.intent.router = spot_at(address); };
}
void is_generated(Draw& draw) { draw.intent.is_generated = true; }
void takes_free(Draw& draw) { draw.intent.other_claim = Claim(); }
void takes_stated(Draw& draw) { draw.intent.other_claim = {.overrides = of_stated_address}; }
void releases_silent(Draw& draw) { draw.release_silent_hosts(); }
void forgets(Draw& draw) { draw.intent.forgets = {ipam::vrf_default, {spot_at(0).address, 29}}; }
void of_vacated(Draw& draw) { draw.intent.forgets_vacated = true; }
void edits_vlans(Draw& draw) { draw.intent.edits_vlans = draw.intent.links_networks = true; }
void has_steps(Draw& draw) { draw.intent.is_transaction = true; }

// ---- the forms of a request ----

class List {
 public:
  void add(const std::string& text, const Declarations& declarations = {}) {
    operations.push_back({text, declarations});
  }
  void bulk(const std::string& op, const std::string& fields, const Declarations& declarations) {
    add(fmt::format(R"(POST bulk {{"op":"{}",{}}})", op, fields), declarations);
  }
  void file(const std::string& format, const std::string& text, Declarations declarations = {}) {
    declarations.emplace_back(has_steps);
    add("POST import?on_conflict=update&format=" + format + " " + text, declarations);
  }
  void command(const std::string& name, const ipam::CommandBody& body) {
    operations.push_back({name, {}, [body](Draw&) { return body; }});
  }
  void advance_clock(int days) {
    const auto advance = [days](Draw& draw) {
      draw.intent.clock_step_ms = ipam::TimeMs{86'400'000} * days;
      return ipam::AdvanceClock{draw.now + draw.intent.clock_step_ms};
    };
    operations.push_back({fmt::format("AdvanceClock by {} days", days), {}, advance});
  }

  // Adds a write as a request to its own route, as a transaction and as a bulk change.
  // `route` has {} in place of the id.
  void forms(const std::string& op, const std::string& route, const std::string& id,
             const std::string& fields, const Declarations& declarations = {}) {
    const std::string target = fmt::format(fmt::runtime(route), id);
    add(route.starts_with("DELETE") ? target : target + " {" + fields + "}", declarations);
    std::string members = fields.empty() ? "" : "," + fields;
    if (!id.empty())
      members += fmt::format(R"(,"{}":"{}")", op == "reservation.create" ? "network_id" : "id", id);
    add(fmt::format(R"(POST transactions {{"operations":[{{"op":"{}"{}}}]}})", op, members),
        declarations);
    if (op.starts_with("vrf") || op.starts_with("label") || op.starts_with("custom")) return;
    if (op.ends_with("update") || op.ends_with("delete") || op.ends_with("n.release") ||
        op.ends_with("renew"))

      bulk(op, fmt::format(R"("ids":["{}"],"set":{{{}}})", id, fields), declarations);
  }

  std::vector<Operation> operations;
};

// ---- the operations ----

void add_networks(List& list) {
  list.forms("network.create", "POST networks", "", R"("cidr":"~0/29")");
  list.add(R"(POST networks {"cidr":"~8/29","gateway":"~14"})");
  list.add(R"(POST networks {"cidr":"~4/30"})");
  const std::string copy = R"-("like":"@net(2)","keep_vlans":true})-";
  list.add(R"(POST networks {"cidr":"~64/27",)" + copy);
  list.add("POST networks/@net(40)/subnets {" + copy);
  list.add(R"(POST networks/subnets {"where":{"within":"~128/25"},)" + copy);
  list.add(R"(POST networks {"cidr":"~0/25","quarantine_seconds":60})");
  list.forms("network.carve", "POST networks/{}/subnets", "@net(2)",
             R"("prefix_length":31,"description":"link")");
  list.add(R"(POST networks/subnets {"prefix_length":32,"description":"link",
      "where":{"within":"~0/26","vrf":"blue"}})");
  list.forms("network.split", "POST networks/{}/split", "@net(2)", R"("prefix_length":29)");
  list.forms("network.merge", "POST networks/merge", "", R"-("ids":["@net(2)","@net(20)"])-");
  list.add(R"-(POST networks/merge {"ids":["@net(20)","@net(2)"]})-");
  list.add(R"-(POST networks/merge {"ids":["@net(9)","@net(2)"]})-");
  list.forms("network.update", "PATCH networks/{}", "@net(2)", R"("gateway":"~4")",
             {ends_in_network(2, {gateway})});
  list.add(R"(PATCH networks/@net(2) {"gateway":"~12"})", {ends_in_network(2, {gateway})});
  list.add(R"(PATCH networks/@net(2) {"gateway":null})", {ends_in_network(2, {gateway})});
  list.add(R"(PATCH networks/@net(40) {"gateway":"~25"})", {ends_in_network(40, {gateway})});
  list.add(R"(PATCH networks/@net(2) {"quarantine_seconds":null})",
           {ends_in_network(2, {period})});
  list.add(R"(PATCH networks/@net(2) {"quarantine_seconds":9000})");
  list.add(R"(PATCH networks/@net(2) {"status":"reserved","pool":true})");
  list.add(R"(PATCH networks/@net(5) {"cidr":"~0/29"})");
  list.add(R"(PATCH networks/@net(6) {"cidr":"~6/31"})");
  list.add(R"(PATCH networks/@net(40) {"cidr":"~32/27"})");
  list.add(R"(PATCH networks/@net(20) {"cidr":"~0/27"})");
  list.add(R"(PATCH networks/@net(2) {"vrf":"green"})");
  list.add(R"(PATCH networks/net-1 {"vrf":"default"})");
  list.forms("network.release", "POST networks/{}/release", "@net(2)", "", {releases_network(2)});
  list.forms("network.delete", "DELETE networks/{}", "@net(2)", "", {deletes(2)});
  list.add("DELETE networks/@net(40)", {deletes(40)});
  list.forms("network.delete", "DELETE networks/{}?allocations=to_parent", "@net(2)",
             R"("allocations":"to_parent")");
}

void add_reservations(List& list) {
  const std::string create = "POST networks/@net(2)/reservations ";
  const std::string edit = "PATCH networks/@net(12)/reservations/@range(12) ";
  list.forms("reservation.create", "POST networks/{}/reservations", "@net(2)",
             R"("start":"~1","end":"~5","tags":["dhcp"])");
  list.add(create + R"({"start":"~2","end":"~4"})");
  list.add(R"(POST networks/@net(18)/reservations {"start":"~17","end":"~18"})");
  list.add(R"(PATCH networks/@net(1)/reservations/@range(1) {"tags":["dhcp"]})");
  list.add("DELETE networks/@net(18)/reservations/@range(18)",
           {ends_in_range(18, {reservation, pool})});
  list.forms("reservation.update", "PATCH networks/@net(12)/reservations/{}", "@range(12)",
             R"("tags":["red"])", {ends_in_range(12, {pool})});
  list.add(edit + R"({"start":"~13","end":"~13"})", {keeps_of_range(12, 13, 13)});
  list.add(edit + R"({"end":"~14"})", {keeps_of_range(12, 0, 14)});
  list.bulk("reservation.update", R"-("ids":["@range(6)"],"add_tags":["dhcp"])-", {});
  list.forms("reservation.delete", "DELETE networks/@net(12)/reservations/{}", "@range(12)", "",
             {ends_in_range(12, {reservation, pool})});
}

void add_allocations(List& list) {
  const auto allocate = [&list](const std::string& fields, const Declaration& declaration) {
    list.add(R"-(POST allocations {"network_id":"@net(2)",)-" + fields + "}", {declaration});
  };
  list.forms("allocation.create", "POST allocations", "", R"-("network_id":"@net(2)")-",
             {takes_free});
  allocate(R"("count":2,"contiguous":false,"ttl":30)", takes_free);
  allocate(R"("strategy":"sticky","owner":"ann")",
           takes({.owner = "ann", .strategy = ipam::Strategy::sticky}));
  allocate(R"("ip":"~1","hostname":"router")", takes(1, of_named_address));
  allocate(R"("ip":"~2","hostname":"next")", takes(2, of_named_address));
  allocate(R"("ip":"~4","force":true)", takes(4, of_forced_address));
  allocate(R"("ip":"~12","override":["status","usable_range","reservation"])",
           takes(12, of_stated_address));
  allocate(R"("ip":"~4","override":["quarantine"])",
           takes(4, {.quarantine = true, .gateway = true, .observation = true}));
  allocate(R"("hostname":"both","dual_stack":true)", takes_free);
  list.add(R"(PATCH allocations/@host(2) {"metadata":{"nat":"tcp/~7:443"}})");
  list.forms("allocation.update", "PATCH allocations/{}", "@host(2)", R"("expires_at":null)");
  list.add(R"-(PATCH allocations/@host(3) {"hostname":"db","expires_at":"@time(30)"})-",
           {sets_lease(3)});
  list.forms("allocation.renew", "POST allocations/{}/renew", "@host(2)", R"("ttl":86400)",
             {sets_lease(2)});
  list.forms("allocation.release", "POST allocations/{}/release", "@host(2)", "", {releases(2)});
  list.add("POST allocations/@host(3)/release {}", {releases(3)});
  list.add(R"-(POST transactions {"operations":[{"op":"allocation.release","id":"@host(2)"},
      {"op":"allocation.create","network_id":"@net(2)","ip":"~2","force":true}]})-",
           {releases(2), takes(2, of_forced_address), has_steps});
  for (const char* const finding : {"silent", "stale"})
    list.bulk("allocation.release", fmt::format(R"("where":{{"discovery":"{}"}})", finding),
              {releases_silent});
}

void add_moves(List& list) {
  const auto move = [&list](int host, int to, const char* fields, const Declaration& declaration) {
    list.bulk("allocation.move",
              fmt::format(R"-("ids":["@host({})"],"network_id":"@net({})"{})-", host, to, fields),
              {moves(host), declaration});
  };
  move(2, 20, "", takes_free);
  move(3, 20, R"(,"ip":"~25")", takes(25, of_named_address));
  for (const int host : {2, 3, 9, 11, 20})
    move(host, host < 16 ? 20 : 2, R"(,"keep_offset":true)", takes_free);
  move(11, 20, R"(,"keep_offset":true,"force":true)", takes({.overrides = of_forced_address}));
  list.bulk("allocation.move", R"-("where":{"network_id":"@net(2)"},"network_id":"@net(20)")-",
            {moves_network(2), takes_free});
}

void add_netbox_requests(List& list) {
  const std::string prefix = " /api/ipam/prefixes/@number_of_net(2)";
  const std::string range = " /api/ipam/ip-ranges/@number_of_range(12)";
  const std::string host = " /api/ipam/ip-addresses/@number_of_host(2)";
  list.add(R"(POST /api/ipam/prefixes {"prefix":"~0/29"})");
  list.add("PATCH" + prefix + R"( {"description":"edited"})");
  list.add("DELETE" + prefix);
  list.add("POST" + prefix + "/available-ips {}", {takes_free});
  list.add("POST" + range + "/available-ips {}", {takes({.overrides = {.reservation = true}})});
  list.add("PATCH" + range + R"( {"description":"edited"})");
  list.add("DELETE" + range, {ends_in_range(12, {reservation, pool})});
  list.add(R"(POST /api/ipam/ip-addresses {"address":"~4/28"})", {takes(4, of_stated_address)});
  list.add("PATCH" + host + R"( {"description":"edited"})");
  list.add("DELETE" + host, {releases(2)});
}

// A person who writes a value into a file asks for that value. An unedited export asks for nothing.
void add_own_files(List& list) {
  for (const std::string format : export_formats)
    if (format != "kea") list.file(format, "@" + format + "(1)");
  list.file("kea", R"({"Dhcp4":{"subnet4":@kea(1)}})");
  list.file("csv&clear_empty=true", "@csv(1)");
  list.file("json", "@json(2)");
  list.add("POST import?on_conflict=skip @json(1)", {has_steps});
  list.file("json", R"-({"ip":"~2","expires_at":"@time(30)"})-", {sets_lease(2)});
  list.add("POST import {\"cidr\":\"~24/30\"}\n{\"ip\":\"~25\"}", {takes_stated, has_steps});
  list.file("csv", "Subnet,DHCP range\n~16/28,~25-~26", {states_pool(25)});
  list.file("markdown", "|IP|Hostname|\n|-|-|\n|~2|renamed|", {takes(2, of_stated_address)});
  list.file("prefixes", "~0/28\n~16/29");
}

// These files contradict the tiny plans: they have another gateway, a shorter lease or no pool.
void add_foreign_files(List& list) {
  list.file("dnsmasq", "@epoch(30) 02:00:00:00:00:02 ~2 runner *\n"
                       "@epoch(30) 02:00:00:00:00:03 ~3 server *", {takes_stated});
  list.file("dhcpd", "subnet ~16 netmask 255.255.255.240 { option routers ~17; range ~25 ~26; }",
            {states_pool(25)});
  list.file("csv", "address,valid_lifetime,expire,state\n~2,30,@epoch(30),0", {takes_stated});
  list.file("windows-dhcp", "netsh dhcp server add scope ~16 255.255.255.240 lan\n"
                            "netsh dhcp server scope ~16 add iprange ~25 ~26", {states_pool(25)});
  list.file("mikrotik", "/ip address\nadd address=~17/28 interface=lan\n"
                        "/ip dhcp-server\nadd address-pool=lan interface=lan name=lan\n"
                        "/ip pool\nadd name=lan ranges=~25-~26", {takes_stated, states_pool(25)});
  list.file("openwrt", "config interface 'lan'\noption proto 'static'\nlist ipaddr '~17/28'\n"
                       "config dhcp 'lan'\noption interface 'lan'\noption start '9'\n"
                       "option limit '2'", {takes_stated, states_pool(25)});
  list.file("pfsense", "<pfsense><interfaces><lan><ipaddr>~17</ipaddr><subnet>28</subnet></lan>"
                       "</interfaces></pfsense>", {takes_stated});
  list.file("netbox", R"([{"prefix":"~0/28"},{"address":"~2/28"},
      {"start_address":"~12/28","end_address":"~13/28","tags":["red"]}])", {takes_stated});
  list.file("phpipam", "Section,Subnet,Mask,Description\nHQ,~0,28,lab");
  list.file("aws&vrf=default",
            R"({"Subnets":[{"SubnetId":"s","VpcId":"v","CidrBlock":"~16/28"}]})");
  list.file("azure&vrf=default", R"([{"addressSpace":{"addressPrefixes":["~0/26"]},"name":"hub",
      "subnets":[{"name":"all","addressPrefix":"~16/28"}]}])");
  list.file("gcp&vrf=default", R"([{"name":"web","ipCidrRange":"~16/28","network":"prod"}])");
  list.file("neighbors", "~2 dev eth0 lladdr 02:00:00:00:00:99 REACHABLE", {takes_stated});
  list.file("nmap", R"(<nmaprun><host><status state="up" reason="arp-response"/>
      <address addr="~4" addrtype="ipv4"/></host></nmaprun>)", {takes_stated});
}

void add_records(List& list) {
  list.forms("vrf.create", "POST vrfs", "", R"("name":"red")");
  list.forms("vrf.update", "PATCH vrfs/{}", "green", R"("name":"grey")");
  list.forms("vrf.delete", "DELETE vrfs/{}", "green", "");
  list.forms("vlan.create", "POST vlans", "", R"("vid":2,"name":"guests")");
  list.forms("vlan.update", "PATCH vlans/{}", "vlan-1", R"("name":"voice")", {edits_vlans});
  list.forms("vlan.delete", "DELETE vlans/{}", "vlan-1", "", {edits_vlans});
  list.forms("label.create", "POST labels", "", R"("kind":"tag","name":"new")");
  list.forms("label.update", "PATCH labels/{}", "@label(red)", R"("name":"pink")");
  list.forms("label.delete", "DELETE labels/{}", "@label(spare)", "");
  const std::string kinds = R"("kinds":["network","allocation","reservation","vlan"])";
  list.forms("custom_field.create", "POST custom-fields", "",
             R"("key":"stage","required":true,)" + kinds);
  list.forms("custom_field.update", "PATCH custom-fields/{}", "field-1", kinds);
  list.forms("custom_field.delete", "DELETE custom-fields/{}", "field-1", "");
  const std::string choice = kinds + R"(,"type":"choice","choices":["a"],"default":"a"})";
  list.add(R"(POST custom-fields {"key":"tier",)" + choice);
  list.add("PATCH custom-fields/field-1 {" + choice);
  list.add(R"(PATCH labels/@label(dhcp) {"name":"dynamic"})");
  list.add(R"-(POST labels/@label(dhcp)/merge {"into":"@label(red)"})-");
  list.add(R"-(POST labels/@label(red)/merge {"into":"@label(spare)"})-");
  list.add(R"-(POST labels/@label(red)/merge {"into":"@label(dhcp)"})-");
}

// The commands that a node proposes, and those of signing in. The driver sends ExpireLeases.
void add_commands(List& list) {
  list.command("RecordEvent", ipam::RecordEvent{"leader_elected", "node-1", ""});
  list.command("RecordRefusal", ipam::RecordRefusal{"refused"});
  list.command("TouchTokens", ipam::TouchTokens{{ipam::TokenId(1)}});
  list.command("RequireAuthentication", ipam::RequireAuthentication{});
  list.command("CutAudit", ipam::CutAudit{});
  list.command("SaveRecords", ipam::SaveRecords{});
  list.command("SignIn", ipam::SignIn{"issuer", "subject", "", {}, {}, 60});
  list.command("CreatePersonalToken", ipam::CreatePersonalToken{"script", false, {}, 60});
  list.command("RevokeOwnToken", ipam::RevokeOwnToken{"script"});
  list.command("RevokePerson", ipam::RevokePerson{"pat"});
  list.command("FollowDirectory", ipam::FollowDirectory{"ldap:dc=example"});
  list.operations.push_back({"StepClock", {}, [](Draw& draw) {
                               return ipam::StepClock{draw.intent.clock_step_ms = 3'600'000};
                             }});
  list.advance_clock(31);
}

std::vector<Operation> operation_table() {
  List list;
  for (const auto add : {add_networks, add_reservations, add_allocations, add_moves,
                         add_netbox_requests, add_own_files, add_foreign_files, add_records,
                         add_commands})
    add(list);
  list.add(R"(POST observations {"hosts":[{"ip":"~2","mac":"02:00:00:00:00:98"},
      {"ip":"~4","mac":"02:00:00:00:00:97"},{"ip":"~25"}]})", {sees({2, 4, 25})});
  list.add("DELETE observations?within=~0/29", {forgets});
  list.add("DELETE observations?within=~0/29&vacated=true", {forgets, of_vacated});
  list.add("POST revisions/@revision(1)/undo {}");
  list.add("POST revisions/@revision(2)/undo {}");
  return list.operations;
}

// ---- the plans ----

struct TinyNetwork {
  const char* cidr;
  int gateway;
  int quarantine_seconds;
  const char* tag = "dhcp";
};

std::vector<Operation> tiny_plan(const std::vector<TinyNetwork>& networks, bool has_quarantine) {
  List list;
  list.add(R"(POST import {"type":"vrf","name":"blue"}
      {"type":"vrf","name":"green"}
      {"type":"vlan","vid":1,"name":"office"}
      {"cidr":"~0/31","vrf":"blue"})");
  list.add(R"(POST labels {"kind":"tag","name":"spare"})");
  list.add(R"(POST custom-fields {"key":"note","kinds":["vlan"]})");
  std::string rows;
  for (const TinyNetwork& one : networks)
    rows += fmt::format(
        R"({{"cidr":"{}","gateway":"~{}","quarantine_seconds":{},"tags":["{}"]}})" "\n", one.cidr,
        one.gateway, has_quarantine ? one.quarantine_seconds : 0, one.tag);
  list.add("POST import " + rows + R"-({"type":"reservation","start":"~6","end":"~6","tags":["red"]}
      {"type":"reservation","start":"~12","end":"~13","tags":["dhcp"]}
      {"type":"reservation","start":"~27","end":"~27"}
      {"type":"reservation","start":"~29","end":"~30","tags":["dhcp"]}
      {"ip":"~2","hostname":"ci","metadata":{"mac":"02:00:00:00:00:02"},"expires_at":"@time(600)"}
      {"ip":"~3","hostname":"server","metadata":{"mac":"02:00:00:00:00:03"}}
      {"ip":"~4","hostname":"gone","metadata":{"mac":"02:00:00:00:00:04"},"owner":"ann"}
      {"ip":"~9","end_ip":"~10","hostname":"block"}
      {"ip":"~11","hostname":"quiet"}
      {"ip":"~22","hostname":"guest","expires_at":"@time(9000)"})-", {takes_free});
  list.advance_clock(2);
  list.add(R"(POST observations {"trust":true,"hosts":[{"ip":"~2","mac":"02:00:00:00:00:02"},
      {"ip":"~3","mac":"02:00:00:00:00:03"},{"ip":"~3","mac":"02:00:00:00:00:99"},{"ip":"~5"},
      {"ip":"~10"},{"ip":"~14"},{"ip":"~19","mac":"02:00:00:00:00:19"}]})",
           {sees({2, 3, 5, 10, 14, 19})});
  list.add(R"(POST import {"ip":"~20","hostname":"mail"})", {takes_free});
  list.add("POST allocations/@host(4)/release", {releases(4)});
  return list.operations;
}

// ---- longer sequences ----

using Sequence = std::vector<Operation>;

Operation network(const std::string& cidr, const std::string& more = "") {
  return {fmt::format(R"(POST networks {{"cidr":"{}"{}}})", cidr, more)};
}
Operation routed(const std::string& cidr, int router) {
  return network(cidr, fmt::format(R"(,"gateway":"~{}","force":true)", router));
}
Operation new_host(int address, const std::string& more = "") {
  return {fmt::format(R"-(POST allocations {{"network_id":"@net({0})","ip":"~{0}"{1}}})-", address,
                      more),
          {takes(address, of_named_address)}};
}
Operation new_range(int first, int last, const std::string& tag = "red") {
  return {fmt::format(
      R"(POST networks/@net({0})/reservations {{"start":"~{0}","end":"~{1}","tags":["{2}"]}})",
      first, last, tag)};
}
Operation edit(int address, const std::string& fields) {
  return {fmt::format("PATCH networks/@net({}) {{{}}}", address, fields)};
}
Operation deletion(int address) {
  return {fmt::format("DELETE networks/@net({})", address), {deletes(address)}};
}
Operation dissolution(int address) {
  return {fmt::format("DELETE networks/@net({})?allocations=to_parent", address)};
}
Operation undo(int age) { return {fmt::format("POST revisions/@revision({})/undo {{}}", age)}; }
Operation merge(int first, int last) {
  json::array ids;
  for (int id = first; id <= last; ++id) ids.emplace_back(fmt::format("net-{}", id));
  return {fmt::format(R"(POST networks/merge {{"ids":{}}})", json::serialize(ids))};
}

std::vector<Sequence> sequence_table() {
  const Operation top = network("~0/24");
  const Operation guarded = network("~0/24", R"(,"quarantine_seconds":7200)");
  const Operation blue{R"(POST vrfs {"name":"blue"})"};
  const Operation scan{R"(POST observations {"hosts":[{"ip":"~7"}]})", {sees({7})}};
  const Operation from_range{"POST /api/ipam/ip-ranges/@number_of_range(1)/available-ips {}",
                             {takes({.overrides = {.reservation = true}})}};
  const Operation router_file{"POST import?on_conflict=update&format=dhcpd subnet ~0 netmask "
                              "255.255.255.0 { option routers ~1; }", {states_router(1)}};
  // The host ~9 still uses the gateway ~1, which the merged network does not have.
  const auto after_merge = [](Sequence rest) {
    rest.insert(rest.begin(), {routed("~16/28", 17), routed("~0/28", 1), new_host(9), merge(1, 2)});
    return rest;
  };
  return {
      {routed("~0/24", 1), network("~0/28"), new_range(1, 5), from_range},
      after_merge({from_range}),
      {top, new_range(1, 5), network("~0/28"), deletion(1)},
      after_merge({routed("~0/30", 1), deletion(1)}),
      {blue, top, scan, network("~0/28", R"(,"vrf":"blue")"),
       {R"(PATCH networks/net-2 {"vrf":"default"})"}, undo(1)},
      {blue, network("~0/28", R"(,"gateway":"~1","status":"container")"),
       network("~0/30", R"(,"vrf":"blue")"),
       {R"(PATCH networks/net-2 {"vrf":"default","gateway":"~1"})"}, undo(1)},
      {top, network("~0/27"), network("~0/28"), edit(40, R"("gateway":"~1")"),
       edit(20, R"("gateway":"~1")"), undo(2)},
      {top, routed("~0/27", 1), new_host(20), network("~0/28"), dissolution(20), undo(2)},
      {top, new_host(7), scan, new_range(1, 9, "dhcp"),
       {R"(POST bulk {"op":"allocation.move","ids":["alloc-1"],"network_id":"net-1"})",
        {moves(7), takes_free}}},
      {top,
       new_host(7, R"(,"hostname":"db","ttl":600)"),
       {"POST import?move_hosts=true&format=csv ip,hostname\n~8,db",
        {moves(7), takes(8, of_named_address)}},
       undo(1)},
      {routed("~0/24", 20), new_range(1, 9, "dhcp"), dissolution(1)},
      after_merge({new_range(1, 5)}),
      {top, new_host(7), routed("~0/28", 1), undo(1)},
      {top, new_host(7, R"(,"hostname":"db")"), scan,
       {R"(POST transactions {"operations":[{"op":"allocation.release","id":"alloc-1"},
           {"op":"allocation.create","network_id":"net-1","hostname":"db"}]})",
        {moves(7), takes_free, has_steps}}},
      {network("~0/23"),
       {R"(POST networks/net-1/subnets {"prefix_length":30,"count":64,"gateway":"first"})"},
       new_range(253, 254, "dhcp"), merge(2, 65)},
      after_merge({blue, network("~0/30"), edit(1, R"("vrf":"blue")")}),
      {guarded, new_range(1, 9, "dhcp"),
       {"DELETE networks/net-1/reservations/res-1", {ends_in_range(1, {reservation, pool})}},
       network("~0/28"), new_range(1, 9, "dhcp"), undo(1)},
      {network("~32/27"), routed("~32/28", 32), new_host(35), dissolution(35),
       edit(35, R"("cidr":"~0/26")")},
      {top, network("~0/28"), new_host(1), new_range(1, 9),
       {"POST allocations/alloc-1/release", {releases(1)}}, edit(40, R"("gateway":"~1")"), undo(2)},
      {guarded, new_host(1),
       {R"(POST import {"cidr":"~0/28","quarantine_seconds":1,"revision":"net-9\u004090/1000"})",
        {is_generated}}},
      {routed("~0/24", 20), new_host(1, R"(,"ttl":60)"), router_file},
      {routed("~0/24", 20), new_range(1, 9, "dhcp"), router_file},
      {guarded, network("~0/28"),
       {R"(POST transactions {"operations":[{"op":"network.update","id":"net-2","cidr":"~0/27"},
           {"op":"allocation.create","network_id":"net-2","ip":"~20"}]})",
        {takes(20, of_named_address), has_steps}},
       undo(1)},
      {blue, top, network("~0/28"), new_range(1, 5), dissolution(1), edit(1, R"("vrf":"blue")"),
       undo(2)},
      {blue, top, new_host(1), edit(1, R"("vrf":"blue")"),
       {"POST allocations/alloc-1/release",
        {[](Draw& draw) { draw.release(ipam::AllocationId(1)); }}},
       {"POST import?on_conflict=update @json(1)", {has_steps}}},
      {blue, top, new_host(1), edit(1, R"("vrf":"blue")"), {R"(PATCH vrfs/blue {"name":"grey"})"},
       {"POST import?on_conflict=update @json(1)", {has_steps}}},
  };
}

// In these sequences, a write meets protections that came from another network or a later write.
std::vector<Sequence> sequences_with_foreign_protections() {
  const std::string period = R"(,"quarantine_seconds":7200)";
  const Operation top = network("~0/24");
  const Operation blue{R"(POST vrfs {"name":"blue"})"};
  const Operation blue_subnet = network("~0/28", R"(,"vrf":"blue")");
  const Operation arrival{R"(PATCH networks/net-2 {"vrf":"default"})"};
  const Operation departure = edit(1, R"("vrf":"blue")");
  const Operation scan{R"(POST observations {"hosts":[{"ip":"~7"},{"ip":"~40"}]})",
                       {sees({7, 40})}};
  List days;
  days.advance_clock(2);
  return {
      {top, network("~16/28"), new_host(20), days.operations.front(), scan, dissolution(20),
       {R"(POST bulk {"op":"allocation.release","where":{"discovery":"silent"}})",
        {releases_silent}}},
      {blue, top, new_range(1, 5), network("~0/28"), departure},
      {blue, network("~0/24", period), new_host(1),
       {"POST allocations/alloc-1/release", {releases(1)}}, network("~0/28"), departure},
      {blue, top, blue_subnet, arrival, new_host(1), undo(2)},
      {blue, top, scan, blue_subnet,
       {R"(POST allocations {"network_id":"net-2","ip":"~7"})", {takes(7, of_named_address)}},
       arrival, undo(1)},
      {top, network("~0/28", period), network("~16/28", period), new_host(1), new_host(20),
       dissolution(1), dissolution(20), undo(2)},
      {top, network("~0/28"), new_range(20, 25), edit(1, R"("cidr":"~0/27")"), deletion(1)},
      {routed("~0/24", 1), network("~0/28"), network("~16/28"), new_host(20), dissolution(40),
       deletion(1)},
      {blue, routed("~0/24", 1), network("~0/28"), network("~16/28"), new_host(20),
       dissolution(40), departure},
      {top, scan, new_host(7), new_range(1, 9, "dhcp"), undo(2)},
      {top, new_host(7, R"(,"hostname":"db")"), scan, new_range(1, 9, "dhcp"),
       {R"(POST transactions {"operations":[{"op":"allocation.release","id":"alloc-1"},
           {"op":"allocation.create","network_id":"net-1","hostname":"db"}]})",
        {moves(7), takes_free, has_steps}}},
      {top, new_range(5, 9, "dhcp"), routed("~0/28", 1), undo(1)},
      {network("~0/23"),
       {R"(POST networks/net-1/subnets {"prefix_length":30,"count":64,"gateway":"first",
           "tags":["red"]})"},
       {R"(POST bulk {"op":"network.delete","where":{"tag":"red"},
           "set":{"allocations":"to_parent"}})"}},
      {top, routed("~0/27", 1), network("~16/28"), new_host(20), deletion(1)},
      {top, routed("~0/27", 1), network("~16/28"), new_host(20), undo(3)},
      {top, routed("~0/28", 1), new_host(9), dissolution(1),
       {R"(PATCH /api/ipam/ip-ranges/@number_of_range(1) {"description":"edited"})"}},
      {top, new_range(1, 9),
       {"POST import?on_conflict=update&format=dhcpd subnet ~0 netmask 255.255.255.0 "
        "{ range ~1 ~9; }", {states_pool(1)}}},
  };
}

}  // namespace fixed
}  // namespace

const std::vector<Operation>& all_operations() {
  static const std::vector<Operation> all = fixed::operation_table();
  return all;
}

const std::vector<std::vector<Operation>>& long_sequences() {
  static const auto all = [] {
    auto sequences = fixed::sequence_table();
    std::ranges::move(fixed::sequences_with_foreign_protections(), std::back_inserter(sequences));
    return sequences;
  }();
  return all;
}

const std::vector<std::vector<Operation>>& tiny_plans() {
  static const auto all = [] {
    std::vector<std::vector<Operation>> plans;
    for (const bool has_quarantine : {false, true}) {
      plans.push_back(fixed::tiny_plan({{"~0/27", 1, 7200}}, has_quarantine));
      plans.push_back(fixed::tiny_plan({{"~0/28", 1, 0}, {"~16/28", 18, 7200}}, has_quarantine));
      plans.push_back(fixed::tiny_plan(
          {{"~0/26", 33, 1800, "red"}, {"~0/28", 1, 7200}, {"~16/28", 18, 0}}, has_quarantine));
    }
    return plans;
  }();
  return all;
}

}  // namespace hosts
