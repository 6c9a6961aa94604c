// An import does what its rows do one by one: what is refused leaves nothing behind.
#include <doctest/doctest.h>

#include "base/random.hpp"
#include "ipam/model/imports/row_hints.hpp"
#include "ipam/state_machine.hpp"

namespace {

using namespace ipam;

Operation network_row(const char* cidr) {
  return {CreateNetwork{*parse_prefix(cidr), "", {}}, {}};
}
Operation address_row(const char* ip) {
  Allocate allocate;
  AllocateOptions options;
  options.ip = *parse_address(ip);
  allocate.options = options;
  return {allocate, {}};
}

}  // namespace

TEST_CASE("on_conflict=skip does what each row alone does, and counts") {
  for (std::uint64_t seed = 1; seed <= 60; ++seed) {
    CAPTURE(seed);
    base::Random random(seed);
    // From version 7 on, the audit log marks what an import creates, so the digests differ.
    const CommandVersion version = seed > 40 ? command_version_latest : CommandVersion(6);
    StateMachine at_once;
    StateMachine by_one;
    Import import{{}, OnConflict::skip};
    ImportReport expected;
    for (std::uint32_t row = 0; row < 60; ++row) {
      Prefix prefix = *parse_prefix("10.0.0.0/24");
      prefix.base.value += random.below(256);
      prefix.length = static_cast<int>(random.between(25, 31));
      Allocate allocate;
      AllocateOptions options;
      options.ip = prefix.base;
      allocate.options = options;
      prefix.base.value &= prefix.mask();
      allocate.network = prefix;
      if (random.chance(50))
        import.rows.push_back({CreateNetwork{prefix, "", {}}, {}});
      else
        import.rows.push_back({allocate, {}});
      Applied applied = by_one.apply(Revision(1), 5, {.body = import.rows.back().body}, version);
      auto* error = std::get_if<Error>(&applied.outcome);
      if (!error) {
        ++expected.created;
      } else if (error->code == ErrorCode::network_exists ||
                 error->code == ErrorCode::address_in_use) {
        ++expected.skipped;
      } else {
        error->operation = row;
        expected.refused.push_back(*error);
      }
    }
    const Applied applied = at_once.apply(Revision(1), 5, {.body = import}, version);
    CHECK(applied.outcome == Outcome(expected));
    CHECK((at_once.digest() == by_one.digest()) == (version == 6));
    for (std::uint64_t number = 1; number <= import.rows.size(); ++number) {
      CHECK((at_once.allocation(AllocationId(number)) == by_one.allocation(AllocationId(number))));
      const Network* const imported = at_once.network(NetworkId(number));
      const Network* const created = by_one.network(NetworkId(number));
      CHECK((imported && created ? *imported == *created : imported == created));
    }
    CHECK(expected.created > 0);
  }
}

TEST_CASE("on_conflict=skip passes over a block that is there, not one that is taken in part") {
  const auto block = [](std::string_view first, std::uint64_t count) {
    Allocate allocate;
    AllocateOptions options;
    options.ip = *parse_address(first);
    allocate.options = options;
    allocate.count = count;
    return Operation{allocate, {}};
  };
  const auto reservation = [](std::string_view first, std::string_view last) {
    CreateReservation row;
    row.first = *parse_address(first);
    row.last = *parse_address(last);
    return Operation{row, {}};
  };
  StateMachine machine;
  const Import all{{{CreateNetwork{*parse_prefix("10.0.0.0/24"), "", {}}, {}},
                    block("10.0.0.20", 10), reservation("10.0.0.100", "10.0.0.120")},
                   OnConflict::fail};
  const Applied made = machine.apply(Revision(1), 5, {.body = all});
  REQUIRE(std::get<ImportReport>(made.outcome).created == 3);
  const Import again{{block("10.0.0.20", 10), block("10.0.0.22", 3), block("10.0.0.22", 1),
                      block("10.0.0.10", 41), block("10.0.0.25", 6),
                      reservation("10.0.0.100", "10.0.0.120"),
                      reservation("10.0.0.110", "10.0.0.110"),
                      reservation("10.0.0.90", "10.0.0.130"),
                      reservation("10.0.0.120", "10.0.0.121")},
                     OnConflict::skip};
  const auto report =
      std::get<ImportReport>(machine.apply(Revision(2), 6, {.body = again}).outcome);
  CHECK(report.created == 0);
  CHECK(report.skipped == 5);
  REQUIRE(report.refused.size() == 4);
  CHECK(report.refused[0].operation == 3);
  CHECK(report.refused[0].code == ErrorCode::address_in_use);
  CHECK(report.refused[1].operation == 4);
  CHECK(report.refused[2].operation == 7);
  CHECK(report.refused[2].code == ErrorCode::reservation_overlaps);
  CHECK(report.refused[3].operation == 8);
}

