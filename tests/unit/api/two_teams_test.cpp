// Tests that one team's activity does not affect another team's responses. Team blue sends the same
// requests to two servers. On one of the servers, team red also works with the same addresses.
// Blue's responses must be equal on both servers, except for ids and revisions, which are numbered
// across all teams.
#include <doctest/doctest.h>
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <cctype>
#include <set>
#include <vector>

#include "api/core/route_table.hpp"
#include "base/random.hpp"
#include "harness.hpp"
#include "tests/unit/rounds.hpp"

using namespace api_test;

namespace {

constexpr std::string_view id_kinds[] = {"net-", "alloc-", "res-"};
// The strings that precede a revision number in a response. Fencing tokens and event IDs are
// included, because they are also numbered across all VRFs.
constexpr std::string_view revision_keys[] = {"\"revision\":", "\"fence\":", "revision ",
                                              "\nid: ", "\"undone_revision\":", "revision-",
                                              "\"rev-", "-audit-"};

// Calls `change` for each id in the text, and replaces the id with the result.
template <class Change>
std::string with_ids(std::string_view text, Change change) {
  std::string result;
  while (!text.empty()) {
    std::size_t prefix = 0, size = 1;
    for (const std::string_view kind : id_kinds)
      if (text.starts_with(kind)) prefix = kind.size();
    for (const std::string_view key : revision_keys)
      if (text.starts_with(key)) size = key.size();
    const bool is_revision = size > 1 || text.starts_with('@');  // as in an export
    std::size_t end = prefix > 0 ? prefix : size;
    if (prefix > 0 || is_revision)
      while (end < text.size() && std::isdigit(static_cast<unsigned char>(text[end]))) ++end;
    const std::string_view found = text.substr(0, end);
    if (prefix > 0 && end > prefix)
      result += change(std::string(found));
    else
      result += is_revision ? text.substr(0, size) : found;
    text.remove_prefix(end);
  }
  return result;
}

class Teams {
 public:
  explicit Teams(std::uint64_t seed) : random_(seed) {
    // Imported hosts get no default, so both teams have objects that do not fit the field.
    const auto field = post("custom-fields", R"({"key":"stage","kinds":["allocation"],
                                                 "required":true,"default":"new"})");
    for (World* world : {&both_, &alone_}) REQUIRE(world->perform(field).status == 201);
    for (World* world : {&both_, &alone_})
      REQUIRE(world->perform(post("vrfs", R"({"name":"blue"})")).status == 201);
    REQUIRE(both_.perform(post("vrfs", R"({"name":"red"})")).status == 201);
    for (World* world : {&both_, &alone_})
      REQUIRE(world->perform(post("tokens", R"({"name":"b","role":"editor","vrfs":["blue"]})"))
                  .status == 201);
    REQUIRE(both_.perform(post("tokens", R"({"name":"r","role":"editor","vrfs":["red"]})"))
                .status == 201);
    for (int i = 0; i < 3; ++i) note_revisions();
  }

  // Sends an undo as blue, for a recent write of either team. A write of red must be treated like a
  // revision that does not exist.
  void undo() {
    const auto undo_request = [](const std::string& revision) {
      return post("revisions/" + revision + "/undo");
    };
    std::size_t index = revisions_.size() - 1 - random_.below(3);
    // Skip the requests that were refused before they reached the Raft log, because they have no
    // revision.
    while (index > 0 && revisions_[index - 1].second == revisions_[index].second) --index;
    const auto& [of_both, of_alone] = revisions_[index];
    const bool is_of_red = of_both.size() > 1 && random_.chance(30) && of_both.back() != of_both[0];
    const http::Request wanted = undo_request(is_of_red ? "99999" : of_alone);
    const http::Response here =
        both_.perform(api::route(undo_request(is_of_red ? of_both.back() : of_both[0]), blue_));
    const http::Response there = alone_.perform(api::route(wanted, blue_));
    if (there.status < 300) learn(here.body, there.body);
    compare(wanted, here, there);
    if (there.status != 404) note_revisions();
  }

