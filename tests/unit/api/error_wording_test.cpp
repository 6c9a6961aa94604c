// Tests the state machine's error messages that the API rewords for users, by causing each error.
#include "both_apis.hpp"
#include "ipam/model/released_text.hpp"

using namespace api_test;

namespace {

// Collects the responses to requests that must be refused.
class Refusals {
 public:
  // Replaces the address plan with a new one that has only this network. Its id is net-1.
  void begin(std::string_view network_fields) {
    world_ = std::make_unique<World>();
    accept("networks", network_fields);
  }
  void accept(std::string path, std::string_view fields = {}) {
    succeed(*world_, post(std::move(path), fmt::format("{{{}}}", fields)));
  }
  void accept(const http::Request& request) { succeed(*world_, request); }
  void allocate(std::string_view fields) { accept(allocation(fields)); }

  void refuse(const http::Request& request) { keep(send(*world_, request)); }
  void refuse(std::string path, std::string_view fields) {
    refuse(post(std::move(path), fmt::format("{{{}}}", fields)));
  }
  void refuse_allocation(std::string_view fields) { refuse(allocation(fields)); }
  void refuse_patch(std::string path, std::string_view fields) {
    refuse(request(http::Method::patch, std::move(path), fmt::format("{{{}}}", fields)));
  }
  // Passes a command directly to the state machine, which must refuse it. This is for commands that
  // the API would refuse before they reach the Raft log.
  void refuse_command(const ipam::Command& command) {
    const ipam::Revision next(world_->revision().value() + 1);
    const ipam::Outcome outcome = world_->state.preview(next, world_->now, command, world_->rules);
    keep(api::problem(std::get<ipam::Error>(outcome)));
  }

  static http::Request allocation(std::string_view fields) {
    return post("allocations", fmt::format(R"({{"network_id":"net-1",{}}})", fields));
  }

  bool shows(const ipam::Rewording& row) const {
    return std::ranges::any_of(refusals_, [&row](const api::Refusal& refusal) {
      return refusal.problem == api::problem_of(row.code) && refusal.detail.contains(row.shown);
    });
  }

 private:
  void keep(const http::Response& response) {
    const api::Refusal* const refusal = api::refusal_of(response);
    REQUIRE_MESSAGE(refusal != nullptr, "refusal ", refusals_.size(), ": ", response.body);
    refusals_.push_back(*refusal);
  }

