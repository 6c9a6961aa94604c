// Commands that read a file: what they send, again where they must, and what they say of it.
#include <doctest/doctest.h>

#include "world.hpp"

namespace {

std::string report(int created, int skipped, const std::string& refused = "") {
  return "{\"created\":" + std::to_string(created) + ",\"skipped\":" + std::to_string(skipped) +
         ",\"refused\":[" + refused + "],\"ignored\":[]}";
}

std::string key_of(const http::Request& request) {
  const std::string* key = request.header("Idempotency-Key");
  return key ? *key : "";
}

const std::vector<std::string> import_prefixes = {"import", "--format", "prefixes", "-"};

}  // namespace

TEST_CASE("transaction apply sends what the file says") {
  World world;
  world.in = R"([{"op":"network.create","cidr":"10.0.0.0/8"}])";
  world.answer(200, R"([{"id":"net-1"}])");
  CHECK(world.run({"transaction", "apply", "-"}) == 0);
  CHECK(world.out == "Transaction applied: 1 operation\n");
  CHECK(world.requests.back() ==
        R"(POST /api/v1/transactions {"operations":)" + world.in + "}");
  world.answer(200, "[null,null]");
  CHECK(world.run({"transaction", "apply", "--dry-run", "-"}) == 0);
  CHECK(world.out == "Transaction would succeed: 2 operations\n");
  world.answer(200, "[null]");
  CHECK(world.run({"transaction", "apply", "--output", "json", "-"}) == 0);
  CHECK(world.out == "[null]\n");
  world.answer_problem(409, "operations[0]: network 10.0.0.0/8 already exists as net-1");
  CHECK(world.run({"transaction", "apply", "-"}) == 1);
  CHECK(world.err == "Error: operations[0]: network 10.0.0.0/8 already exists as net-1\n");
}

TEST_CASE("a file that is no transaction is not sent") {
  World world;
  for (const char* text : {"", "{", "7"}) {
    world.in = text;
    CHECK(world.run({"transaction", "apply", "-"}) == 1);
  }
  world.in = std::string(40, '[') + std::string(40, ']');
  CHECK(world.run({"transaction", "apply", "-"}) == 1);
  CHECK(world.err.contains("exceeds a limit: arrays and objects must be nested at most 32 levels"));
  CHECK(world.run({"transaction", "apply", "."}) == 1);
  CHECK(world.err == "Error: cannot read .\n");
  CHECK(world.run({"transaction", "apply", "no/such/file"}) == 1);
  CHECK(world.err == "Error: cannot open no/such/file\n");
  CHECK(world.requests.empty());
}

