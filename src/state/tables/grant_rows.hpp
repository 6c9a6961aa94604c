// Reads and writes the tables that format 13 adds (migrations.cpp). `grants` holds the current
// grants, without history. `token_groups` has a row for each token that is in a group.
// `token_owners` has a row for each session and each personal token. `grant_meta` holds the next
// grant id, and is empty until the first grant is created. Format 16 adds `token_creators`, which
// has a row for each token with Token::created_by. Database owns this object.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "ipam/model/access/grant.hpp"
#include "sqlite/sqlite.hpp"
#include "state/tables/directory_rows.hpp"
#include "state/tables/row.hpp"

namespace state {

class GrantRows {
 public:
  explicit GrantRows(sqlite::Connection& connection);  // The connection must outlive this object.
  void open_creators();  // REQUIRES: the file has format_with_access or a later format.
  void open_directory() { directory_.emplace(connection_); }  // It needs format_with_directory.

  void write(const ipam::Grant& grant);
  void erase(ipam::GrantId id);
  // These two store and delete the groups, the owner and the creator of a token.
  void write(const ipam::Token& token);
  void erase(ipam::TokenId id);
  // Writes the next grant id and the directory's issuer if they have changed.
  void write_meta(const ipam::Counters& counters);

  // These read stored values into their argument. They throw Damage if a row is invalid.
  void read_meta(ipam::Counters& counters);
  void complete_token(ipam::Token& token);
  void complete_grant(ipam::Grant& grant);
  // Throws Damage if any row that belongs to a token has a wrong checksum. complete_token() cannot
  // find a row whose token id is damaged, so that token would lose its limits.
  void check_token_rows();

 private:
  sqlite::Connection& connection_;
  sqlite::Statement put_grant_, delete_grant_, put_groups_, delete_groups_, put_meta_, put_owner_,
      delete_owner_, get_groups_, get_owner_;
  struct Creators {
    sqlite::Statement put, erase, get;
  };
  std::optional<Creators> creators_;
  std::optional<DirectoryRows> directory_;
  std::uint64_t next_grant_ = 1;  // the value stored in `grant_meta`
};

// These functions decode one row. They throw Damage if a value or the checksum is wrong.
ipam::Grant read_grant(const Row& row);
std::vector<std::string> read_token_groups(const Row& row);
ipam::TokenOwner read_token_owner(const Row& row);

}  // namespace state
