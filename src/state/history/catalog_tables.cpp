#include "state/history/catalog_tables.hpp"

#include "state/tables/migrations.hpp"

namespace state {

CatalogTables::CatalogTables(sqlite::Connection& connection)
    : reservations(connection),
      connection_(connection),
      put_meta_(connection.prepare("INSERT OR REPLACE INTO catalog_meta VALUES(?,?,?,?,?)")) {}

void CatalogTables::open(std::int32_t format) {
  ipam::CatalogKinds::for_each([&]<class Record>() {
    if (!table<Record>() && format >= format_with_table(ipam::IdOfRecord<Record>()))
      table<Record>().emplace(connection_);
  });
}

void CatalogTables::read_meta(ipam::Counters& counters) {
  sqlite::Statement row = connection_.prepare("SELECT * FROM catalog_meta WHERE id=1");
  if (!row.step())
    throw Damage("the record that holds the counters of VLANs and labels is missing");
  check_row("catalog_meta", row, 4);
  counters.next_vlan = next_vlan_ = row.number(1);
  counters.next_label = next_label_ = row.number(2);
  history_begins_ = ipam::Revision(row.number(3));
  next_custom_field_ = 1;
  if (!table<ipam::CustomField>()) return;
  sqlite::Statement fields = connection_.prepare("SELECT * FROM field_meta");
  if (!fields.step()) return;
  check_row("field_meta", fields, 2);
  counters.next_custom_field = next_custom_field_ = fields.number(1);
}

void CatalogTables::begin_history(ipam::Revision last, const ipam::Counters& counters) {
  // The history of reservations is complete from the start if no reservation was ever created.
  // Otherwise it begins at the migration.
  history_begins_ = counters.next_reservation == 1 ? ipam::Revision() : last;
  write_meta(counters);
}

void CatalogTables::write_meta(const ipam::Counters& counters) {
  if (counters.next_custom_field != next_custom_field_ && table<ipam::CustomField>()) {
    next_custom_field_ = counters.next_custom_field;
    sqlite::Statement put = connection_.prepare("INSERT OR REPLACE INTO field_meta VALUES(?,?,?)");
    put_row(put, "field_meta", std::uint64_t{1}, next_custom_field_);
  }
  if (counters.next_vlan == next_vlan_ && counters.next_label == next_label_) return;
  next_vlan_ = counters.next_vlan;
  next_label_ = counters.next_label;
  put_row(put_meta_, "catalog_meta", std::uint64_t{1}, next_vlan_, next_label_,
          history_begins_.value());
}

}  // namespace state
