// A seeded model test of the HTTP API. It mixes all kinds of writes on 64 addresses in each of a
// few VRFs. After each write it checks that:
// - no address has two holders, and each allocation is in the most specific network;
// - the statistics agree with the lists;
// - a client that follows /watch has the same objects as the lists;
// - point-in-time reads, later pages and pinned views show what was read at their revision;
// - a retry with an idempotency key gets its first response.
// A second test checks that undoing the writes gives the earlier address plan.
#include <fmt/ranges.h>

#include <deque>
#include <set>

#include "api/core/render.hpp"
#include "both_apis.hpp"
#include "ipam/index/catalog/catalog.hpp"
#include "ipam/model/digest.hpp"
#include "ipam/pinned_view.hpp"
#include "ipam/rules/addresses/gateways.hpp"
#include "tests/unit/catalog_commands.hpp"
#include "tests/unit/field_commands.hpp"
#include "tests/unit/rounds.hpp"

using namespace api_test;

namespace {

namespace json = boost::json;
using Objects = std::map<std::string, json::object>;  // by id

std::string string_in(const json::object& object, std::string_view name) {
  return std::string(object.at(name).as_string());
}
ipam::Address address_in(const json::object& object, std::string_view name) {
  return *ipam::parse_address(string_in(object, name));
}
ipam::Prefix prefix_in(const json::object& network) {
  return *ipam::parse_prefix(string_in(network, "cidr"));
}
void add_objects(Objects& objects, const std::string& list) {
  const json::value all = json::parse(list);
  for (const json::value& one : all.as_array())
    REQUIRE(objects.emplace(string_in(one.as_object(), "id"), one.as_object()).second);
}

struct Lists {
  Objects vrfs, networks, allocations, reservations, vlans, labels, fields;

  static Lists read(World& world) {
    Lists lists;
    add_objects(lists.vrfs, succeed(world, get("vrfs")));
    add_objects(lists.networks, succeed(world, get("networks")));
    add_objects(lists.allocations, succeed(world, get("allocations")));
    add_objects(lists.vlans, succeed(world, get("vlans")));
    add_objects(lists.labels, succeed(world, get("labels")));
    add_objects(lists.fields, succeed(world, get("custom-fields")));
    for (const auto& [id, network] : lists.networks)
      add_objects(lists.reservations, succeed(world, get("networks/" + id + "/reservations")));
    return lists;
  }
};

// Makes random writes, most of which name objects that exist.
class WriteGenerator {
 public:
  WriteGenerator(base::Random& random, const Lists& lists, ipam::Family family)
      : random_(random), lists_(lists), family_(family) {}

  http::Request next() {
    if (random_.chance(15)) return catalog_write();
    if (random_.chance(4)) return field_write();
    const std::uint64_t kind = random_.below(100);
    if (kind < 10) return filtered_write();
    if (kind < 40) return network_write();
    if (kind < 70) return allocation_write();
    if (kind < 85) return netbox_write();
    return other_write();
  }
  // Returns a random address among the last 64 addresses of the address family.
  ipam::Address address() {
    return {family_, ipam::Prefix{{family_, 0}, 0}.last().value - random_.below(64)};
  }
  std::string id_in(const Objects& objects) {
    if (objects.empty()) return "none-1";
    const auto index = static_cast<std::ptrdiff_t>(random_.below(objects.size()));
    return std::next(objects.begin(), index)->first;
  }

 private:
  std::string ip() { return ipam::to_string(address()); }
  int length() { return ipam::bits_of(family_) - static_cast<int>(random_.below(7)); }
  static std::string block(ipam::Address address, int length) {
    ipam::Prefix prefix{address, length};
    prefix.base.value &= prefix.mask();
    return ipam::to_string(prefix);
  }
  std::string cidr() {
    const ipam::Address base = address();
    return block(base, length());
  }
  static std::string number_of(const std::string& id) { return id.substr(id.find('-') + 1); }
  static http::Request post_json(std::string target, const json::object& body) {
    return post(std::move(target), json::serialize(body));
  }
  static http::Request patch_json(std::string target, const json::object& body) {
    return patch(std::move(target), json::serialize(body));
  }