  void step() {
    if (random_.chance(8)) undo();
    if (random_.chance(50)) {
      (void)both_.perform(api::route(draw_write("red", both_.state), red_));
      revisions_.back().first.push_back(revision_of(both_));
      return;
    }
    send(draw_write("blue", alone_.state));
  }

  // Sends valid requests to the routes for which random requests rarely succeed. It must be called
  // while blue has no networks.
  void send_rare_requests() {
    (void)both_.perform(
        api::route(post("networks", R"({"cidr":"10.0.0.0/29","vrf":"red"})"), red_));
    send(post("networks", R"({"cidr":"10.0.0.0/29","vrf":"blue"})"));
    send(post("networks", R"({"cidr":"10.0.0.8/29","vrf":"blue"})"));
    send(post("networks/net-1/reservations", R"({"start":"10.0.0.2"})"));
    send(get("networks/net-1/reservations/res-1"));
    send(patch("networks/net-1/reservations/res-1", R"({"reason":"r"})"));
    send(del("networks/net-1/reservations/res-1"));
    send(post("networks/merge", R"({"ids":["net-1","net-2"]})"));
    const auto report = [](const std::string& vrf) {
      return request(http::Method::put, "/api/v1/services/of-" + vrf,
                     R"({"kind":"dns","state":"ok","vrf":")" + vrf + R"("})");
    };
    REQUIRE(both_.perform(api::route(report("red"), red_)).status == 200);
    send(report("red"));
    send(report("blue"));
  }

  void send(const http::Request& wanted) {
    const http::Response here = both_.perform(api::route(translated(wanted), blue_));
    const http::Response there = alone_.perform(api::route(wanted, blue_));
    if (there.status < 300) learn(here.body, there.body);
    // Learn the ids of the imported objects from the import's change event.
    if (there.status < 300) learn(last_event(both_), last_event(alone_));
    compare(wanted, here, there);
    note_revisions();
  }

  // Reads every route that a team may read, for each object, now and at earlier revisions.
  void read_all() {
    const http::Request conversion = post("export/xlsx", "cidr\n10.0.0.0/24\n");
    compare(conversion, both_.perform(api::route(conversion, blue_)),
            alone_.perform(api::route(conversion, blue_)));
    for (const api::Route& route : api::route_table()) {
      // Skip the writes that a team may send, because step() covers them.
      if (route.method != http::Method::get && route.access.for_limited) continue;
      if (!route.access.for_limited) {
        const auto asked = request(route.method, "/api/v1" + std::string(route.pattern));
        CHECK(both_.perform(api::route(asked, blue_)).status == 403);
        routes.insert(&route);
        continue;
      }
      if (route.pattern.starts_with("/vlans") || route.pattern.starts_with("/labels")) {
        if (!route.pattern.ends_with("{id}")) read_records(route.pattern);
        continue;
      }
      if (!route.has(api::Trait::reads_data) && routes.contains(&route)) continue;
      for (const std::string& target : targets(std::string(route.pattern))) {
        std::vector<std::string> queries{""};
        for (const std::string_view parameter : route.parameters) {
          if (parameter == "vrf") queries.insert(queries.end(), {"vrf=blue", "vrf=red"});
          if (parameter == "q" && route.pattern == "/search")
            queries.insert(queries.end(), {"q=web&limit=1", "q=10.0.0.1&limit=1",
                                           "q=10.0.0.1&broad=true", "q=vlan+7&broad=true"});
          if (parameter == "site")
            for (const std::string filter : {"site=London", "tag=t&vlan=7", "metadata.team=red"})
              queries.insert(queries.end(), {filter, filter + "&limit=1",
                                             filter + "&network_id=" + any("net-", 12)});
          if (parameter == "parent_id")
            queries.insert(queries.end(), {"vlan=7", "vlan=7&site=London", "site=london"});
          if (parameter == "type")
            queries.insert(queries.end(), {"type=allocation", "type=reservation", "type=vlan"});
          if (parameter == "since") queries.push_back("since=0");
          for (const char* name : {"stats", "free", "count"})
            if (parameter == name) queries.push_back(std::string(name) + "=true");
          for (const char* name : {"within", "contains", "cidr"})
            if (parameter == name) queries.push_back(std::string(name) + "=10.0.0.0/24");
          if (parameter == "zone")
            queries.insert(queries.end(), {"format=csv", "format=hosts"});
          if (parameter == "network_id") queries.push_back("network_id=" + any("net-", 12));
          if (parameter == "network_id")
            queries.push_back("all=true&network_id=" + any("net-", 12));
          if (parameter == "q")
            queries.insert(queries.end(), {"q=10.0.0", "q=web", "q=" + any("alloc-", 30)});
        }
        const bool has_past = std::ranges::contains(route.parameters, "at");
        for (const std::string& query : queries) {
          read(target, query, false);
          if (has_past) read(target, query, true);
        }
      }
    }
  }

