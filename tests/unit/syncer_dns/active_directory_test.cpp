// Tests keytabs, the negotiation of keys and the daily refresh, without a Kerberos library.
#include <doctest/doctest.h>

#include <deque>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "model.hpp"
#include "syncer/dns/key_negotiation.hpp"
#include "syncer/dns/keytab.hpp"
#include "syncer/dns/wire.hpp"

using namespace dns_model;
using namespace std::string_literals;

namespace {

std::string keytab_entry(const std::vector<std::string>& components) {
  std::string entry = big_endian(components.size(), 2) + with_length("AD.TEST");
  for (const std::string& component : components) entry += with_length(component);
  entry += "\0\0\0\1\0\0\0\0\2\0\22"s + with_length("secret") + "\0\0\0\2"s;
  return big_endian(entry.size(), 4) + entry;
}

std::string account_or_error(const std::string& entries) {
  const auto principal = principal_in_keytab("\5\2" + entries);
  return principal ? principal->text() : principal.error();
}

// Performs the given steps. The MAC of a text is that text.
class ScriptedContext : public SecurityContext {
 public:
  explicit ScriptedContext(std::deque<Step> steps)
      : SecurityContext("key"), steps_(std::move(steps)) {}
  std::expected<Step, std::string> step(std::string_view token) override {
    if (steps_.empty() || token != std::exchange(awaited_, "reply"))
      return std::unexpected("refused"s);
    Step next = steps_.front();
    steps_.pop_front();
    return next;
  }
  std::expected<std::string, std::string> sign(std::string_view text) override {
    return std::string(text);
  }
  bool verify(std::string_view text, std::string_view mac) override { return text == mac; }

 private:
  std::deque<Step> steps_;
  std::string_view awaited_;
};

KeyNegotiation scripted(std::deque<SecurityContext::Step> steps) {
  return *KeyNegotiation::begin(std::make_unique<ScriptedContext>(std::move(steps)));
}

struct KeyResponse {
  std::string name = "KEY";
  std::string algorithm = "gss-tsig";
  std::string token = "reply";
  unsigned rcode = 0;
  unsigned mode = 3;
  unsigned error = 0;
  std::uint64_t lifetime_seconds = 86'400;
  std::uint64_t signed_at = 300;
  bool is_signed = true;
  bool is_altered = false;

  // Returns "key", "again" or the error.
  std::string give_to(KeyNegotiation& negotiation) const {
    constexpr std::uint64_t inception = 0xffff'fff0;  // The expiration wraps around.
    std::string wire = "\0\7\200"s + big_endian(rcode, 1) + "\0\0\0\1\0\0\0\0"s + wire_name(name);
    wire += "\0\371\0\377\0\0\0\0"s;
    wire += with_length(wire_name(algorithm) + big_endian(inception, 4) +
                        big_endian(inception + lifetime_seconds, 4) + big_endian(mode, 2) +
                        big_endian(error, 2) + with_length(token) + "\0\0"s);
    ScriptedContext server(std::deque<SecurityContext::Step>{});
    if (is_signed) wire = sign_message(wire, server, signed_at)->wire;
    if (is_altered) wire[2] = '\204';
    const auto key = negotiation.take(wire, parse_response(wire).value());
    if (!key) return key.error();
    return *key ? "key" : "again";
  }
};

// Returns the records that the accepted updates have added although they were present.
Lines take_refreshed(Server& server) {
  Lines lines;
  for (const Request& request : std::exchange(server.accepted, {})) {
    CHECK(request.changes.size() <= 50);
    for (const RRsetChange& change : request.changes) {
      if (change.type == Type::txt || change.before.empty() || !change.deletions.empty()) continue;
      for (const std::string& value : change.additions)
        CHECK(lines.emplace(change.name, change.type, value).second);
    }
  }
  return lines;
}

}  // namespace