  http::Request merge_with_sibling(const std::string& id) {
    ipam::Prefix sibling = prefix_in(lists_.networks.at(id));
    sibling.base.value ^= ipam::U128{1} << (ipam::bits_of(family_) - sibling.length);
    std::string other = id;
    for (const auto& [candidate, network] : lists_.networks)
      if (prefix_in(network) == sibling) other = candidate;
    return post_json("networks/merge", {{"ids", json::array{id, other}}});
  }

  http::Request network_write() {
    if (lists_.networks.size() < 2 || (lists_.networks.size() < 10 && random_.chance(25)))
      return post_json("networks", {{"cidr", cidr()}, {"vrf", id_in(lists_.vrfs)},
                                    {"pool", random_.chance(40)},
                                    {"quarantine_seconds", random_.chance(30) ? 20 : 0}});
    const std::string id = id_in(lists_.networks);
    const std::string path = "networks/" + id;
    const ipam::Prefix prefix = prefix_in(lists_.networks.at(id));
    switch (random_.below(11)) {
      case 0: return post_json(path + "/split", {{"prefix_length", prefix.length + 1}});
      case 1: return post_json(path + "/subnets", {{"prefix_length", prefix.length + 2}});
      case 2: return patch_json(path, {{"cidr", block(prefix.base, length())}});
      case 3: return patch_json(path, {{"vrf", id_in(lists_.vrfs)}});
      case 4: return patch_json(path, {{"pool", random_.chance(50)}, {"threshold_percent", 30}});
      case 5: return patch_json(path, {{"gateway", ipam::to_string(prefix.last())}});
      case 6: return post(path + "/release");
      case 7: return del(path);
      case 8: return del(path + "?allocations=to_parent");
      default: return merge_with_sibling(id);
    }
  }

  http::Request allocation_write() {
    const std::string path = "allocations/" + id_in(lists_.allocations);
    json::object body = {{"network_id", id_in(lists_.networks)}};
    if (random_.chance(30)) body["ttl"] = random_.between(1, 60);
    switch (random_.below(10)) {
      case 0: return patch_json(path, {{"hostname", fmt::format("h{}", random_.below(9))}});
      case 1: return post_json(path + "/renew", {{"ttl", random_.between(1, 60)}});
      case 2: return post(path + "/release");
      case 3: body.insert({{"ip", ip()}, {"force", true}}); break;
      case 4: body.insert({{"count", 3}, {"contiguous", random_.chance(50)}}); break;
      case 5: body.insert({{"owner", "me"}, {"strategy", "sticky"}}); break;
      default: body["strategy"] = one_of(random_, {"first", "last", "random", "sparse"});
    }
    return post_json("allocations", body);
  }

  http::Request catalog_write() {
    const std::string vlan = id_in(lists_.vlans);
    const std::string label = "labels/" + id_in(lists_.labels);
    const std::string network = "networks/" + id_in(lists_.networks);
    const std::string name = one_of(random_, {"north", "south", "east"});
    const json::object site = {{"site", name}};
    const std::uint64_t vid = random_.between(1, 3);
    switch (random_.below(10)) {
      case 0: return post_json("vlans", {{"metadata", site}, {"vid_ranges", "1-3"}});
      case 1: return patch_json("vlans/" + vlan, {{"vid", vid}, {"group", name}});
      case 2: return del("vlans/" + vlan);
      case 3: return post_json("labels", {{"kind", "tenant"}, {"name", name}});
      case 4: return patch_json(label, {{"name", name}, {"description", "edited"}});
      case 5: return del(label);
      case 6: return patch_json(network, {{"vlan", vlan}, {"tags", json::array{name}}});
      case 7:
        return patch_json("allocations/" + id_in(lists_.allocations),
                          {{"mac", "001c.c478.ec46"}, {"metadata", site}});
      default: return patch_json(network, {{"vlan", vid}, {"metadata", site}});
    }
  }