TEST_CASE("import sends a file as one command, and a larger one in pieces") {
  World world;
  const auto add_networks = [&world](int first, int end) {
    for (int i = first; i < end; ++i)
      world.in += "10." + std::to_string(i / 256) + "." + std::to_string(i % 256) + ".0/24\n";
  };
  add_networks(0, 10'000);
  world.answer(200, report(9'998, 2));
  CHECK(world.run(import_prefixes) == 0);
  CHECK(world.out == "9998 created, 2 skipped, 0 refused\nformat: prefixes\n");
  REQUIRE(world.raw_requests.size() == 1);
  CHECK(world.raw_requests[0].query == "format=json&on_conflict=fail");
  CHECK(world.raw_requests[0].body.starts_with(R"({"type":"network","cidr":"10.0.0.0/24"})"));

  world.raw_requests.clear();
  add_networks(10'000, 10'500);
  for (const int rows : {2000, 2000, 2000, 2000, 2000, 500}) world.answer(200, report(rows, 0));
  CHECK(world.run(import_prefixes) == 0);
  CHECK(world.out == "10500 created, 0 skipped, 0 refused\nformat: prefixes\n");
  REQUIRE(world.raw_requests.size() == 6);
  CHECK_FALSE(key_of(world.raw_requests[0]).empty());
  CHECK(key_of(world.raw_requests[5]) != key_of(world.raw_requests[0]));
}

TEST_CASE("import sends smaller pieces after a 413") {
  World world;
  for (int i = 10; i < 18; ++i) world.in += std::to_string(i) + ".0.0.0/8\n";
  for (int i = 0; i < 2; ++i) world.answer_problem(413, "too large");
  for (int i = 0; i < 4; ++i) world.answer(200, report(2, 0));
  CHECK(world.run(import_prefixes) == 0);
  CHECK(world.out == "8 created, 0 skipped, 0 refused\nformat: prefixes\n");
  CHECK(world.err == "the file is too large for one request, so it is sent in batches\n");
  REQUIRE(world.raw_requests.size() == 6);
  std::string pieces;
  for (std::size_t i = 2; i < 6; ++i) {
    pieces += world.raw_requests[i].body;
    CHECK(key_of(world.raw_requests[i]) != key_of(world.raw_requests[i - 1]));
  }
  CHECK(pieces == world.raw_requests[0].body);

  // A single row cannot be divided. The error says what was imported before it.
  world.in = "10.0.0.0/8\n11.0.0.0/8\n";
  world.answer_problem(413, "too large");
  world.answer(200, report(1, 0));
  world.answer_problem(413, "too large");
  CHECK(world.run(import_prefixes) == 1);
  CHECK(world.err.ends_with("Error: too large (1 earlier row was created, 0 skipped)\n"));
}

TEST_CASE("nothing is sent of a file with errors, which are all told") {
  World world;
  world.in = "cidr,status\n10.0.0.0/8,activ\n10.0.0.0/33,\n11.0.0.0/8,\n";
  CHECK(world.run({"import", "-"}) == 1);
  CHECK(world.requests.empty());
  CHECK(world.err == "format: csv\ncolumns: cidr=cidr, status=status\n"
                     "row 2: the status of a network must be active, container, reserved or "
                     "deprecated, not \"activ\"\n"
                     "row 3: cidr: \"33\" is neither a prefix length from 0 to 32 nor a mask\n"
                     "To import only the other rows, add --omit '2-3'\n"
                     "A free address in an omitted row can then go to another host.\n"
                     "Error: nothing was imported: the file has 2 errors\n");
}

TEST_CASE("a piece whose outcome is not known is sent again as it was") {
  World world;
  world.in = "10.0.0.0/8";
  world.answer_problem(503, "no leader");
  world.answers.push_back(std::unexpected(
      client::ConnectionError{client::ConnectionError::Kind::no_answer, "the connection broke"}));
  world.answer(200, report(1, 0));
  CHECK(world.run(import_prefixes) == 0);
  CHECK(world.pauses == 2);
  REQUIRE(world.raw_requests.size() == 3);
  for (const http::Request& request : world.raw_requests) {
    CHECK(key_of(request) == key_of(world.raw_requests[0]));
    CHECK(request.body == world.raw_requests[0].body);
  }
  for (int i = 0; i < 40; ++i) world.answer_problem(503, "no leader");
  CHECK(world.run(import_prefixes) == 1);
  CHECK(world.err == "Error: no leader\n");
}

TEST_CASE("a piece that one of many tries may have done is not called undone") {
  World world;
  world.in = "10.0.0.0/8";
  const client::ConnectionError broken{client::ConnectionError::Kind::no_answer, "it broke"};
  const client::ConnectionError away{client::ConnectionError::Kind::not_reachable,
                                     "cannot reach h"};
  const auto is_doubt = [&world](const std::string& cause) {
    return world.err.starts_with("Error: the change may or may not have been made: ") &&
           world.err.contains(cause + ". Check `ipam audit");
  };
  world.answers.push_back(std::unexpected(broken));
  for (int i = 1; i < 40; ++i) world.answers.push_back(std::unexpected(away));
  CHECK(world.run(import_prefixes) == 1);
  CHECK(is_doubt("cannot reach h"));

  world.answer_problem(504, "its result is not known yet");
  for (int i = 1; i < 40; ++i) world.answer_problem(503, "no leader");
  CHECK(world.run(import_prefixes) == 1);
  CHECK(is_doubt("returned 503 (T)"));

  // What a proxy says that lost the server; and who may no more learn what became of it.
  world.answer(502, "<html>", "text/html");
  world.answer(200, report(1, 0));
  CHECK(world.run(import_prefixes) == 0);
  world.answer(502, "<html>", "text/html");
  world.answer_problem(401, "the token is not valid");
  CHECK(world.run(import_prefixes) == 1);
  CHECK(is_doubt("returned 401 (T)"));

  for (int i = 0; i < 40; ++i) world.answers.push_back(std::unexpected(away));
  CHECK(world.run(import_prefixes) == 3);
  CHECK(world.err.starts_with("Error: cannot reach h (is `ipam server` running"));
  CHECK(world.answers.empty());
}

TEST_CASE("a strict import whose first batch is in doubt does not say that nothing was imported") {
  World world;
  for (int i = 0; i < 10'001; ++i)
    world.in += "10." + std::to_string(i / 256) + "." + std::to_string(i % 256) + ".0/24\n";
  for (int dry_run = 0; dry_run < 6; ++dry_run) world.answer(200, report(1, 0));
  world.answer_problem(504, "its result is not known yet");
  world.answer_problem(503, "no leader: nothing was changed");
  world.repeats_last_answer = true;
  CHECK(world.run({"import", "--format", "prefixes", "--strict", "-"}) == 1);
  CAPTURE(world.err);
  CHECK(world.err.contains("Error: the change may or may not have been made: "));
  CHECK(world.err.ends_with("one batch of 2000 rows, which was the first\n"));
  CHECK_FALSE(world.err.contains("nothing was"));
}

TEST_CASE("a piece that was one request too many is sent again, not so with a wrong token") {
  World world;
  world.in = "10.0.0.0/8";
  for (const char* const seconds : {"1", "60"}) {
    http::Response held_up;
    held_up.status = 429;
    held_up.headers = {{"Retry-After", seconds}};
    world.answers.push_back(held_up);
  }
  CHECK(world.run(import_prefixes) == 1);
  CHECK(world.pauses == 1);
  CHECK(world.raw_requests.size() == 2);
}

TEST_CASE("import says which line of the file was refused") {
  World world;
  world.in = "# first\n10.0.0.0/8\n\n11.0.0.0/8\n";
  const std::string refused =
      R"({"position":2,"reason":"CHILD_HOLDS_ALLOCATIONS","detail":"alloc-1 is in the way"})";
  world.answer(200, report(1, 0, refused));
  CHECK(world.run(import_prefixes) == 1);
  CHECK(world.out ==
        "1 created, 0 skipped, 1 refused\nrow 4: alloc-1 is in the way\nformat: prefixes\n");
  CHECK(world.err == "Error: 1 row was refused\n");
  world.answer(200, report(1, 0, R"({"position":2,"detail":"to allocate it, set force: true"})"));
  CHECK(world.run(import_prefixes) == 1);
  CHECK(world.out.ends_with("it, run `ipam allocate --cidr NETWORK --ip ADDRESS --force`\n"
                            "format: prefixes\n"));
  // The server tells the first row that is in the way: a dry run tells all.
  world.answer(409, R"({"error":"nothing was imported: at 2: it exists","position":2})");
  world.answer(200, R"({"created":0,"skipped":1,"refused":[],"ignored":[],"changes":[
      {"position":1,"object":"network 10.0.0.0/8","action":"create","fields":{}},
      {"position":2,"object":"network 11.0.0.0/8","action":"keep","fields":{}}]})");
  CHECK(world.run(import_prefixes) == 1);
  CHECK(world.err == "row 4: network 11.0.0.0/8 already exists\n"
                     "Error: 1 row cannot be imported: nothing was imported. If these are other "
                     "networks with the same addresses, give their --vrf. To skip or update "
                     "existing objects, use --on-conflict skip or update\n");
  CHECK(world.raw_requests.back().query == "format=json&on_conflict=skip&dry_run=true");
  world.answer(409, R"({"error":"nothing was imported: at 2: it exists","position":2,
                        "summary":"it exists"})");
  world.answer_problem(503, "no leader");
  for (int i = 0; i < 40; ++i) world.answer_problem(503, "no leader");
  CHECK(world.run(import_prefixes) == 1);
  CHECK(world.err.starts_with("row 4: it exists\n"));
}

TEST_CASE("a dry run shows what would change, and looks at no more than one command") {
  World world;
  world.in = "10.0.0.0/8\n11.0.0.0/8\n";
  world.answer(200, R"({"created":1,"updated":1,"unchanged":0,"skipped":0,"refused":[],"ignored":[],
      "rows":[{"position":1,"object":"network 10.0.0.0/8","outcome":"update",
               "fields":{"description":["Old","New"]}},
              {"position":2,"object":"network 11.0.0.0/8","outcome":"create"}]})");
  CHECK(world.run({"import", "--dry-run", "--on-conflict", "update", "-"}) == 0);
  CHECK(world.out.find("update  network 10.0.0.0/8  description: Old → New") != std::string::npos);
  CHECK(world.out.ends_with("1 would be created, 1 updated, 0 unchanged, 0 refused\n"
                            "format: prefixes\n"));
}

