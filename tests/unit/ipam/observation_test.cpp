// Tests observations by example. state_machine_random_test.cpp compares them with a naive model.
#include "catalog_plan.hpp"
#include "ipam/model/addresses/sighting_rules.hpp"
#include "ipam/model/outcome_codec.hpp"
#include "ipam/pinned_view.hpp"

using namespace ipam;
using namespace catalog_test;

namespace {

constexpr TimeMs one_day_ms = 86'400'000;

struct ObservedPlan : CatalogPlan {
  static Address ip(std::string_view text) { return parse_address(text).value(); }
  static Allocate request(NetworkId id, const AllocateOptions& options = {}) {
    Allocate command;
    command.network = id;
    command.options.set(options);
    return command;
  }

  ObservationReport see(const std::vector<std::string>& addresses, Day age = 0,
                        VrfId vrf = vrf_default) {
    Observe command{vrf};
    for (const std::string& one : addresses)
      command.sightings.push_back({ip(one), day_of(now) - age});
    return make<ObservationReport>(command);
  }
  bool has(std::string_view address, VrfId vrf = vrf_default) const {
    return machine.observation(ip(address), vrf).has_value();
  }
  Allocation take(NetworkId id, std::string_view address) {
    AllocateOptions options;
    options.ip = ip(address);
    return make<Allocation>(request(id, options));
  }
  std::string next(NetworkId id, const AllocateOptions& options = {}) {
    return to_string(make<Allocation>(request(id, options)).first);
  }
  std::string first_available(NetworkId id) const {
    return to_string(machine.stats(id).first_available.value());
  }
  std::string detail(CommandBody body) { return std::get<Error>(apply(std::move(body))).detail; }
};

}  // namespace

TEST_CASE("a MAC address converts to a number and back") {
  CHECK(to_number("02:ab:00:00:90:ff") == 0x02ab'0000'90ff);
  CHECK(mac_text(0x02ab'0000'90ff) == "02:ab:00:00:90:ff");
}

TEST_CASE("a record changes only for a later day, a new MAC address or a first hostname") {
  const Address at = ObservedPlan::ip("10.0.0.1");
  Observation record = merged(nullptr, vrf_default, {at, 100, 0xa}).value();
  CHECK(record == Observation{vrf_default, at, 100, 100, "", 0xa, 100});
  const auto changes = [&](Day day, MacNumber mac, const char* hostname = "") {
    const auto after = merged(&record, vrf_default, {at, day, mac, hostname});
    if (after) record = *after;
    CHECK_FALSE(merged(&record, vrf_default, {at, day, mac, hostname}));
    return after.has_value();
  };
  CHECK_FALSE(changes(100, 0));
  CHECK_FALSE(changes(99, 0xa, "earlier"));
  CHECK(changes(100, 0xa, "printer"));
  CHECK_FALSE(changes(100, 0xa, "renamed"));
  CHECK(changes(100, 0xb, "twin"));
  CHECK_FALSE(changes(100, 0xc));
  CHECK(changes(101, 0));
  CHECK(record == Observation{vrf_default, at, 100, 101, "printer", 0xa, 100, 0xb, 100});
  CHECK(changes(102, 0xa, "renamed"));
  CHECK(record.hostname == "renamed");
  CHECK(changes(103, 0xc));
  CHECK(record == Observation{vrf_default, at, 100, 103, "", 0xc, 103, 0xa, 102});
}

TEST_CASE("Observe records addresses of networks, and changes nothing in the address plan") {
  ObservedPlan plan;
  plan.network("10.0.0.0/24");
  plan.network("2001:db8::/64");
  const Day today = day_of(plan.now);
  const Address v6 = ObservedPlan::ip("2001:db8::7");
  const Observe command{vrf_default,
                        {{v6, today - 2, 1}, {v6, today + 9, mac_number_max, std::string(253, 'h')},
                         {ObservedPlan::ip("10.9.0.1"), today}}};
  const auto report = plan.make<ObservationReport>(command);
  CHECK(report == ObservationReport{2, 0});
  CHECK(decode_outcome(encode_outcome(report)) == Outcome(report));
  const Observation expected{vrf_default,    v6,    today - 2, today,    std::string(253, 'h'),
                             mac_number_max, today, 1,         today - 2};
  CHECK(plan.audited() == Actions{"unknown_hosts_found"});
  CHECK(plan.changes.size() == 2);
  CHECK(plan.changes.back() == Change(ObservationPut{expected}));
  CHECK(plan.machine.observation(v6, vrf_default) == expected);
  CHECK(plan.machine.observation_count() == 1);
  CHECK(plan.make<ObservationReport>(command) == ObservationReport{});
  CHECK(plan.changes.empty());

  CHECK(plan.refusal(Observe{"nowhere"}) == ErrorCode::vrf_not_found);
  for (const auto& sightings : {std::vector<Sighting>(observe_sightings_max + 1),
                                std::vector<Sighting>{{v6, today, mac_number_max + 1}},
                                std::vector<Sighting>{{v6, today, 1, std::string(254, 'h')}}})
    CHECK(plan.refusal(Observe{vrf_default, sightings}) == ErrorCode::invalid_argument);
}