  // The field has a default, so that the other writes succeed.
  http::Request field_write() {
    if (lists_.fields.empty())
      return post("custom-fields", R"({"key":"stage","choices":["Value","1"],"default":"1",
          "kinds":["network","allocation","reservation","vlan"]})");
    const std::string path = "custom-fields/" + id_in(lists_.fields);
    if (random_.chance(20)) return del(path);
    if (random_.chance(50)) return patch_json(path, {{"required", random_.chance(50)}});
    const json::object values = {{"stage", one_of(random_, {"value", "", "other"})}};
    return patch_json("allocations/" + id_in(lists_.allocations), {{"metadata", values}});
  }

  http::Request filtered_write() {
    const json::object site = {{"site", one_of(random_, {"north", "south"})}};
    switch (random_.below(7)) {
      case 0: return post_json("allocations", {{"where", site}});
      case 1: return post_json("networks/subnets", {{"where", site}, {"prefix_length", length()}});
      case 2: return post_json("bulk", {{"op", "allocation.release"}, {"where", site}});
      case 3:
        return post_json("bulk", {{"op", "allocation.update"}, {"where", site},
                                  {"add_tags", json::array(1, json::value("marked"))}});
      default:
        return post_json("bulk", {{"op", "network.update"},
                                  {"where", json::object{{"within", cidr()}}},
                                  {"set", json::object{{"metadata", site}}}});
    }
  }

  http::Request netbox_write() {
    const std::string prefix = "/api/ipam/prefixes/" + number_of(id_in(lists_.networks));
    const std::string held = "/api/ipam/ip-addresses/" + number_of(id_in(lists_.allocations));
    switch (random_.below(8)) {
      case 0: return post(prefix + "/available-ips/", "[{},{}]");
      case 1: return post_json(prefix + "/available-prefixes/", {{"prefix_length", length()}});
      case 2: return patch_json(prefix, {{"prefix", cidr()}});
      case 3: return del(prefix);
      case 4: return patch_json(held, {{"description", "changed"}});
      case 5: return del(held);
      default: return post_json("/api/ipam/ip-addresses/", {{"address", ip()}});
    }
  }

  http::Request other_write() {
    const std::string network = id_in(lists_.networks);
    const std::string reservation = id_in(lists_.reservations);
    const auto transaction = [](const json::array& operations) {
      return post_json("transactions", {{"operations", operations}});
    };
    switch (random_.below(10)) {
      case 0: return post_json("vrfs", {{"name", one_of(random_, {"a", "b", "c", "d"})}});
      case 1: return patch_json("vrfs/" + id_in(lists_.vrfs), {{"name", "green"}});
      case 2: {
        std::string empty = "vrf-1";
        for (const auto& [id, vrf] : lists_.vrfs)
          if (vrf.at("network_count") == 0) empty = id;
        return del("vrfs/" + empty);
      }
      case 3:
        return transaction({json::object{{"op", "reservation.delete"}, {"id", reservation}}});
      case 4:
        return transaction(
            {json::object{{"op", "reservation.update"}, {"id", reservation}, {"reason", "new"}},
             json::object{{"op", "allocation.create"}, {"network_id", network}}});
      case 5:
        return transaction(
            {json::object{{"op", "network.release"}, {"id", network}},
             json::object{{"op", "network.create"}, {"cidr", cidr()}},
             json::object{{"op", "allocation.create"}, {"network_id", "$1.id"}}});
      case 6: {
        const json::array rows = {json::object{{"cidr", cidr()}}, json::object{{"ip", ip()}},
                                  json::object{{"ip", ip()}, {"hostname", "imported"}}};
        const std::string on_conflict = one_of(random_, {"fail", "skip", "update"});
        return post("import?on_conflict=" + on_conflict, json::serialize(rows));
      }
      default: return post_json("networks/" + network + "/reservations", {{"start", ip()}});
    }
  }

  base::Random& random_;
  const Lists& lists_;
  const ipam::Family family_;
};