TEST_CASE("on_conflict=fail makes all rows or none") {
  StateMachine machine;
  const Import good{{network_row("10.0.0.0/24"), network_row("10.0.0.0/25"),
                     address_row("10.0.0.200"), address_row("10.0.0.5")},
                    OnConflict::fail};
  CHECK(machine.apply(Revision(1), 0, {.body = good}).outcome == Outcome(ImportReport{4, 0, {}}));
  // Each in the most specific network that contains it.
  CHECK(machine.allocation(AllocationId(1))->network_id == NetworkId(1));
  CHECK(machine.allocation(AllocationId(2))->network_id == NetworkId(2));
  const std::uint64_t before = machine.digest();
  const Import bad{{network_row("10.1.0.0/24"), network_row("10.0.0.0/24")}, OnConflict::fail};
  const Applied refused = machine.apply(Revision(2), 0, {.body = bad});
  CHECK(std::get<Error>(refused.outcome).code == ErrorCode::network_exists);
  CHECK(std::get<Error>(refused.outcome).operation == 1u);
  CHECK(refused.changes.empty());
  CHECK(machine.digest() == before);
  const Import nowhere{{address_row("192.168.0.1")}, OnConflict::skip};
  const auto report =
      std::get<ImportReport>(machine.apply(Revision(3), 0, {.body = nowhere}).outcome);
  REQUIRE(report.refused.size() == 1);
  CHECK(report.refused[0].detail == "network not found: none contains 192.168.0.1");
}

TEST_CASE("what a file says of the VRF default is taken where nothing is said of it yet") {
  for (const OnConflict on_conflict : {OnConflict::fail, OnConflict::skip, OnConflict::update}) {
    StateMachine machine;
    const auto import = [&](const char* description, const char* cidr) {
      const Import rows{{{CreateVrf{"default", description}, {}}, network_row(cidr)}, on_conflict};
      return machine.apply(Revision(1), 0, {.body = rows}).outcome;
    };
    const auto made = std::get<ImportReport>(import("Corp", "10.0.0.0/24"));
    CHECK(made.created == 1);
    CHECK(made.updated == 1);
    CHECK(machine.vrf(vrf_default)->description == "Corp");
    const Outcome other = import("Other", "10.0.1.0/24");
    const bool updates = on_conflict == OnConflict::update;
    CHECK(std::holds_alternative<Error>(other) == (on_conflict == OnConflict::fail));
    CHECK(machine.vrf(vrf_default)->description == (updates ? "Other" : "Corp"));
  }
}

TEST_CASE("what is no row of an import is refused") {
  StateMachine machine;
  const auto is_refused = [&machine](Operation row) {
    const Applied applied =
        machine.apply(Revision(1), 0, {.body = Import{{std::move(row)}, OnConflict::skip}});
    return std::holds_alternative<Error>(applied.outcome);
  };
  Operation referring = network_row("10.0.0.0/24");
  referring.references.push_back({OperationField::cidr, 0, ResultField::cidr});
  CHECK(is_refused(referring));
  CHECK(is_refused({Release{AllocationId(1)}, {}}));
  CHECK(is_refused({Allocate{}, {}}));
  const Operation row = network_row("10.0.0.0/24");
  const std::vector<std::string> too_many(resets_max + 1, "tags");
  for (const std::vector<RowTerms>& terms :
       {std::vector<RowTerms>(2), std::vector<RowTerms>{{.resets = too_many}}}) {
    const Import import{{row}, OnConflict::skip, terms};
    CHECK(std::holds_alternative<Error>(
        machine.apply(Revision(1), 0, {.body = import}).outcome));
  }
  CHECK_FALSE(is_refused(network_row("10.0.0.0/24")));
}

