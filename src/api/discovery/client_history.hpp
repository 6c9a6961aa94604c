// Reads which DHCP clients an address had, for GET /addresses/{ip}. This code does no I/O and runs
// on the io thread.
#pragma once

#include <optional>
#include <vector>

#include "api/core/json_writer.hpp"
#include "api/core/steps/steps.hpp"
#include "ipam/model/addresses/client_stay.hpp"

namespace api {

// The time of a point-in-time read. Both ends are included, and they differ only for a date.
struct AskedPeriod {
  ipam::TimeMs first = 0;
  ipam::TimeMs last = 0;
};

struct ClientHistory {
  std::vector<ipam::ClientStay> stays = {};  // The newest comes first.
  ipam::TimeMs now = 0;
  ipam::TimeMs complete_from = 0;
  bool has_more = false;
  bool begins_with_successor = false;

  bool covers(const AskedPeriod& period) const;
};

// With a period, the result has the clients of that period. For a single time, it also has the next
// client if that began within a day, because it may have come before the import that showed it.
Task<ClientHistory> read_clients(Steps& steps, ipam::VrfId vrf, ipam::Address address,
                                 std::optional<AskedPeriod> period, std::size_t limit);

// Writes `clients` and what is known about their limits into an open object.
void write_clients(JsonWriter& json, const ClientHistory& history);

}  // namespace api