// A client that builds its own copy of all objects from the events of /watch.
class WatchClient {
 public:
  explicit WatchClient(World& world) : stream_(world.perform(get("watch")).stream) {}
  ~WatchClient() { stream_->cancel(); }

  void check(const Lists& lists) {
    while (!std::exchange(*is_waiting_, true))
      stream_->next([text = text_, is_waiting = is_waiting_](http::BodySource::Piece piece) {
        *text += piece.bytes;
        *is_waiting = false;
      });
    const std::string text = std::exchange(*text_, {});
    for (auto at = text.find("data: "); at != text.npos; at = text.find("data: ", at + 1)) {
      const json::value event = json::parse(text.substr(at + 6, text.find('\n', at) - at - 6));
      for (const json::value& change : event.at("changes").as_array()) apply(change.as_object());
    }
    REQUIRE(copy_.allocations == lists.allocations);
    REQUIRE(copy_.reservations == lists.reservations);
    REQUIRE(copy_.vlans == explicit_records(lists.vlans));
    REQUIRE(copy_.labels == explicit_records(lists.labels));
    REQUIRE(copy_.fields == lists.fields);
    REQUIRE(copy_.vrfs.size() + 1 == lists.vrfs.size());  // The default VRF has no event.
    for (const auto& [id, vrf] : copy_.vrfs)
      REQUIRE(vrf.at("name") == lists.vrfs.at(id).at("name"));
    Objects networks = lists.networks;
    for (auto& [id, network] : networks) {
      for (const auto& [vrf_id, vrf] : lists.vrfs)
        if (vrf.at("name") == network.at("vrf")) network["vrf_id"] = vrf_id;
      for (const char* derived : {"vrf", "parent_id", "children_count"}) network.erase(derived);
    }
    REQUIRE(copy_.networks == networks);
  }

 private:
  static Objects explicit_records(Objects records) {
    std::erase_if(records, [](const auto& entry) { return entry.second.at("implicit") == true; });
    for (auto& [id, record] : records)
      for (const char* derived : {"networks", "network_count", "use_count"}) record.erase(derived);
    return records;
  }

  void apply(const json::object& change) {
    const std::string type = string_in(change, "type");
    for (const auto& [kind, objects] :
         {std::pair<std::string, Objects*>{"vrf", &copy_.vrfs}, {"network", &copy_.networks},
          {"allocation", &copy_.allocations}, {"reservation", &copy_.reservations},
          {"vlan", &copy_.vlans}, {"label", &copy_.labels}, {"custom_field", &copy_.fields}}) {
      if (type == kind + "_deleted") REQUIRE(objects->erase(string_in(change, "id")) == 1);
      if (type != kind + "_put") continue;
      const json::object& object = change.at(kind).as_object();
      if (object.contains("ip") && object.at("status") != "allocated")
        objects->erase(string_in(object, "id"));
      else
        (*objects)[string_in(object, "id")] = object;
    }
  }

  const std::shared_ptr<http::BodySource> stream_;
  const std::shared_ptr<std::string> text_ = std::make_shared<std::string>();
  const std::shared_ptr<bool> is_waiting_ = std::make_shared<bool>(false);
  Lists copy_;
};