TEST_CASE("on_conflict=update takes what a row resets, and leaves alone what it does not give") {
  StateMachine machine;
  NetworkExtras held;
  held.status = NetworkStatus::deprecated;
  held.strategy = Strategy::last;
  held.gateway = *parse_address("10.0.0.1");
  held.threshold_percent = 80;
  held.metadata = {{"rack", "r1"}, {"site", "Berlin"}, {"vlan", "7"}};
  held.is_pool = true;
  held.comments = "c";
  const Prefix prefix = *parse_prefix("10.0.0.0/24");
  REQUIRE(machine.apply(Revision(1), 0,
                        {.body = CreateNetwork{prefix, "d", {"t"}, 60, vrf_default, held}})
              .changes.size() > 0);
  const auto import = [&](RowTerms terms, Metadata metadata = {}) {
    NetworkExtras extras;
    extras.metadata = std::move(metadata);
    const Import rows{{{CreateNetwork{prefix, "", {}, 0, vrf_default, extras}, {}}},
                      OnConflict::update,
                      {std::move(terms)}};
    return std::get<ImportReport>(machine.apply(Revision(2), 0, {.body = rows}).outcome);
  };
  const auto network = [&machine, prefix] { return *machine.network(prefix); };

  CHECK(import({}).unchanged == 1);
  CHECK(import({.resets = {"status", "metadata.site"}}).updated == 1);
  held.status = NetworkStatus::active;
  held.metadata.erase("site");
  CHECK(*network().extras == held);
  CHECK(import({.resets = {"status", "metadata.site"}}).unchanged == 1);
  CHECK(import({.resets = {"metadata"}}, {{"site", "Bonn"}}).updated == 1);
  CHECK(network().extras->metadata == Metadata{{"site", "Bonn"}});
  CHECK(network().description == "d");
  CHECK(import({.resets = {"description", "tags", "quarantine_seconds", "strategy", "gateway",
                           "threshold_percent", "metadata", "pool", "comments"}})
            .updated == 1);
  CHECK_FALSE(network().extras);
  CHECK(network().description.empty());
  CHECK(network().tags.empty());
  CHECK(network().quarantine_seconds == 0);
}

TEST_CASE("on_conflict=update resets the fields of an allocation, a reservation and a VRF") {
  StateMachine machine;
  Operation address = address_row("10.0.0.5");
  AllocateOptions options = *std::get<Allocate>(address.body).options;
  options.owner = "o";
  options.name = "n";
  options.expires_at = 1000;
  std::get<Allocate>(address.body) = {.network = {}, .hostname = "h", .description = "d",
                                      .tags = {"t"}, .ttl_seconds = {}, .options = options};
  CreateReservation range;
  range.first = range.last = *parse_address("10.0.0.9");
  range.reason = "r";
  const Import made{{{CreateVrf{"blue", "d"}, {}}, network_row("10.0.0.0/24"), address,
                     {range, {}}}};
  REQUIRE(std::get<ImportReport>(machine.apply(Revision(1), 0, {.body = made}).outcome).created ==
          4);
  range.reason.clear();
  const std::vector<std::string> all = {"hostname", "description", "tags",
                                        "owner",    "name",        "expires_at"};
  const Import again{{{CreateVrf{"blue", ""}, {}}, address_row("10.0.0.5"), {range, {}}},
                     OnConflict::update,
                     {{.resets = {"description"}}, {.resets = all}, {.resets = {"reason"}}}};
  CHECK(std::get<ImportReport>(machine.apply(Revision(2), 0, {.body = again}).outcome).updated ==
        3);
  CHECK(machine.vrf("blue")->description.empty());
  const Allocation allocation = *machine.allocation(AllocationId(1));
  CHECK(allocation.hostname.empty());
  CHECK(allocation.description.empty());
  CHECK(allocation.tags.empty());
  CHECK_FALSE(allocation.expires_at);
  CHECK_FALSE(allocation.extras);
  CHECK(machine.reservation(ReservationId(1))->reason.empty());
}