  int answers = 0;                     // the number of responses with status 200
  std::set<const api::Route*> routes;  // the routes that succeeded or are forbidden for the team

 private:
  static std::string revision_of(World& world) {
    return header_of(world.perform(get("vrfs?limit=1")), "X-Ipam-Revision");
  }
  // Records the current revisions of the two servers as a pair. Both revisions show the same data
  // to blue.
  void note_revisions() { revisions_.push_back({{revision_of(both_)}, revision_of(alone_)}); }

  std::string last_event(World& world) const {
    const auto since = std::to_string(std::stoull(revision_of(world)) - 1);
    return body_of(world.perform(api::route(get("watch?since=" + since), blue_)));
  }

  std::string any(std::string_view kind, std::uint64_t count) {
    return fmt::format("{}{}", kind, 1 + random_.below(count));
  }
  std::string address() { return fmt::format("10.0.{}.{}", random_.below(3), random_.below(6)); }

  std::vector<std::string> targets(const std::string& pattern) {
    const std::size_t at = pattern.find("{id}");
    if (at == std::string::npos) return {pattern};
    if (pattern.starts_with("/custom")) return {std::string(pattern).replace(at, 4, "field-1")};
    std::vector<std::string> found;
    if (pattern.starts_with("/addresses")) {
      for (int i = 0; i < 18; ++i)
        found.push_back(fmt::format("/addresses/10.0.{}.{}", i / 6, i % 6));
      return found;
    }
    if (pattern.ends_with("{reservation_id}"))  // Two random ids rarely belong together.
      alone_.state.visit_reservations(ipam::ReservationId(1), [&](const ipam::Reservation& one) {
        found.push_back(fmt::format("/networks/{}/reservations/{}", ipam::to_string(one.network_id),
                                    ipam::to_string(one.id)));
        return false;
      });
    for (int i = 0; i < 3; ++i) {
      std::string target = pattern;
      const std::string id = pattern.starts_with("/vrfs")      ? (i == 0 ? "red" : "blue")
                             : pattern.starts_with("/networks") ? any("net-", 12)
                                                                : any("alloc-", 30);
      target.replace(at, 4, id);
      const std::size_t inner = target.find("{reservation_id}");
      if (inner != std::string::npos) target.replace(inner, 16, any("res-", 6));
      found.push_back(target);
    }
    return found;
  }

  // Returns the request with its ids translated for the server that has both teams. The ids in
  // `request` are those of the server that has only blue.
  http::Request translated(http::Request request) const {
    const auto to_both = [this](const std::string& id) {
      const auto known = to_both_.find(id);
      return known == to_both_.end() ? foreign(id) : known->second;
    };
    request.path = with_ids(request.path, to_both);
    request.query = with_ids(request.query, to_both);
    request.body = with_ids(request.body, to_both);
    return request;
  }
  // Returns an id of the same kind as `id` that blue has never seen. The id may belong to red.
  std::string foreign(const std::string& id) const {
    const std::string kind = id.substr(0, id.find('-') + 1);
    int skipped = std::stoi(id.substr(kind.size())) % 3;  // Consecutive ids map to different ids.
    for (int number = 1;; ++number) {
      std::string candidate = fmt::format("{}{}", kind, number);
      if (!to_alone_.contains(candidate) && skipped-- == 0) return candidate;
    }
  }

