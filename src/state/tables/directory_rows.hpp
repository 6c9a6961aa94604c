// Reads and writes the tables that format 20 adds. `token_accounts` has the account state of a
// token's owner or creator, `unknown_groups` has a row for each grant with a doubt, and
// `directory_meta` has Counters::directory_issuer. Default values have no row. GrantRows owns this
// object.
#pragma once

#include <string>

#include "ipam/model/access/grant.hpp"
#include "sqlite/sqlite.hpp"
#include "state/tables/row.hpp"

namespace state {

class DirectoryRows {
 public:
  // The connection must outlive this object.
  explicit DirectoryRows(sqlite::Connection& connection);

  void write(const ipam::Token& token);
  void write(const ipam::Grant& grant);
  void write(const ipam::Counters& counters);
  void erase(ipam::TokenId id) { delete_account_.run(id.value()); }
  void erase(ipam::GrantId id) { delete_group_.run(id.value()); }

  // These read stored values into their argument. They throw Damage if a row is invalid.
  void complete(ipam::Token& token);
  void complete(ipam::Grant& grant);
  void complete(ipam::Counters& counters);

 private:
  sqlite::Connection& connection_;
  sqlite::Statement put_account_, delete_account_, get_account_, put_group_, delete_group_,
      get_group_;
  std::string stored_issuer_;
};

// Decodes a row of `token_accounts`. Throws Damage if the state or the checksum is wrong.
ipam::AccountState read_account_state(const Row& row);

}  // namespace state