TEST_CASE("import refuses options that it does not know") {
  World world;
  CHECK(world.run({"import", "--encoding", "utf-9", "-"}) == 2);
  CHECK(world.run({"import", "-f", "xml", "-"}) == 2);
  CHECK(world.run({"import", "-f", "csv", "--on-conflict", "ask", "-"}) == 2);
  CHECK(world.run({"import", "-f", "csv", "--clear-empty", "-"}) == 2);
  CHECK(world.requests.empty());
}

TEST_CASE("export prints what the server writes, of what was asked for") {
  World world;
  world.answer(200, "type,name\nnetwork,\n", "text/csv; charset=utf-8");
  CHECK(world.run({"export", "--format", "csv", "--vrf", "blue"}) == 0);
  CHECK(world.out == "type,name\nnetwork,\n");
  CHECK(world.requests.back() == "GET /api/v1/export?format=csv&vrf=blue");
  world.answer(200, "; by ipam\n", "text/dns");
  CHECK(world.run({"export", "-f", "zone", "--zone", "a.org", "--within", "10.0.0.0/8"}) == 0);
  CHECK(world.requests.back() ==
        "GET /api/v1/export?format=zone&within=10.0.0.0%2F8&zone=a.org");
  CHECK(world.err.empty());
  world.answer(200, "; by ipam\n; left out: 10.0.0.1, …\n; 1 left out\n; no name server\n",
               "text/dns");
  CHECK(world.run({"export", "-f", "zone", "--zone", "a.org"}) == 0);
  CHECK(world.err == "; 1 left out\n; no name server\n");
  world.answer_problem(404, "network not found: net-9");
  CHECK(world.run({"export", "--network", "net-9"}) == 1);
  CHECK(world.out.empty());
  CHECK(world.run({"export", "--format", "xml"}) == 2);
  CHECK(world.run({"export", "--format", "zone"}) == 2);
  CHECK(world.run({"export", "--zone", "a.org"}) == 2);
  CHECK(world.run({"export", "--name-server", "a.org"}) == 2);
  CHECK(world.run({"export", "--domain", "a.org"}) == 2);
  CHECK(world.run({"export", "--raw"}) == 2);
  world.answer(200, "type,name\n", "text/csv; charset=utf-8");
  CHECK(world.run({"export", "--format", "csv", "--raw"}) == 0);
  CHECK(world.requests.back() == "GET /api/v1/export?format=csv&raw=true");
}