TEST_CASE("every strategy skips observed addresses, and NETWORK_FULL counts them") {
  for (const Strategy strategy :
       {Strategy::first, Strategy::last, Strategy::random, Strategy::sparse, Strategy::sticky}) {
    CAPTURE(to_string(strategy));
    ObservedPlan plan;
    const NetworkId id = plan.network("10.0.0.0/29", {{"site", "lab"}});
    AllocateOptions options;
    options.owner = "me";
    plan.apply(Release{plan.make<Allocation>(ObservedPlan::request(id, options)).id});
    plan.see({"10.0.0.1", "10.0.0.2", "10.0.0.3", "10.0.0.4", "10.0.0.6"});
    CHECK(plan.first_available(id) == "10.0.0.5");
    CHECK(plan.machine.free_addresses(id, 9) == std::vector{ObservedPlan::ip("10.0.0.5")});
    CHECK((plan.machine.stats(id).available == 6));
    options.strategy = strategy;
    CHECK(plan.next(id, options) == "10.0.0.5");

    const std::string skipped =
        "; 5 addresses were skipped because they were seen on the network in the last 30 days";
    CHECK(plan.detail(ObservedPlan::request(id)) ==
          "no available IP addresses in 10.0.0.0/29" + skipped);
    CHECK(plan.detail(ObservedPlan::request(id, options)).ends_with(skipped));
    Allocate selected;
    selected.where = NetworkSelector{.metadata = {{"site", "lab"}}};
    CHECK(plan.detail(selected).ends_with(skipped));
    options.range_start = ObservedPlan::ip("10.0.0.5");
    CHECK(plan.detail(ObservedPlan::request(id, options)).find("; 1 address was skipped") !=
          std::string::npos);
  }
}

TEST_CASE("scattered allocations skip observed addresses up to the end of the address space") {
  ObservedPlan plan;
  const std::string top = "ffff:ffff:ffff:ffff:ffff:ffff:ffff:fff";
  const NetworkId id = plan.network(top + "c/126");
  plan.see({top + "f"});
  AllocateOptions options;
  options.scattered = true;
  Allocate command = ObservedPlan::request(id, options);
  command.count = 3;
  CHECK(plan.refusal(command) == ErrorCode::network_full);
  command.count = 2;
  CHECK(to_string(plan.make<std::vector<Allocation>>(command).at(1).first) == top + "e");
}

TEST_CASE("an observation protects its address for 30 days, and a later report deletes it") {
  ObservedPlan plan;
  const NetworkId id = plan.network("10.0.0.0/24");
  plan.network("10.0.0.128/25");
  plan.take(id, "10.0.0.9");
  plan.see({"10.0.0.1", "10.0.0.8", "10.0.0.9", "10.0.0.200"}, 30);
  CHECK(plan.first_available(id) == "10.0.0.2");
  const Outcome tomorrow = plan.machine.preview(Revision(99), plan.now + one_day_ms,
                                                {.body = ObservedPlan::request(id)});
  CHECK(to_string(std::get<Allocation>(tomorrow).first) == "10.0.0.1");
  CHECK(plan.first_available(id) == "10.0.0.2");
  plan.apply(StepClock{one_day_ms});
  CHECK(plan.first_available(id) == "10.0.0.1");

  plan.now += one_day_ms;
  CHECK(plan.see({"10.0.0.8"}) == ObservationReport{1, 1});
  CHECK_FALSE(plan.has("10.0.0.1"));
  // This observation is kept because its address is allocated.
  CHECK(plan.has("10.0.0.9"));
  // This observation is kept because the report did not touch its network.
  CHECK(plan.has("10.0.0.200"));
}

TEST_CASE("the end of an allocation deletes its observations, unless it is undone or rolled back") {
  ObservedPlan plan;
  const NetworkId id = plan.network("10.0.0.0/24");
  plan.see({"10.0.0.1"});
  const Allocation adopted = plan.take(id, "10.0.0.1");
  CHECK(plan.refusal(Transaction{{{Release{adopted.id}, {}}, {Release{adopted.id}, {}}}}) ==
        ErrorCode::already_released);
  CHECK(plan.has("10.0.0.1"));
  plan.make<UndoReport>(Undo{adopted.revision, plan.now,
                             {{{ObjectKind::allocation, adopted.id.value()}, adopted.revision}}});
  CHECK(plan.first_available(id) == "10.0.0.2");
  plan.apply(Release{plan.take(id, "10.0.0.1").id});
  CHECK_FALSE(plan.has("10.0.0.1"));
  CHECK(plan.next(id) == "10.0.0.1");
}

