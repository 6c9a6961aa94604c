// The times at which DHCP clients had an address. The latest client is a part of the address's
// observation, and former clients are only in state.db. This code does no I/O.
#pragma once

#include <algorithm>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "ipam/model/addresses/observation.hpp"

namespace ipam {

// If a network has or inherits the value "off", its former clients are not recorded.
inline constexpr std::string_view dhcp_history_key = "dhcp.history";
inline constexpr TimeMs former_client_ms_max = 90 * day_ms;
// So many rows take about 100 MB in state.db.
inline constexpr std::uint64_t former_clients_max = 1'000'000;

struct ClientStay {
  VrfId vrf = vrf_default;
  Address address = {};
  MacNumber mac = 0;
  std::string duid = {};
  std::string hostname = {};
  TimeMs from = 0;
  TimeMs until = 0;  // No import showed the client at or after this time.

  static void fields(auto& it, auto visit) {
    visit(it.vrf, it.address, it.mac, it.duid, it.hostname, it.from, it.until);
  }
  friend bool operator==(const ClientStay&, const ClientStay&) = default;
};

// Returns the stay of an address's latest client. It ends with the client's last day, or at `end`
// if that is earlier. REQUIRES: there is a client.
inline ClientStay stay_of(VrfId vrf, const Address& address, const LeaseClient& client,
                          TimeMs end = time_ms_max) {
  const TimeMs until = std::max(client.since, std::min(end, start_of(client.last_day + 1)));
  return {vrf, address, client.mac, client.duid, client.hostname, client.since, until};
}

// Selects the former clients of one address, newest first.
struct FormerClientsQuery {
  VrfId vrf = vrf_default;
  Address address = {};
  TimeMs left_after = 0;
  TimeMs came_by = time_ms_max;
  std::size_t limit = 0;
};

// Where a search of clients continues. It reads the latest clients first, so that it cannot miss
// one that becomes a former client between two steps.
struct ClientCursor {
  bool is_among_former = false;
  VrfId vrf = {};  // With `key`, this is the last row of latest clients that was read.
  std::string key = {};
  std::uint64_t before = 0;  // Former clients below this row are unread. 0 means all of them.
  bool is_done = false;
};

// One step of a search in the latest and former clients.
struct ClientSearchQuery {
  std::string name = {};  // A part of a hostname, in any letter case.
  std::string mac = {};   // These two are normalized, or empty.
  std::string duid = {};
  std::vector<VrfId> vrfs = {};  // If this is empty, all VRFs match.
  TimeMs left_after = 0;
  std::size_t limit = 0;
  ClientCursor from = {};
};

struct FoundClients {
  std::vector<ClientStay> stays = {};
  ClientCursor next = {};
  // The limit of rows has removed clients that stayed until this time.
  TimeMs complete_from = 0;
};

}  // namespace ipam