void check_holders_and_stats(World& world, const Lists& lists) {
  std::set<std::pair<std::string, ipam::Address>> held;
  std::map<std::string, std::int64_t> allocated;
  for (const auto& [id, allocation] : lists.allocations) {
    CAPTURE(id);
    const json::object& network = lists.networks.at(string_in(allocation, "network_id"));
    const ipam::Prefix prefix = prefix_in(network);
    const ipam::Address last =
        address_in(allocation, allocation.at("end_ip").is_null() ? "ip" : "end_ip");
    for (ipam::Address address = address_in(allocation, "ip");; ++address.value) {
      REQUIRE(held.emplace(string_in(network, "vrf"), address).second);
      REQUIRE(prefix.contains(address));
      for (const auto& [other_id, other] : lists.networks)
        if (other.at("parent_id") == network.at("id"))
          REQUIRE_FALSE(prefix_in(other).contains(address));
      ++allocated[string_in(network, "id")];
      if (address == last) break;
    }
  }
  const json::value all_stats = json::parse(succeed(world, get("stats")));
  REQUIRE(all_stats.as_array().size() == lists.networks.size());
  for (const json::value& stats : all_stats.as_array()) {
    INFO(json::serialize(stats));
    const auto count = [&](const char* name) { return stats.at(name).as_int64(); };
    const std::string id = string_in(stats.as_object(), "network_id");
    REQUIRE(count("allocated_ips") == allocated[id]);
    REQUIRE(count("total_ips") ==
            count("allocated_ips") + count("available_ips") + count("reserved_ips"));
    REQUIRE(count("reserved_ips") >= count("quarantined_ips") + count("delegated_ips"));
    const std::string states = text_at(send(world, get("networks/" + id + "/map")), "states");
    REQUIRE(std::ranges::count(states, 'a') == count("allocated_ips"));
    REQUIRE(std::ranges::count(states, '.') == count("available_ips"));
    REQUIRE(std::ranges::count(states, 'q') == count("quarantined_ips"));
  }
}

// Checks that every network with a VID is in exactly one VLAN, and that every implicit
// (automatically created) VLAN or label is in use.
void check_catalog(const Lists& lists) {
  std::set<std::string> places, linked;
  for (const auto& [id, vlan] : lists.vlans) {
    REQUIRE(places.insert(string_in(vlan, "group") + json::serialize(vlan.at("vid"))).second);
    REQUIRE((vlan.at("implicit") == false || vlan.at("network_count") != 0));
    for (const json::value& network : vlan.at("networks").as_array())
      REQUIRE(linked.insert(string_in(network.as_object(), "id")).second);
  }
  for (const auto& [id, network] : lists.networks) {
    const json::value* const metadata = network.if_contains("metadata");
    REQUIRE(linked.contains(id) == (metadata != nullptr && metadata->as_object().contains("vlan")));
  }
  for (const auto& [id, label] : lists.labels)
    REQUIRE((label.at("implicit") == false || label.at("use_count") != 0));
}

// Runs each query that the pinned view offers, and returns the results as one string.
std::string describe_view(const ipam::PinnedView& view, const ipam::Address& address) {
  std::string text;
  const auto add = [&text](const auto& object) {
    text += fmt::format(" {}@{}", ipam::to_string(object.id), object.revision.value());
    return true;
  };
  view.visit_vrfs({}, [&](const ipam::Vrf& vrf) {
    view.visit_networks_from(vrf.id, {{address.family, 0}, 0}, add);
    if (const ipam::Network* const network = view.network_of(address, vrf.id)) {
      add(*network);
      if (const auto held = view.allocation_of(network->id, address)) add(*held);
      if (const auto* reserved = view.reservation_of(network->id, address)) add(*reserved);
    }
    return add(vrf);
  });
  const ipam::StateMachine no_state;
  view.visit_networks({}, [&](const ipam::Network& network) {
    std::string described;
    api::JsonWriter out(described);
    api::write_network(out, network, view.context(network));
    // The capacity is always current, and an empty state leaves it out of the comparison.
    api::write_stats(out, view.stats_within(network.id), no_state);
    text += described;
    view.visit_allocations_in(network.id, 0, add);
    view.visit_reservations_in(network.id, 0, add);
    return true;
  });
  view.visit_allocations({}, add);
  view.visit_reservations({}, add);
  return text;
}

