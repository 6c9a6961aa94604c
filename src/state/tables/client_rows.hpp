// Writes and reads the table `former_clients`, which format 23 adds, and searches it together with
// `observation_clients`. The table is never loaded into memory. Its times are milliseconds since
// 1970. `client_meta` has a row once the limit has removed a client. Database owns this object.
#pragma once

#include <cstdint>

#include "ipam/model/change.hpp"
#include "sqlite/sqlite.hpp"
#include "state/tables/row.hpp"

namespace state {

// One step of a search reads so many rows, which takes a few milliseconds.
inline constexpr std::uint64_t client_search_rows_max = 20'000;

class ClientRows {
 public:
  // The connection must outlive this object.
  explicit ClientRows(sqlite::Connection& connection,
                      std::uint64_t rows_max = ipam::former_clients_max);

  void write(const ipam::ClientStay& stay);
  void erase(const ipam::FormerClientsDeleted& range);
  void erase(const ipam::FormerClientsAged& aged);
  void erase(ipam::VrfId vrf);

  bool is_empty() { return last_id() == 0; }
  ipam::FoundClients query(const ipam::FormerClientsQuery& query);
  ipam::FoundClients query(const ipam::ClientSearchQuery& query);

 private:
  std::uint64_t last_id();
  ipam::TimeMs complete_from();
  void remove_through(std::uint64_t id);
  void search_latest(const ipam::ClientSearchQuery& query, ipam::FoundClients& found);
  void search_former(const ipam::ClientSearchQuery& query, ipam::FoundClients& found);

  sqlite::Connection& connection_;
  const std::uint64_t rows_max_;
  sqlite::Statement put_ =
      connection_.prepare("INSERT INTO former_clients VALUES(?,?,?,?,?,?,?,?,?)");
  sqlite::Statement last_id_ =
      connection_.prepare("SELECT coalesce(max(id), 0) FROM former_clients");
  sqlite::Statement of_address_ = connection_.prepare(
      "SELECT * FROM former_clients INDEXED BY former_clients_by_address "
      "WHERE vrf_id=? AND sort_key=? AND until>? AND since<=? ORDER BY id DESC");
  sqlite::Statement oldest_ = connection_.prepare("SELECT * FROM former_clients WHERE id<=?");
  sqlite::Statement delete_oldest_ = connection_.prepare("DELETE FROM former_clients WHERE id<=?");
  sqlite::Statement meta_ = connection_.prepare("SELECT * FROM client_meta");
  sqlite::Statement put_meta_ =
      connection_.prepare("INSERT OR REPLACE INTO client_meta VALUES(?,?,?)");
};

// Throws Damage if a value or the checksum is wrong.
ipam::ClientStay read_former_client(const Row& row);

}  // namespace state
