#include "state/tables/discovery_rows.hpp"

#include <fmt/format.h>

#include <map>

#include "state/tables/migrations.hpp"
#include "state/tables/row_checksum.hpp"

namespace state {

DiscoveryRows::DiscoveryRows(sqlite::Connection& connection, std::int32_t format)
    : put_departure_(connection.prepare("INSERT INTO departures VALUES(?,?,?,?,?,?)")),
      delete_departure_(connection.prepare(
          "DELETE FROM departures WHERE vrf_id=? AND ip=? AND mac=? AND revision=?")),
      put_pool_use_(connection.prepare("INSERT OR REPLACE INTO pool_uses VALUES(?,?,?,?,?,?,?,?)")),
      delete_pool_use_(connection.prepare("DELETE FROM pool_uses WHERE network_id=?")) {
  if (format < format_with_whole_peaks) return;
  put_whole_peaks_.emplace(
      connection.prepare("INSERT OR REPLACE INTO whole_peaks VALUES(?,?,?,?)"));
  delete_whole_peaks_.emplace(connection.prepare("DELETE FROM whole_peaks WHERE network_id=?"));
}

void DiscoveryRows::write(const ipam::Departure& departure) {
  put_row(put_departure_, "departures", departure.vrf.value(), ipam::to_string(departure.address),
          ipam::mac_text(departure.mac), std::uint64_t{departure.day}, departure.revision.value());
}

void DiscoveryRows::erase(const ipam::Departure& departure) {
  const std::string ip = ipam::to_string(departure.address);
  const std::string mac = ipam::mac_text(departure.mac);
  delete_departure_.run(departure.vrf.value(), ip, mac, departure.revision.value());
}

void DiscoveryRows::write(const ipam::PoolUse& use) {
  put_row(put_pool_use_, "pool_uses", use.network_id.value(), std::uint64_t{use.latest.day},
          static_cast<std::uint64_t>(use.latest.is_from_leases), use.latest.count,
          std::uint64_t{use.earlier.day}, static_cast<std::uint64_t>(use.earlier.is_from_leases),
          use.earlier.count);
  if (use.latest.whole_count != 0 || use.earlier.whole_count != 0)
    put_row(put_whole_peaks_.value(), "whole_peaks", use.network_id.value(), use.latest.whole_count,
            use.earlier.whole_count);
  else if (delete_whole_peaks_)
    delete_whole_peaks_->run(use.network_id.value());
}

void DiscoveryRows::erase(ipam::NetworkId network) {
  delete_pool_use_.run(network.value());
  if (delete_whole_peaks_) delete_whole_peaks_->run(network.value());
}

ipam::Departure read_departure(const Row& row) {
  check_row("departures", row, 5);
  const auto address = ipam::parse_address(row.text(1));
  const auto mac = ipam::parse_mac(row.text(2));
  if (!address || !mac)
    throw Damage(fmt::format("row {:?} of table departures cannot be read", row.text(1)));
  return {ipam::VrfId(row.number(0)), *address, ipam::to_number(*mac),
          static_cast<ipam::Day>(row.number(3)), ipam::Revision(row.number(4))};
}

ipam::PoolUse read_pool_use(const Row& row) {
  check_row("pool_uses", row, 7);
  const auto peak = [&row](int column) {
    return ipam::PoolPeak{static_cast<ipam::Day>(row.number(column)), row.number(column + 1) != 0,
                          row.number(column + 2)};
  };
  return {ipam::NetworkId(row.number(0)), peak(1), peak(4)};
}

void for_each_pool_use(sqlite::Connection& connection, std::int32_t format,
                       const std::function<void(const ipam::PoolUse&)>& take) {
  std::map<std::uint64_t, ipam::PoolUse> uses;
  for (sqlite::Statement row = connection.prepare("SELECT * FROM pool_uses"); row.step();)
    uses.emplace(row.number(0), read_pool_use(row));
  if (format >= format_with_whole_peaks)
    for (sqlite::Statement row = connection.prepare("SELECT * FROM whole_peaks"); row.step();) {
      check_row("whole_peaks", row, 3);
      const auto use = uses.find(row.number(0));
      if (use == uses.end())
        throw Damage(fmt::format("row {} of table whole_peaks has no row in table pool_uses",
                                 row.number(0)));
      use->second.latest.whole_count = row.number(1);
      use->second.earlier.whole_count = row.number(2);
    }
  for (const auto& [id, use] : uses) take(use);
}

}  // namespace state
