// Tests allocations that move to another network when a subnet is created around them or deleted.
// Also tests allocations on addresses that are excluded from automatic allocation.
#include <doctest/doctest.h>

#include "ipam/state_machine.hpp"

namespace {

using namespace ipam;

struct PlanWithHosts {
  StateMachine machine;
  std::uint64_t revision = 0;
  std::vector<Change> changes;

  Outcome apply(CommandBody body, CommandVersion version = command_version_latest) {
    Applied applied = machine.apply(Revision(++revision), 1705314600000,
                                    Command{.body = std::move(body)}, version);
    changes = std::move(applied.changes);
    return applied.outcome;
  }
  NetworkView create(std::string_view cidr) {
    return std::get<NetworkView>(apply(CreateNetwork{*parse_prefix(cidr), "", {}}));
  }
  Outcome try_allocate(NetworkId network, std::string_view ip, std::uint64_t count = 1,
                       bool force = false, CommandVersion version = command_version_latest) {
    Allocate command{.network = network, .count = count, .hostname = "web", .description = "",
                     .tags = {}, .ttl_seconds = 3600};
    AllocateOptions options;
    options.ip = *parse_address(ip);
    options.force = force;
    command.options = options;
    return apply(command, version);
  }
  Allocation allocate(NetworkId network, std::string_view ip, std::uint64_t count = 1,
                      bool force = false) {
    return std::get<Allocation>(try_allocate(network, ip, count, force));
  }
  std::string last_audit() const { return std::get<AuditAppended>(changes.back()).entry.details; }
};

std::string refusal_of(const Outcome& outcome) {
  const auto* error = std::get_if<Error>(&outcome);
  return error == nullptr ? "" : error->detail;
}

}  // namespace

TEST_CASE("a network that is made over hosts holds them from then on, as they were") {
  PlanWithHosts plan;
  const NetworkId parent = plan.create("10.60.0.0/16").id;
  const Allocation other = plan.allocate(parent, "10.60.4.255");
  const Allocation web = plan.allocate(parent, "10.60.5.10", 3);
  const Allocation beside = plan.allocate(parent, "10.60.5.0");
  const NetworkView made = plan.create("10.60.5.0/24");
  CHECK(made.moved_allocations == 2);
  Allocation moved = web;
  moved.network_id = made.id;
  moved.revision = Revision(plan.revision);
  // Each change increases `updated_at`, even though the clock does not advance.
  moved.updated_at = web.allocated_at + 1;
  CHECK(plan.machine.allocation(web.id) == moved);
  CHECK(plan.machine.allocation(beside.id)->network_id == made.id);
  CHECK(plan.machine.allocation(other.id) == other);
  // The total is 255 instead of 254, because it includes the host on the network address.
  CHECK((plan.machine.stats(made.id).total == 255));
  CHECK((plan.machine.stats(made.id).allocated == 4));
  CHECK((plan.machine.stats(parent).allocated == 1));
  CHECK((plan.machine.stats(parent).delegated == 256));
  // A transaction that fails changes nothing.
  const std::uint64_t before = plan.machine.digest();
  const Transaction transaction{{{CreateNetwork{*parse_prefix("10.60.4.0/24"), "", {}}, {}},
                                 {DeleteNetwork{NetworkId(9)}, {}}}};
  CHECK(refusal_of(plan.apply(transaction)) == "network not found: net-9");
  CHECK(plan.machine.digest() == before);
}

TEST_CASE("what a new network would have in part alone is in its way") {
  PlanWithHosts plan;
  const NetworkId parent = plan.create("10.0.0.0/24").id;
  plan.allocate(parent, "10.0.0.11", 10);
  const auto create = [&](std::string_view cidr, CommandVersion version) {
    return refusal_of(plan.apply(CreateNetwork{*parse_prefix(cidr), "", {}}, version));
  };
  CHECK(create("10.0.0.16/28", 2) ==
        "alloc-1 of network 10.0.0.0/24 holds 10.0.0.11-10.0.0.20, of which 10.0.0.16/28 would "
        "have a part alone");
  CHECK(create("10.0.0.12/30", 2) ==
        "alloc-1 of network 10.0.0.0/24 holds 10.0.0.11-10.0.0.20, of which 10.0.0.12/30 would "
        "have a part alone");
  CreateReservation reserve{.network_id = parent, .first = *parse_address("10.0.0.120"),
                            .last = *parse_address("10.0.0.130"), .reason = "DHCP"};
  plan.apply(reserve);
  CHECK(create("10.0.0.128/25", 2) ==
        "10.0.0.120-10.0.0.130 is reserved by res-1 (DHCP); 10.0.0.128/25 would have a part of it "
        "alone");
  // A log entry from an earlier command version must get the same result as it did in that version.
  CHECK(create("10.0.0.0/27", 1) ==
        "alloc-1 of network 10.0.0.0/24 holds 10.0.0.11-10.0.0.20, which 10.0.0.0/27 would cover");
  CHECK(create("10.0.0.0/27", 2) == "");
}