TEST_CASE("a row that names its network lands in no wider one") {
  StateMachine machine;
  const Import networks{{network_row("10.0.0.0/16"), network_row("10.0.1.0/25")}};
  machine.apply(Revision(1), 0, {.body = networks});
  const RowTerms terms{.network = *parse_prefix("10.0.1.0/24")};
  CreateReservation range;
  range.first = range.last = *parse_address("10.0.1.201");
  const Import rows{{address_row("10.0.1.5"), address_row("10.0.1.200"), {range, {}}},
                    OnConflict::skip,
                    {terms, terms, terms}};
  const auto report =
      std::get<ImportReport>(machine.apply(Revision(2), 0, {.body = rows}).outcome);
  CHECK(report.created == 1);  // where the network was split since
  CHECK(machine.allocation(AllocationId(1))->network_id == NetworkId(2));
  REQUIRE(report.refused.size() == 2);
  CHECK(report.refused[0] == Error{ErrorCode::network_not_found,
                                   "network not found: 10.0.1.0/24, which the row of 10.0.1.200 "
                                   "names: add it, or a row for it",
                                   1});
  CHECK(report.refused[1].code == ErrorCode::network_not_found);
}

TEST_CASE("the first address that is marked as a gateway fills it, from command version 5 on") {
  const RowTerms marked{.encoded_hints = {"gateway"}};
  const Import import{
      {network_row("10.0.0.0/24"), address_row("10.0.0.9"), address_row("10.0.0.1")},
      OnConflict::fail,
      {RowTerms(), marked, marked}};
  for (const CommandVersion version : {CommandVersion{4}, CommandVersion{5}}) {
    StateMachine state;
    const Applied applied = state.apply(Revision(1), 5, {.body = import}, version);
    const auto gateway = state.network(*parse_prefix("10.0.0.0/24"))->gateway();
    CHECK((gateway ? to_string(*gateway) : "") == std::string(version == 5 ? "10.0.0.9" : ""));
    CHECK(std::get<ImportReport>(applied.outcome).warnings.size() == (version == 5 ? 1u : 0u));
  }
}

TEST_CASE("the hints of a row keep the strings that other versions read") {
  const Address router = *parse_address("10.0.0.1");
  BlankCells blanks;
  for (const char* column : {"name", "comments", "unknown"}) blanks.add_column(column);
  CHECK(blanks.names() == std::vector<std::string>{"name", "comments"});
  const std::vector<std::pair<std::string, RowHints>> examples = {
      {"reason", {.derived = {"reason"}}},
      {"later=hint", {.derived = {"later=hint"}}},
      {"permanent", {.is_permanent = true}},
      {"dynamic", {.is_dynamic = true}},
      {"vrf", {.is_moved = true}},
      {"only_prefix", {.is_only_prefix = true}},
      {"other_vrfs", {.has_compared_vrfs = true}},
      {"follows_network", {.follows_network = true}},
      {"further_address", {.is_further_address = true}},
      {"quarantine_seconds=0", {.states_no_quarantine = true}},
      {"revision=reused", {.is_revision_reused = true}},
      {"holder=imported", {.is_holder_imported = true}},
      {"blank=metadata.a=b", {.blanks = {.entries = {"metadata.a=b"}}}},
      {"blank=16385", {.blanks = blanks}},
      {"status=In use", {.stated_status = "In use"}},
      {"beside=10.0.0.1", {.optional_address = router}},
      {"network_gateway=10.0.0.1", {.network_gateway = router}},
      {"router=10.0.0.1", {.routers = {RowRouter{router, false}}}},
      {"mapped_router=10.0.0.1", {.routers = {RowRouter{router, true}}}},
      {"column=10.0.0.1 iLO IP", {.column_addresses = {ColumnAddress{router, "iLO IP"}}}},
  };
  std::vector<std::string> strings;
  RowHints all;
  for (const auto& example : examples) {
    CHECK(decode_hints({example.first}) == example.second);
    strings.push_back(example.first);
    all.merge(example.second);
    all.merge(example.second);
    CHECK(encode_hints(all) == strings);
  }
  CHECK(decode_hints({"router=none", "blank=0", "status="}) == RowHints());
}