  std::unique_ptr<World> world_;
  std::vector<api::Refusal> refusals_;
};

// Returns the fields of a transaction whose operation number i is `operation(i)`.
std::string operations_of(int count, const std::function<std::string(int)>& operation) {
  std::string text;
  for (int i = 0; i < count; ++i) text += fmt::format("{}{{{}}}", i == 0 ? "" : ",", operation(i));
  return fmt::format(R"("operations":[{}])", text);
}

std::string metadata_of(std::size_t entries, std::string_view value) {
  std::string text;
  for (std::size_t i = 0; i < entries; ++i)
    text += fmt::format(R"({}"key{}":"{}")", i == 0 ? "" : ",", i, value);
  return fmt::format(R"("metadata":{{{}}})", text);
}

void cause_allocation_errors(Refusals& refusals) {
  refusals.begin(R"("cidr":"10.0.0.0/24","quarantine_seconds":60)");
  refusals.refuse_allocation(R"("ip":"10.0.0.0")");
  refusals.allocate(R"("ip":"10.0.0.1")");
  refusals.refuse("allocations/alloc-1/release", R"("fence":99)");
  refusals.accept("allocations/alloc-1/release");
  refusals.refuse_allocation(R"("ip":"10.0.0.1")");
  refusals.accept("networks/net-1/reservations", R"("start":"10.0.0.9","end":"10.0.0.9")");
  refusals.refuse_allocation(R"("ip":"10.0.0.9")");
  refusals.refuse_allocation(R"("count":250)");
  refusals.refuse_allocation(R"("count":20,"range_end":"10.0.0.8")");
  refusals.allocate(R"("hostname":"web")");
  refusals.refuse_allocation(R"("hostname":"web","unique_hostname":true)");
  refusals.accept(with_key(Refusals::allocation(R"("name":"a")"), "key"));
  refusals.refuse(with_key(Refusals::allocation(R"("name":"b")"), "key"));

  refusals.begin(R"("cidr":"10.0.0.0/24","status":"reserved")");
  refusals.refuse_allocation(R"("count":1)");
  refusals.refuse("networks/net-1/subnets", R"("prefix_length":26)");

  refusals.begin(R"("cidr":"10.0.0.0/16","status":"container")");
  refusals.refuse_allocation(R"("ip":"10.0.5.7")");
  refusals.accept("tokens", R"("name":"ci","role":"allocator")");
  refusals.refuse_command(
      {.body = ipam::DeleteNetwork{ipam::NetworkId(1)}, .token = ipam::TokenId(1)});
}

void cause_reshaping_errors(Refusals& refusals) {
  refusals.begin(R"("cidr":"10.0.0.0/24","quarantine_seconds":60)");
  refusals.allocate(R"("ip":"10.0.0.127")");
  refusals.refuse_patch("networks/net-1", R"("cidr":"10.0.0.0/25")");
  refusals.refuse(del("networks/net-1?allocations=to_parent"));
  refusals.accept("allocations/alloc-1/release");
  refusals.refuse_patch("networks/net-1", R"("cidr":"10.0.0.0/25")");
  refusals.refuse("networks/net-1/split", R"("prefix_length":25)");

  refusals.begin(R"("cidr":"10.0.0.0/24")");
  refusals.allocate(R"("ip":"10.0.0.120","count":16)");
  refusals.refuse("networks/net-1/split", R"("prefix_length":25)");
  refusals.refuse("networks", R"("cidr":"10.0.0.0/25")");

  refusals.begin(R"("cidr":"10.0.0.0/24")");
  refusals.accept("networks/net-1/reservations", R"("start":"10.0.0.120","end":"10.0.0.135")");
  refusals.refuse("networks/net-1/split", R"("prefix_length":25)");
  refusals.refuse_patch("networks/net-1", R"("cidr":"10.0.0.0/26")");
  refusals.refuse("networks/net-1/reservations", R"("start":"10.0.0.130","end":"10.0.0.140")");
  refusals.accept("vrfs", R"("name":"blue")");
  refusals.accept("networks", R"("cidr":"10.0.0.0/25","vrf":"blue")");
  refusals.refuse_patch("networks/net-1", R"("vrf":"blue")");
  refusals.accept("networks", R"("cidr":"10.0.0.0/28")");
  refusals.refuse("networks/net-1/reservations", R"("start":"10.0.0.10","end":"10.0.0.20")");
}

void cause_limit_errors(Refusals& refusals) {
  refusals.begin(R"("cidr":"10.0.0.0/24",)" + metadata_of(ipam::metadata_entries_max, "v"));
  refusals.refuse_patch("networks/net-1", R"("metadata":{"one more":"v"})");

  refusals.begin(R"("cidr":"10.0.0.0/16")");
  const auto reserve = [](int i) {
    return fmt::format(R"("op":"reservation.create","network_id":"net-1",)"
                       R"("start":"10.0.{0}.{1}","end":"10.0.{0}.{1}")",
                       i / 200, i % 200 + 1);
  };
  refusals.accept("transactions", operations_of(ipam::reservations_max, reserve));
  refusals.refuse("networks/net-1/reservations", R"("start":"10.0.99.1","end":"10.0.99.1")");
  refusals.accept("networks", R"("cidr":"10.1.0.0/16")");
  refusals.accept("networks/net-2/reservations", R"("start":"10.1.0.1","end":"10.1.0.1")");
  refusals.refuse("networks/merge", R"("ids":["net-1","net-2"])");

  // Each subnet below causes about 8 KiB of changes.
  refusals.begin(R"("cidr":"10.0.0.0/8")");
  const std::string large = metadata_of(ipam::metadata_entries_max, std::string(256, 'v'));
  refusals.refuse("transactions", operations_of(6, [&large](int) {
                    return R"("op":"network.carve","id":"net-1","prefix_length":24,"count":1000,)" +
                           large;
                  }));

  // The transaction repeatedly creates and deletes a parent of 1,000 subnets. Each of these
  // operations has to visit all 1,000 subnets.
  refusals.accept("networks/net-1/subnets", R"("prefix_length":24,"count":1000)");
  refusals.refuse("transactions", operations_of(2000, [](int i) {
                    return i % 2 == 0
                               ? std::string(R"("op":"network.create","cidr":"10.0.0.0/9")")
                               : fmt::format(R"("op":"network.delete","id":"${}.id")", i - 1);
                  }));
}

void cause_invalid_commands(Refusals& refusals) {
  refusals.begin(R"("cidr":"10.0.0.0/24")");
  refusals.refuse_allocation(R"("ip":"10.0.0.1","strategy":"last")");
  refusals.refuse_allocation(R"("ip":"10.0.0.1","align":2)");
  refusals.refuse_allocation(R"("force":true)");
  refusals.refuse_allocation(R"("override":["status"])");
  refusals.refuse_allocation(R"("strategy":"sticky")");
  refusals.refuse_allocation(R"("count":2,"contiguous":false,"align":2)");
  refusals.refuse_allocation(R"("count":1001,"contiguous":false)");
  refusals.refuse_patch("networks/net-1", R"("cidr":"10.0.0.0/25","vrf":"default")");
  refusals.refuse("networks", R"("cidr":"2001:db8:77::/64","gateway":"fe80::1")");
  http::Request stale = del("networks/net-1");
  stale.headers.push_back({"If-Match", "\"99\""});
  refusals.refuse(stale);

  refusals.refuse_command({.body = ipam::CreateToken{"admin", ipam::Role::admin, {"default"}}});
  refusals.refuse_command(
      {.body = ipam::ExpireLeases{}, .precondition = ipam::Precondition{{ipam::Revision(1)}}});
  const ipam::Operation refers_to_itself{ipam::DeleteNetwork{ipam::NetworkId(1)}, {{}}};
  refusals.refuse_command({.body = ipam::Transaction{{refers_to_itself}}});
  refusals.accept("tokens", R"("name":"team","role":"editor","vrfs":["default"])");
  refusals.refuse_command({.body = ipam::DeleteVrf{ipam::VrfId(1)}, .token = ipam::TokenId(1)});
}

}  // namespace