// Records what was read at one revision, so that it can be compared with a point-in-time read some
// writes later.
class Recording {
 public:
  Recording(World& world, WriteGenerator& generator, const Lists& lists)
      : revision_(world.revision().value()),
        address_(generator.address()),
        view_(world.state),
        view_text_(describe_view(view_, address_)),
        export_(world.perform(get("export"))),
        export_text_(succeed(world, get("export"))),
        address_target_("addresses/" + ipam::to_string(address_) + "?limit=1000"),
        address_text_(succeed(world, get(address_target_))) {
    std::vector<std::string> targets = {"networks?sort=-id", "networks?parent=none",
                                        "allocations?sort=id", "allocations?all=true",
                                        "networks?site=north", "allocations?site=north",
                                        "allocations?site=south&sort=-id", "allocations?tag=marked",
                                        "allocations?ip=" + ipam::to_string(address_)};
    if (!lists.networks.empty()) {
      const std::string id = generator.id_in(lists.networks);
      targets.push_back("allocations?sort=id&network_id=" + id);
      targets.push_back("networks/" + id + "/children?count=true");
      start_paging(world, "allocations?network_id=" + id);
    }
    if (!lists.vlans.empty()) {
      const std::string vlan = "vlans/" + generator.id_in(lists.vlans);
      bodies_[vlan + "?consistency=stale"] = succeed(world, get(vlan));
    }
    for (const std::string& target : targets) bodies_[target] = succeed(world, get(target));
    start_paging(world, targets[revision_ % targets.size()]);
  }

  void check(World& world) {
    const std::string at = fmt::format("&at={}", revision_);
    CAPTURE(at);
    for (const auto& entry : bodies_) {
      CAPTURE(entry.first);
      REQUIRE(succeed(world, get(entry.first + at)) == entry.second);
    }
    // Reservations and quarantines have no history, so the status of an address may differ.
    const json::value then = json::parse(address_text_);
    const json::value now = json::parse(succeed(world, get(address_target_ + at)));
    for (const char* member : {"network", "allocation", "history"})
      REQUIRE(json::serialize(now.at(member)) == json::serialize(then.at(member)));
    REQUIRE(describe_view(view_, address_) == view_text_);
    REQUIRE(streamed(export_) == export_text_);
    for (Paging& paging : pagings_) {
      CAPTURE(paging.next);
      while (!paging.next.empty()) paging.read_page(world);
      REQUIRE(paging.seen == paging.expected);
    }
  }

 private:
  struct Paging {
    std::string next;
    Objects expected, seen;

    void read_page(World& world) {
      const http::Response page = send(world, get(next));
      REQUIRE_MESSAGE(page.status == 200, page.body);
      add_objects(seen, page.body);
      const std::string link = header_of(page, "Link");
      next = link.empty() ? "" : link.substr(1, link.find('>') - 1);
    }
  };
  void start_paging(World& world, const std::string& target) {
    Paging& paging = pagings_.emplace_back();
    add_objects(paging.expected, succeed(world, get(target)));
    paging.next = target + (paging.expected.size() > 20 ? "&limit=15" : "&limit=2");
    paging.read_page(world);
  }

  const std::uint64_t revision_;
  const ipam::Address address_;
  const ipam::PinnedView view_;
  const std::string view_text_;
  const http::Response export_;
  const std::string export_text_;
  const std::string address_target_;
  const std::string address_text_;
  std::map<std::string, std::string> bodies_;  // The response bodies, by request target.
  std::vector<Paging> pagings_;
};

void run_model(std::uint64_t seed, std::map<std::string, int>& actions) {
  constexpr int steps = 180;
  base::Random random(seed);
  World world;
  WatchClient watcher(world);
  Lists lists = Lists::read(world);
  WriteGenerator generator(random, lists, seed % 2 ? ipam::Family::ipv4 : ipam::Family::ipv6);
  succeed(world, post("vrfs", R"({"name":"spare"})"));
  std::deque<Recording> recordings;
  std::vector<std::pair<http::Request, http::Response>> keyed;
  for (int step = 0; step < steps; ++step) {
    world.now += 1000;
    if (random.chance(10)) world.expire_leases();
    const std::uint64_t recent = world.revision().value() - random.below(8);
    const http::Request undo = post(fmt::format("revisions/{}/undo", recent));
    const http::Request write =
        with_key(random.chance(10) ? undo : generator.next(), std::to_string(step));
    INFO("step ", step, ": ", http::to_string(write.method), " ", write.path, " ", write.body);
    const http::Response response = send(world, write);
    REQUIRE_MESSAGE(response.status < 500, response.body);
    keyed.emplace_back(write, response);
    const auto& retry = keyed[random.below(keyed.size())];
    const http::Response again = send(world, retry.first);
    REQUIRE(again.status == retry.second.status);
    REQUIRE(again.body == retry.second.body);

    lists = Lists::read(world);
    check_holders_and_stats(world, lists);
    check_catalog(lists);
    watcher.check(lists);
    recordings.emplace_back(world, generator, lists);
    for (const std::uint64_t kept = random.between(1, 12); recordings.size() > kept;) {
      recordings.front().check(world);
      recordings.pop_front();
    }
  }
  const json::value audit = json::parse(succeed(world, get("audit?limit=1000")));
  for (const json::value& entry : audit.as_array())
    ++actions[string_in(entry.as_object(), "action")];
}