TEST_CASE("a network is not made over more than one entry of the log may move") {
  PlanWithHosts plan;
  const NetworkId parent = plan.create("10.0.0.0/8").id;
  Allocate command{.network = parent, .hostname = "", .description = "", .tags = {},
                   .ttl_seconds = {}};
  for (std::size_t i = 0; i <= moves_max; ++i) plan.apply(command);
  CHECK(refusal_of(plan.apply(CreateNetwork{*parse_prefix("10.0.0.0/16"), "", {}})) ==
        "more than 20000 allocations, reservations, quarantines and networks would move at once; "
        "10.0.0.0/8 has 20001 allocations");
  CHECK(plan.create("10.0.0.0/18").moved_allocations == 16'383);
}

TEST_CASE("a network that is deleted gives its hosts to its parent, where that is asked for") {
  PlanWithHosts plan;
  const NetworkId parent = plan.create("10.60.0.0/16").id;
  const NetworkId id = plan.create("10.60.5.0/28").id;
  const Allocation web = plan.allocate(id, "10.60.5.1");
  CHECK(refusal_of(plan.apply(DeleteNetwork{id})) ==
        "cannot delete network with active allocations: 10.60.5.0/28 has 1");
  CHECK(refusal_of(plan.apply(DeleteNetwork{id}, 2)) ==
        "cannot delete network with active allocations: net-2 has 1");
  CHECK(refusal_of(plan.apply(DeleteNetwork{id, true})) == "");
  CHECK(plan.last_audit() == "Moved 1 allocation of net-2 into network 10.60.0.0/16");
  CHECK(plan.machine.allocation(web.id)->network_id == parent);
  CHECK(plan.machine.allocation(web.id)->expires_at == web.expires_at);
  CHECK(refusal_of(plan.apply(DeleteNetwork{parent, true})) ==
        "cannot delete network with active allocations: 10.60.0.0/16 has 1, and lies in no network "
        "that could take them");
}

TEST_CASE("the network address and the broadcast address are recorded by force alone") {
  PlanWithHosts plan;
  const NetworkId id = plan.create("203.0.113.0/24").id;
  CHECK(refusal_of(plan.try_allocate(id, "203.0.113.0")) ==
        "203.0.113.0 is not within the usable addresses of 203.0.113.0/24: 203.0.113.1 to "
        "203.0.113.254; with force: true it is recorded all the same");
  CHECK(refusal_of(plan.try_allocate(id, "203.0.113.0", 1, true, 1)) ==
        "203.0.113.0 is not within the usable addresses of 203.0.113.0/24: 203.0.113.1 to "
        "203.0.113.254");
  CHECK(refusal_of(plan.try_allocate(id, "203.0.113.250", 7, true)) ==
        "203.0.113.250 and 7 in all is not within the usable addresses of 203.0.113.0/24: "
        "203.0.113.1 to 203.0.113.254");
  const Allocation all = plan.allocate(id, "203.0.113.0", 256, true);
  const NetworkStats stats = plan.machine.stats(id);
  CHECK((stats.total == 256 && stats.allocated == 256 && stats.reserved == 0));
  CHECK(refusal_of(plan.try_allocate(id, "203.0.113.255", 1, true)) ==
        "203.0.113.0-203.0.113.255 of 203.0.113.0/24 is in use: alloc-1 holds it");
  plan.apply(Release{all.id});
  CHECK((plan.machine.stats(id).total == 254 && plan.machine.stats(id).available == 254));
}
