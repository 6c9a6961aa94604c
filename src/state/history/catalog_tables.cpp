#include "state/history/catalog_tables.hpp"

namespace state {

CatalogTables::CatalogTables(sqlite::Connection& connection)
    : reservations(connection),
      vlans(connection),
      labels(connection),
      connection_(connection),
      put_vlan_(connection.prepare("INSERT OR REPLACE INTO vlans VALUES(?,?,?,?,?,?,?,?,?,?,?)")),
      put_label_(connection.prepare("INSERT OR REPLACE INTO labels VALUES(?,?,?,?,?,?,?,?,?)")),
      delete_vlan_(connection.prepare("DELETE FROM vlans WHERE id=?")),
      delete_label_(connection.prepare("DELETE FROM labels WHERE id=?")),
      put_meta_(connection.prepare("INSERT OR REPLACE INTO catalog_meta VALUES(?,?,?,?,?)")) {}

void CatalogTables::read_meta(ipam::Counters& counters) {
  sqlite::Statement row = connection_.prepare("SELECT * FROM catalog_meta WHERE id=1");
  if (!row.step())
    throw Damage("the record that holds the counters of VLANs and labels is missing");
  check_row("catalog_meta", row, 4);
  counters.next_vlan = next_vlan_ = row.number(1);
  counters.next_label = next_label_ = row.number(2);
  history_begins_ = ipam::Revision(row.number(3));
}

void CatalogTables::begin_history(ipam::Revision last, const ipam::Counters& counters) {
  // If there never was a reservation, no history is missing.
  history_begins_ = counters.next_reservation == 1 ? ipam::Revision() : last;
  write_meta(counters);
}

void CatalogTables::write_meta(const ipam::Counters& counters) {
  if (counters.next_vlan == next_vlan_ && counters.next_label == next_label_) return;
  next_vlan_ = counters.next_vlan;
  next_label_ = counters.next_label;
  put_row(put_meta_, "catalog_meta", std::uint64_t{1}, next_vlan_, next_label_,
          history_begins_.value());
}

}  // namespace state