TEST_CASE("every rewording applies to an error that the state machine gives") {
  Refusals refusals;
  cause_allocation_errors(refusals);
  cause_reshaping_errors(refusals);
  cause_limit_errors(refusals);
  cause_invalid_commands(refusals);
  for (const ipam::Rewording& row : ipam::rewording_table())
    CHECK_MESSAGE(refusals.shows(row), "no error contained: ", row.stored);
}

TEST_CASE("a problem document names the refused field, also inside a transaction") {
  World world;
  CHECK(text_at(send(world, post("networks", R"({"cidr":"10.0.0.0/24","tags":1})")), "field") ==
        "tags");
  CHECK(text_at(send(world, get("networks?consistency=soon")), "field") == "consistency");
  const http::Response inside =
      send(world, post("transactions", R"({"operations":[{"op":"vrf.create","name":7}]})"));
  CHECK(text_at(inside, "field") == "name");
  CHECK(text_at(inside, "operation") == "0");
  CHECK_FALSE(parsed(send(world, get("networks/net-1"))).as_object().contains("field"));
}

TEST_CASE("a stored problem document gets its value back") {
  http::Response stored = api::problem({api::Problem::invalid_field, "it is wrong", "name"});
  stored = http::with_rendered_body(stored);
  stored.deferred_body.reset();
  api::restore_refusal(stored);
  REQUIRE(api::refusal_of(stored) != nullptr);
  CHECK(api::refusal_of(stored)->problem == api::Problem::invalid_field);
  CHECK(api::refusal_of(stored)->field == "name");
  CHECK(netbox::translated(stored).body == R"({"detail":"it is wrong"})");
}

TEST_CASE("a problem is rendered late, and a stored one keeps its further members") {
  const auto refused = api::problem_with(api::Problem::not_found, "it is gone", "oldest", 7);
  CHECK(refused.body.empty());
  http::Response stored = http::with_rendered_body(refused);
  CHECK(stored.body.ends_with(R"("reason":"NOT_FOUND","oldest":7})"));
  api::restore_refusal(stored);
  CHECK(http::with_rendered_body(stored).body == stored.body);
}

TEST_CASE("an error names the holder and the override, also in a retry and a transaction") {
  World world;
  succeed(world, post("networks", R"({"cidr":"10.0.0.0/24"})"));
  succeed(world, Refusals::allocation(R"("hostname":"alloc-7")"));
  const auto same_name = Refusals::allocation(R"("hostname":"alloc-7","unique_hostname":true)");
  CHECK(text_at(send(world, same_name), "holder") == "alloc-1");
  for (int attempt = 0; attempt < 2; ++attempt) {
    const auto taken = send(world, with_key(Refusals::allocation(R"("ip":"10.0.0.1")"), "key"));
    CHECK(text_at(taken, "holder") == "alloc-1");
    CHECK_FALSE(parsed(taken).as_object().contains("can_force"));
  }
  const auto unusable = send(world, post("transactions", R"({"operations":[
      {"op":"allocation.create","network_id":"net-1","ip":"10.0.0.0"}]})"));
  CHECK(text_at(unusable, "can_force") == "true");
  // Released clients look for both ends of this detail.
  CHECK(text_at(unusable, "detail") == "operations[0]: " + text_at(unusable, "summary") +
                                           "; choose another address or, to record it anyway, "
                                           "set force: true");
  const auto outside = send(world, Refusals::allocation(R"("ip":"10.9.0.1")"));
  CHECK_FALSE(parsed(outside).as_object().contains("can_force"));
  CHECK(text_at(send(world, get("networks?cursor=x")), "field") == "cursor");
}

TEST_CASE("the name of an object cannot imitate the rest of an undo's conflict") {
  const ipam::ConflictFacts facts = ipam::facts_of_conflict(
      "label-1 (site A (old) B) was changed again in revision 7 or earlier: name, slug");
  CHECK(facts.name == "site A (old) B");
  CHECK(facts.changed_in.value() == 7);
  CHECK(facts.fields == std::vector<std::string>{"name", "slug"});
  CHECK(ipam::facts_of_conflict("net-1 is gone").summary == "net-1 is gone");
}