  void learn(const std::string& here, const std::string& there) {
    std::vector<std::string> ids_here, ids_there;
    with_ids(here, [&](std::string id) { return ids_here.emplace_back(std::move(id)); });
    with_ids(there, [&](std::string id) { return ids_there.emplace_back(std::move(id)); });
    if (ids_here.size() != ids_there.size()) return;  // compare() reports the difference.
    for (std::size_t i = 0; i < ids_here.size(); ++i)
      if (!to_alone_.contains(ids_here[i]) && !to_both_.contains(ids_there[i])) {
        to_alone_[ids_here[i]] = ids_there[i];
        to_both_[ids_there[i]] = ids_here[i];
      }
  }

  void read(const std::string& target, const std::string& query, bool in_past) {
    http::Request there = get("/api/v1" + target + "?" + query);
    http::Request here = translated(there);
    if (in_past) {
      const std::size_t back = random_.below(random_.chance(70) ? 3 : revisions_.size());
      const auto& [of_both, of_alone] = revisions_[revisions_.size() - 1 - back];
      const std::string separator = query.empty() ? "" : "&";
      here.query += separator + "at=" + of_both[random_.below(of_both.size())];
      there.query += separator + "at=" + of_alone;
    }
    const http::Response answer = alone_.perform(api::route(there, blue_));
    answers += answer.status == 200;
    compare(there, both_.perform(api::route(here, blue_)), answer);
  }

  // Compares the VLANs or labels that blue sees. Both teams share these records, so their ids and
  // their order depend on the other team.
  void read_records(std::string_view pattern) {
    const std::string list = "/api/v1" + std::string(pattern);
    const auto seen_in = [&](World& world, const std::string& at) {
      const auto see = [&](const std::string& target) {
        http::Response response = world.perform(api::route(get(target), blue_));
        if (response.status == 200) routes.insert(api::find_route(get(target)));
        return response;
      };
      const auto text_of = [](boost::json::value record) {
        record.as_object()["id"] = nullptr;
        return with_ids(boost::json::serialize(record), [](const std::string&) { return "net"; });
      };
      std::multiset<std::string> seen;
      const http::Response listed = see(list + "?count=true");
      seen.insert(header_of(listed, "X-Total-Count"));
      const boost::json::value records = parsed(listed);
      for (const boost::json::value& record : records.as_array()) seen.insert(text_of(record));
      const ipam::Counters& counters = world.state.counters();
      for (std::uint64_t id = 1; id < std::max(counters.next_vlan, counters.next_label); ++id)
        for (const std::string& query : {std::string(), "?at=" + at}) {
          const std::string_view kind = pattern.substr(1, pattern.size() - 2);
          const http::Response one = see(fmt::format("{}/{}-{}{}", list, kind, id, query));
          if (one.status != 404) seen.insert(text_of(parsed(one)));
        }
      return fmt::format("{}", fmt::join(seen, "\n"));
    };
    const auto& moment = revisions_[random_.below(revisions_.size())];
    CHECK(seen_in(both_, moment.first.back()) == seen_in(alone_, moment.second));
  }

  static std::string body_of(const http::Response& response) {
    if (!response.stream) return response.body;
    if (!response.stream->is_of_events()) return streamed(response);
    std::string text;
    for (std::size_t before = 1; std::exchange(before, text.size()) != text.size();)
      response.stream->next([&text](const http::BodySource::Piece& piece) { text += piece.bytes; });
    response.stream->cancel();
    return text;
  }
  void compare(const http::Request& request, const http::Response& here,
               const http::Response& there) {
    CAPTURE(request.path);
    CAPTURE(request.query);
    CAPTURE(request.body);
    CHECK(here.status == there.status);
    CHECK(header_of(here, "X-Total-Count") == header_of(there, "X-Total-Count"));
    if (there.status < 300) routes.insert(api::find_route(request));
    const auto to_alone = [this](const std::string& id) {
      const auto known = to_alone_.find(id);
      return known == to_alone_.end() ? std::string("an id of nobody") : known->second;
    };
    const auto known = [this](const std::string& id) {
      return to_both_.contains(id) ? id : std::string("an id of nobody");
    };
    if (request.path.ends_with("/openapi.json")) {  // The ids in this document are only examples.
      CHECK(here.body == there.body);
      return;
    }
    if (request.path.ends_with("/placement") && there.status == 200) {
      // As in read_records(), both teams share the ids of VLANs and labels.
      const auto text_of = [](const http::Response& response) {
        std::string text = response.body;
        for (const std::string_view start : {"vlan-", "label-", "revision\":", "created_in\":"})
          for (std::size_t at = text.find(start); at != text.npos; at = text.find(start, at)) {
            at += start.size();
            text.erase(at, text.find_first_not_of("0123456789", at) - at);
          }
        return text;
      };
      CHECK(text_of(here) == text_of(there));
      return;
    }
    CHECK(with_ids(body_of(here), to_alone) == with_ids(body_of(there), known));
  }