// Returns one line for each object. The line has a digest of all fields except ids and timestamps.
std::multiset<std::string> plan_without_ids(const ipam::StateMachine& state) {
  std::multiset<std::string> lines;
  const auto place_of = [&](const ipam::Network& network) {
    return state.vrf(network.vrf)->name + " " + ipam::to_string(network.prefix);
  };
  const auto add = [&](auto object) {
    std::string line = ipam::display_name(object) + " ";
    if constexpr (requires { object.vrf; }) line += place_of(object), object.vrf = {};
    if constexpr (requires { object.network_id; })
      line += place_of(*state.network(std::exchange(object.network_id, {})));
    if constexpr (requires { object.created_at; }) object.created_at = 0;
    object.updated_at = 0;
    if constexpr (requires { object.same_range_since; }) object.same_range_since = 0;
    if constexpr (requires { object.allocated_at; }) object.allocated_at = 0;
    if constexpr (requires { object.former; }) object.former = {};
    if constexpr (requires { object.origin; }) object.origin = {};
    // Implicit records are not compared in detail, because their slug suffixes and VLAN names
    // depend on the order of the ids.
    if constexpr (requires { object.is_implicit; })
      if (object.is_implicit) return lines.insert(line + "implicit"), true;
    object.id = {};
    object.revision = {};
    ipam::Digest digest;
    digest.add(object);
    line += fmt::format(" {:x}", digest.value());
    if constexpr (requires { object.reason; })
      if (ipam::stands_for_gateway(object)) line += " gateway";
    return lines.insert(line), true;
  };
  state.visit_vrfs({}, add);
  state.visit_networks({}, add);
  state.visit_allocations({}, add);
  state.visit_reservations({}, add);
  for (const auto& entry : state.catalog().vlans()) add(entry.second);
  state.catalog().labels().visit({}, add);
  for (const auto& entry : state.catalog().custom_fields()) add(entry.second);
  return lines;
}