TEST_CASE("a keytab names one account") {
  const std::string user = keytab_entry({"svc"});
  const std::string service = keytab_entry({"host", "pc"});
  CHECK(account_or_error(keytab_entry({"SVC"}) + user) == "svc@AD.TEST");
  CHECK(account_or_error(service + user + service) == "svc@AD.TEST");
  CHECK(account_or_error(service) == "host/pc@AD.TEST");
  CHECK(account_or_error("\377\377\377\376.." + user + "\0\0\0\0.."s) == "svc@AD.TEST");
  CHECK(account_or_error(keytab_entry({"a@b/c"})) == "a\\@b\\/c@AD.TEST");
  CHECK(account_or_error(user + keytab_entry({"admin"})).find("several") != std::string::npos);
  std::vector<std::string> damaged = {keytab_entry({}), keytab_entry({"a\n"}), "\200\0\0\0"s};
  for (std::size_t size = 0; size < user.size(); ++size) damaged.push_back(user.substr(0, size));
  for (const std::string& entries : damaged)
    CHECK(account_or_error(entries).find("damaged") != std::string::npos);
}

TEST_CASE("a TKEY query has the token in its additional section") {
  CHECK(scripted({{"hello"}}).query(7, 1) ==
        "\0\7\0\0\0\1\0\0\0\0\0\1\3key\0\0\371\0\377\3key\0\0\371\0\377\0\0\0\0\0\37"
        "\10gss-tsig\0\0\0\0\1\0\0\0\361\0\3\0\0\0\5hello\0\0"s);
}