  // Draws the id of a network and the id of an allocation, usually from this VRF.
  std::pair<std::string, std::string> draw_ids(ipam::VrfId vrf, const ipam::StateMachine& state) {
    std::vector<std::string> networks{any("net-", 12)}, allocations{any("alloc-", 30)};
    state.visit_networks(ipam::NetworkId(1), [&](const ipam::Network& network) {
      if (network.vrf == vrf) networks.push_back(ipam::to_string(network.id));
      return true;
    });
    state.visit_allocations(ipam::AllocationId(1), [&](const ipam::Allocation& allocation) {
      if (state.network(allocation.network_id)->vrf == vrf)
        allocations.push_back(ipam::to_string(allocation.id));
      return true;
    });
    return {networks[random_.below(networks.size())],
            allocations[random_.below(allocations.size())]};
  }

  http::Request draw_write(const char* vrf, const ipam::StateMachine& state) {
    const auto& [network, allocation] = draw_ids(state.vrf(std::string(vrf))->id, state);
    constexpr const char* cidrs[] = {"10.0.0.0/22", "10.0.0.0/24", "10.0.0.0/29", "10.0.1.0/29",
                                     "10.0.2.0/29"};
    std::string reservation = "networks/" + network + "/reservations/" + any("res-", 6);
    state.visit_reservations(ipam::ReservationId(1), [&](const ipam::Reservation& one) {
      if (random_.chance(50))
        reservation = fmt::format("networks/{}/reservations/{}", ipam::to_string(one.network_id),
                                  ipam::to_string(one.id));
      return true;
    });
    if (random_.chance(10))  // The teams share sites and VIDs, but not names and tenants.
      return patch("networks/" + network,
                   fmt::format(R"({{"vlan":{0},"metadata":{{"site":"s","tenant":"of {1}",)"
                               R"("vlan_name":"of {1}"}}}})",
                               random_.between(1, 2), vrf));
    if (random_.chance(8)) {
      const std::string ip = address();
      const std::string_view target = random_.chance(80) ? vrf : "red";
      if (random_.chance(25)) return del(fmt::format("observations?within={}&vrf={}", ip, target));
      return post("observations",
                  fmt::format(R"({{"vrf":"{}","hosts":[{{"ip":"{}","hostname":"{}"}}]}})", target,
                              ip, vrf));
    }
    switch (random_.below(33)) {
      case 0:
      case 1:
      case 2:
        return post("networks",
                    fmt::format(R"({{"cidr":"{}","vrf":"{}","quarantine_seconds":{}}})",
                                cidrs[random_.below(std::size(cidrs))], vrf,
                                random_.chance(50) ? "600" : "null"));
      case 3:
      case 4:
      case 5:
        return post("allocations",
                    fmt::format(R"({{"network_id":"{}","hostname":"web"}})", network));
      case 6:
        return post("allocations",
                    fmt::format(R"({{"network_id":"{}","ip":"{}"}})", network, address()));
      case 7:
      case 8:
      case 9:
      case 10: return post("allocations/" + allocation + "/release");
      case 11:
        return post("networks/" + network + "/reservations",
                    fmt::format(R"({{"start":"{}","reason":"of {}"}})", address(), vrf));
      case 12: return del("networks/" + network + "?allocations=to_parent");
      case 13: return del("networks/" + network);
      case 14: return post("networks/" + network + "/split", R"({"prefix_length":30})");
      case 15: return post("networks/" + network + "/subnets", R"({"prefix_length":30})");
      case 16: return post("networks/" + network + "/release");
      case 17:
        return post("networks/merge", fmt::format(R"({{"ids":["{}","net-{}"]}})", network,
                                                  std::stoi(network.substr(4)) + 1));
      case 18: return patch("allocations/" + allocation, R"({"description":"d"})");
      case 19: return post("allocations/" + allocation + "/renew", R"({"ttl":60})");
      case 20: return patch(reservation, R"({"reason":"r"})");
      case 21: return del(reservation);
      case 22:
        return post("transactions",
                    fmt::format(R"({{"operations":[{{"op":"allocation.release","id":"{}"}},)"
                                R"({{"op":"allocation.create","network_id":"{}"}}]}})",
                                allocation, network));
      case 23:
        return request(http::Method::post, "import?format=csv&on_conflict=update",
                       fmt::format("ip,vrf,hostname\n{},{},web\n", address(),
                                   random_.chance(80) ? vrf : "red"),
                       "text/csv");
      case 24:
        return request(http::Method::post, "import?format=csv&on_conflict=update&dry_run=true",
                       fmt::format("cidr,vrf,description\n{0},blue,new\n{0},red,new\n",
                                   cidrs[random_.below(std::size(cidrs))]),
                       "text/csv");
      case 25:
      case 26:
        return patch("networks/" + network,
                     fmt::format(R"({{"metadata":{{"site":"London","vlan":"7","team":"{}"}}}})",
                                 vrf));
      case 27: return post("allocations", R"({"where":{"site":"London"},"tags":["t"]})");
      case 28:
        return post("networks/subnets", R"({"where":{"within":"10.0.0.0/8"},"prefix_length":30})");
      case 29:
        return post("bulk", fmt::format(R"({{"op":"allocation.update","where":{{"vlan":7}},)"
                                        R"("add_tags":["t","{}"],"dry_run":{}}})",
                                        vrf, random_.chance(50)));
      case 30:
        return post("bulk",
                    fmt::format(R"({{"op":"allocation.release","ids":["{}"]}})", allocation));
      case 31:
        return post("bulk", R"({"op":"network.update","where":{"vrf":"red"},"add_tags":["t"]})");
      default:
        return request(http::Method::patch, "networks/" + network,
                       fmt::format(R"({{"description":"of {}"}})", vrf));
    }
  }