// Makes one to four writes, and undoes them in reverse order. It then usually undoes the
// undos, so that the address plan grows. Returns the number of undos.
int run_undo_model(std::uint64_t seed) {
  base::Random random(seed);
  World world;
  Lists lists = Lists::read(world);
  WriteGenerator generator(random, lists, seed % 2 ? ipam::Family::ipv4 : ipam::Family::ipv6);
  using Stack = std::vector<std::pair<ipam::Revision, std::multiset<std::string>>>;
  int undos = 0;
  const auto latest_entries = [&] {
    std::string lines;
    const json::value audit = json::parse(succeed(world, get("audit?limit=30")));
    for (const json::value& entry : audit.as_array())
      lines.insert(0, fmt::format("\n{} {} {}", json::serialize(entry.at("revision")),
                                  string_in(entry.as_object(), "resource"),
                                  string_in(entry.as_object(), "details")));
    return lines;
  };
  const auto undo_all = [&](Stack writes) {
    Stack done;
    for (; !writes.empty(); writes.pop_back(), ++undos) {
      auto plan = plan_without_ids(world.state);
      ++world.now;
      const http::Response response =
          send(world, post(fmt::format("revisions/{}/undo", writes.back().first.value())));
      const auto says = [&](const char* text) {
        return response.body.contains(text);
      };
      // Stop if a quarantine blocks this undo. Undoing a later allocation starts a new quarantine,
      // which keeps an earlier holder from the address and a network from shrinking past it.
      if (!done.empty() && (says("is in quarantine") || says("would end before"))) break;
      // Stop if the undo would shorten a lease. An extended lease stays extended, so the earlier
      // address plans cannot be restored.
      if (says("keeps the end of its lease")) break;
      REQUIRE_MESSAGE(response.status == 200, response.body, latest_entries());
      const auto now = plan_without_ids(world.state);
      std::vector<std::string> extra, missing;
      std::ranges::set_difference(now, writes.back().second, std::back_inserter(extra));
      std::ranges::set_difference(writes.back().second, now, std::back_inserter(missing));
      // Like every write, an undo reserves the unprotected gateways in the ranges that it changes,
      // even if someone had deleted such a reservation. The earlier address plans then differ.
      const auto is_gateway = [](const std::string& line) { return line.ends_with(" gateway"); };
      if (missing.empty() && !extra.empty() && std::ranges::all_of(extra, is_gateway)) {
        const std::string entries = latest_entries();
        if (entries.find(" Reserved ", entries.rfind("Undid revision")) != std::string::npos)
          return Stack();
      }
      REQUIRE_MESSAGE(extra.size() + missing.size() == 0, response.body,
                      fmt::format("\nextra: {}\nmissing: {}", extra, missing), latest_entries());
      done.emplace_back(world.revision(), std::move(plan));
    }
    return done;
  };
  for (int round = 0; round < 60; ++round) {
    CAPTURE(round);
    Stack writes;
    for (std::uint64_t left = random.between(1, 4); left > 0; --left) {
      lists = Lists::read(world);
      auto plan = plan_without_ids(world.state);
      ++world.now;
      if (random.chance(25)) {
        const auto body = random.chance(25)
                              ? unit::random_field_command(random, world.state)
                              : unit::random_catalog_command(random, world.state.counters());
        const api::Write write{{.body = body},
                               [](const ipam::Outcome&) { return http::Response(); }};
        world.perform(api::Action{0, write});
      } else {
        send(world, generator.next());
      }
      if (plan_without_ids(world.state) != plan)
        writes.emplace_back(world.revision(), std::move(plan));
    }
    Stack undone = undo_all(std::move(writes));
    if (random.chance(70)) undo_all(std::move(undone));
    check_holders_and_stats(world, Lists::read(world));
  }
  return undos;
}

}  // namespace

TEST_CASE("random writes keep lists, statistics, history and watches consistent") {
  std::map<std::string, int> actions;
  std::uint64_t seeds = 0;
  std::uint64_t last_seed = 0;
  for_each_seed(unit::is_short ? 2 : 10, [&](std::uint64_t seed) {
    run_model(seed, actions);
    ++seeds;
    last_seed = seed;
  });
  if (seeds < 10) return;  // Fewer seeds do not reach each kind of change.
  for (const std::string action :
       {"vrf_updated", "vrf_deleted", "network_resized", "network_moved", "network_split",
        "network_merged", "network_deleted", "allocations_moved", "reservation_updated",
        "reservation_deleted", "ip_renewed", "ip_released", "ip_expired", "allocation_updated",
        "vlan_created", "vlan_updated", "vlan_deleted", "label_created", "label_updated",
        "label_deleted", "custom_field_created", "custom_field_updated", "custom_field_deleted"}) {
    // Ten new seeds can miss a rare change by chance.
    while (actions[action] == 0 && ++seeds <= 30) {
      ++last_seed;
      INFO("replay with IPAM_TEST_SEED=", last_seed, " IPAM_TEST_SEEDS=1");
      run_model(last_seed, actions);
    }
    CHECK_MESSAGE(actions[action] > 0, action);
  }
}

TEST_CASE("random writes followed by their undos give the earlier address plan") {
  for_each_seed(unit::is_short ? 4 : 20,
                [](std::uint64_t seed) { CHECK(run_undo_model(seed) > 20); });
}

TEST_CASE("an undo that moves a VLAN back to its group restores the group's label") {
  CHECK(run_undo_model(771001505) > 20);
}