TEST_CASE("departures are limited for each address, roll back, and age") {
  ObservedPlan plan;
  const NetworkId id = plan.network("10.0.0.0/24");
  const Address at = ObservedPlan::ip("10.0.0.1");
  const auto departures = [&] { return plan.machine.sighting_context(id, at, {}).departures; };
  for (MacNumber mac = 1; mac <= departures_per_address_max + 2; ++mac) {
    const Release release{plan.take(id, "10.0.0.1").id};
    plan.apply(Observe{vrf_default, {{at, day_of(plan.now), mac}}});
    const std::vector<Departure> before = departures();
    CHECK(plan.refusal(Transaction{{{release, {}}, {release, {}}}}) == ErrorCode::already_released);
    CHECK(departures() == before);
    plan.apply(release);
  }
  REQUIRE(departures().size() == departures_per_address_max);
  CHECK(departures().front().mac == 3);
  plan.now += 31 * one_day_ms;
  plan.apply(ExpireLeases{});
  CHECK(departures().empty());
}

TEST_CASE("forgetting observations is audited, and a pinned view keeps its first free address") {
  ObservedPlan plan;
  const NetworkId id = plan.network("10.0.0.0/24");
  plan.see({"10.0.0.1", "10.0.0.2", "10.0.0.4"});
  const PinnedView before(plan.machine);
  CHECK(plan.make<ObservationReport>(
            ForgetObservations{vrf_default, *parse_prefix("10.0.0.0/30")}) ==
        ObservationReport{0, 2});
  CHECK(plan.audited() == Actions{"observations_forgotten"});
  CHECK(plan.has("10.0.0.4"));
  CHECK(plan.first_available(id) == "10.0.0.1");
  CHECK(before.stats_within(id).first_available == parse_address("10.0.0.3"));
}

TEST_CASE("observations belong to a VRF, for tokens and for its deletion") {
  ObservedPlan plan;
  const VrfId red = plan.make<VrfView>(CreateVrf{"red", ""}).id;
  const NetworkId id = plan.network("10.0.0.0/24");
  const NetworkId in_red = plan.network("10.0.0.0/24", {}, red);
  plan.token = plan.make<Token>(CreateToken{"team", Role::editor, {red}, base::sha256("s")}).id;
  const Prefix all = *parse_prefix("0.0.0.0/0");
  CHECK(plan.refusal(Observe{}) == ErrorCode::vrf_not_found);
  CHECK(plan.refusal(ForgetObservations{vrf_default, all}) == ErrorCode::vrf_not_found);
  CHECK(plan.make<ObservationReport>(ForgetObservations{red, all}) == ObservationReport{});
  plan.see({"10.0.0.1"}, 0, red);
  CHECK(plan.first_available(id) == "10.0.0.1");
  CHECK(plan.first_available(in_red) == "10.0.0.2");

  plan.token = {};
  plan.apply(DeleteNetwork{in_red});
  CHECK(plan.refusal(Transaction{{{DeleteVrf{red}, {}}, {DeleteVrf{red}, {}}}}) ==
        ErrorCode::vrf_not_found);
  CHECK(plan.has("10.0.0.1", red));
  plan.apply(DeleteVrf{red});
  CHECK(plan.machine.observation_count() == 0);
}

TEST_CASE("a report beyond the limit of observations is refused, unless old records make room") {
  ObservedPlan plan;
  const Day today = day_of(plan.now);
  Observation one{vrf_default, ObservedPlan::ip("11.0.0.0"), today, today};
  for (std::size_t i = 1; i < observations_max; ++i, ++one.address.value)
    plan.machine.load_observation(one);
  plan.network("10.0.0.0/24");
  plan.see({"10.0.0.1"}, 31);
  const Observe two{vrf_default, {{ObservedPlan::ip("10.0.0.2"), today},
                                  {ObservedPlan::ip("10.0.0.3"), today}}};
  CHECK(plan.refusal(two) == ErrorCode::too_many_observations);
  CHECK(plan.has("10.0.0.1"));
  CHECK(plan.see({"10.0.0.2"}) == ObservationReport{1, 1});
  CHECK(plan.machine.observation_count() == observations_max);
}

TEST_CASE("observations enter the digest, and contradictory ones are not loaded") {
  StateMachine machine;
  const Observation one{vrf_default, ObservedPlan::ip("10.0.0.1"), 5, 6};
  machine.load_observation(one);
  CHECK(machine.digest() != StateMachine().digest());
  CHECK_THROWS(machine.load_observation(one));
  CHECK_THROWS(machine.load_observation({VrfId(2), one.address, 5, 6}));
  CHECK_THROWS(machine.load_observation({vrf_default, ObservedPlan::ip("10.0.0.2"), 7, 6}));
}