TEST_CASE("import --on-conflict update says what it changed") {
  World world;
  world.in = "10.0.0.0/8\n";
  world.answer(200, R"({"created":1,"updated":2,"unchanged":3,"skipped":0,"refused":[]})");
  CHECK(world.run({"import", "-f", "prefixes", "--on-conflict", "update", "-"}) == 0);
  CHECK(world.out == "1 created, 2 updated, 3 unchanged, 0 refused\nformat: prefixes\n");
  CHECK(world.raw_requests.back().query == "format=json&on_conflict=update");
  CHECK(world.run({"import", "-f", "prefixes", "--on-conflict", "ask", "-"}) == 2);
}

TEST_CASE("import sends what a file gives though it is what a new object has, or empty") {
  World world;
  const std::string csv =
      "type,cidr,ip,hostname,description,pool,Site\n"
      "network,10.0.0.0/24,,,,no,\n"
      "allocation,,10.0.0.5,,x,,Bonn\n";
  const auto sent_with = [&](std::vector<std::string> arguments) {
    world.in = csv;
    world.answer(200, "[]");  // A column's title could be the label of a custom field.
    world.answer(200, R"({"created":0,"updated":2,"unchanged":0,"skipped":0,"refused":[]})");
    arguments.insert(arguments.begin(), {"import", "--on-conflict", "update"});
    CHECK(world.run(arguments) == 0);
    return world.raw_requests.back().body;
  };
  CHECK(sent_with({"-"}) ==
        R"({"type":"network","cidr":"10.0.0.0/24","pool":"false"})" "\n"
        R"({"type":"allocation","ip":"10.0.0.5","description":"x","metadata":{"site":"Bonn"},)"
        R"("derived":["follows_network"]})" "\n");
  CHECK(sent_with({"--clear-empty", "-"}) ==
        R"({"type":"network","cidr":"10.0.0.0/24","pool":"false","description":"",)"
        R"("metadata":{"hostname":"","site":""}})" "\n"
        R"({"type":"allocation","ip":"10.0.0.5","description":"x","hostname":"",)"
        R"("metadata":{"pool":"","site":"Bonn"},"derived":["follows_network"]})" "\n");
  CHECK(world.raw_requests.back().query == "format=json&on_conflict=update&clear_empty=true");
}