  base::Random random_;
  World both_, alone_;
  const api::Caller blue_{"b", ipam::Role::editor, {ipam::VrfId(2)}, ipam::TokenId(1)};
  const api::Caller red_{"r", ipam::Role::editor, {ipam::VrfId(3)}, ipam::TokenId(2)};
  std::map<std::string, std::string> to_both_, to_alone_;
  std::vector<std::pair<std::vector<std::string>, std::string>> revisions_;
};

}  // namespace

TEST_CASE("what a team is told has nothing to do with what another one does") {
  int answers = 0;
  Teams scripted(0);
  scripted.send_rare_requests();
  std::set<const api::Route*> routes = scripted.routes;
  for (std::uint64_t seed = 1; seed <= unit::rounds(40U); ++seed) {
    CAPTURE(seed);
    Teams teams(seed);
    teams.routes = routes;
    for (int step = 0; step < 99; ++step) {
      teams.step();
      if (step % 33 == 32) teams.read_all();
    }
    answers += teams.answers;
    routes = teams.routes;
  }
  CHECK(answers > unit::rounds(500));
  if (unit::is_short) return;  // A short run has too few seeds to reach the rarest writes.
  for (const api::Route& route : api::route_table()) {
    // The teams use API tokens, not personal sign-in. tests/unit/grants checks that people cannot
    // use each other's tokens.
    if (route.group == "sign-in" && route.access.for_limited) continue;
    CHECK_MESSAGE(routes.contains(&route), std::string(route.pattern));
  }
}