TEST_CASE("a key lasts no longer than the ticket, the server's key or four minutes") {
  const auto lifetime = [](std::uint32_t ticket_seconds, std::uint64_t key_seconds) {
    KeyNegotiation negotiation = scripted({{"hello"}, {"", true, ticket_seconds}});
    CHECK(KeyResponse{.lifetime_seconds = key_seconds}.give_to(negotiation) == "key");
    return negotiation.lifetime_seconds();
  };
  CHECK(lifetime(36'000, 86'400) == 240);
  CHECK(lifetime(100, 86'400) == 100);
  CHECK(lifetime(36'000, 40) == 40);
  CHECK(lifetime(36'000, 0) == 240);
}

TEST_CASE("a negotiation sends every token, in at most ten queries") {
  KeyNegotiation negotiation = scripted({{"first"}, {"second"}, {"third", true}});
  for (const char* const token : {"second", "third"}) {
    CHECK(KeyResponse{.is_signed = false}.give_to(negotiation) == "again");
    CHECK(negotiation.query(7, 1).find(token) != std::string::npos);
  }
  CHECK(KeyResponse().give_to(negotiation) == "key");

  KeyNegotiation endless = scripted(std::deque<SecurityContext::Step>(20, {"more"}));
  int queries = 1;
  while (KeyResponse().give_to(endless) == "again") ++queries;
  CHECK(queries == 10);
}

TEST_CASE("a negotiation fails unless the server proves the requested key") {
  const auto fails = [](const KeyResponse& response, const char* part, bool completes = true) {
    KeyNegotiation negotiation = scripted({{"hello"}, {"", completes}});
    return response.give_to(negotiation).contains(part);
  };
  CHECK(fails({.name = "other"}, "requested key"));
  CHECK(fails({.algorithm = "hmac-sha256"}, "requested key"));
  CHECK(fails({.mode = 2}, "requested key"));
  CHECK(fails({.token = "wrong"}, "refused"));
  CHECK(fails({.rcode = 5}, "REFUSED"));
  CHECK(fails({.error = 20}, "BADNAME"));
  CHECK(fails({.signed_at = 301}, "differs by 301 seconds"));
  CHECK(fails({.is_signed = false}, "no valid signature"));
  CHECK(fails({.is_altered = true}, "no valid signature"));
  CHECK(fails({}, "did not reach a result", false));
}

TEST_CASE("an update with an unproven response counts only if it is served") {
  for (const bool is_dropped : {false, true}) {
    Site site;
    site.write_many(2, "h");
    Process process(site.ipam, site.options);
    process.sync.take(0, site.server.serve(process.sync.next(site.now).value().request), site.now);
    const Request update = process.sync.next(site.now).value().request;
    if (!is_dropped) site.server.serve(update);
    process.sync.take(0, {.is_unproven = true}, site.now);
    process.settle(site.server, site.now);
    CHECK(process.reported("add") == site.server.records(forward_zone));
    CHECK(has_error(process, "does not serve") == is_dropped);
  }
}

TEST_CASE("the daily refresh adds each owned record once and passes over refusals") {
  Site site;
  site.options.adapt_to_active_directory();
  site.write_many(120, "h");
  site.run();
  site.server.zones[forward_zone].insert({address_line("foreign", 900), address_line("h1", 901),
                                          Line{"h2.example.test", Type::dhcid, ""}});
  site.now.wall_ms += bookmark_age_max_ms / 2;
  site.ipam.write({{200, "busy"}});
  site.run();
  CHECK(take_refreshed(site.server).empty());

  site.now.wall_ms += bookmark_age_max_ms / 2;
  site.server.rejects = [](const RRsetChange& change) {
    if (change.type != Type::txt) CHECK(change.ttl == 3600);
    return change.name == "h50.example.test";
  };
  Lines expected = site.ipam.implied(forward_zone);
  expected.erase(address_line("h2", 2));
  expected.erase(address_line("h50", 50));
  SUBCASE("in a single pass") {}
  SUBCASE("in a service") { site.options.mode = Mode::follow; }
  SUBCASE("if a prerequisite fails") { std::swap(site.server.rejects, site.server.contradicts); }
  SUBCASE("if a prerequisite fails in a service") {
    site.options.mode = Mode::follow;
    std::swap(site.server.rejects, site.server.contradicts);
  }
  SUBCASE("but not in a dry run") {
    site.options.mode = Mode::dry_run;
    expected.clear();
  }
  SUBCASE("but not with a TSIG key") {
    site.options.refreshes_daily = false;
    expected.clear();
  }
  const auto process = site.run();
  CHECK(take_refreshed(site.server) == expected);
  CHECK(process->errors.empty());
  CHECK(process->reported("add").empty());
  CHECK(process->reported("conflict").empty());
  site.run();
  CHECK(site.server.accepted.empty());
}

TEST_CASE("the daily refresh yields to changes and continues after a failure") {
  Site site;
  site.options.adapt_to_active_directory();
  site.write_many(120, "h");
  site.run();
  site.server.accepted.clear();
  site.now.wall_ms += bookmark_age_max_ms;
  site.options.mode = Mode::follow;
  Process process(site.ipam, site.options);
  while (site.server.accepted.size() < 2)
    process.sync.take(0, site.server.serve(process.sync.next(site.now).value().request), site.now);
  CHECK(process.sync.statuses().front().is_in_sync);
  site.ipam.write({{99, ""}});
  REQUIRE(process.sync.next(site.now));
  process.sync.take(0, {Response::Kind::failed, "down"}, site.now);
  process.settle(site.server, site.now);
  CHECK(site.is_equal());
  CHECK(take_refreshed(site.server) == site.ipam.implied(forward_zone));
}

TEST_CASE("a record whose prerequisite always fails is a conflict and stops no other record") {
  Site site;
  site.options.adapt_to_active_directory();
  site.ipam.write({{200, "old7"}});
  site.run();
  site.server.contradicts = [](const RRsetChange& change) {
    return change.name.ends_with("7.example.test");
  };
  site.ipam.write({{200, ""}});
  site.write_many(120, "h");
  SUBCASE("in a single pass") {}
  SUBCASE("in a service") { site.options.mode = Mode::follow; }
  const auto process = site.run();
  process->settle(site.server, site.now, 4 * site.options.interval_ms);

  Lines conflicts = {address_line("old7", 200)};
  Lines expected = site.ipam.implied(forward_zone);
  expected.insert(address_line("old7", 200));
  for (std::uint64_t host = 7; host < 120; host += 10)
    conflicts.insert(expected.extract(address_line(fmt::format("h{}", host), host)));
  CHECK(site.server.records(forward_zone) == expected);
  CHECK(process->reported("conflict") == conflicts);
  CHECK(process->errors.empty());
}

TEST_CASE("a second process that writes during the search for a record causes no false conflict") {
  for (std::size_t updates = 1; updates < 10; ++updates) {
    Site site;
    site.write_many(8, "h");
    site.server.contradicts = [](const RRsetChange& one) { return one.name == "h6.example.test"; };
    Process process(site.ipam, {.zones = {forward_zone}});
    while (site.server.updates < updates) {
      const Request request = process.sync.next(site.now).value().request;
      process.sync.take(0, site.server.serve(request), site.now);
    }
    site.run();
    process.settle(site.server, site.now);
    CHECK(process.reported("conflict") == Lines{address_line("h6", 6)});
    CHECK(site.server.records(forward_zone).size() == 7);
  }
}
