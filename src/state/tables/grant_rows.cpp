#include "state/tables/grant_rows.hpp"

#include <fmt/format.h>

#include <optional>
#include <utility>

#include "state/tables/row_checksum.hpp"
#include "state/tables/rows.hpp"
#include "state/tables/tags.hpp"

namespace state {
namespace {

[[noreturn]] void damaged_access_row(std::string_view table, const Row& row,
                                     std::string_view column) {
  throw Damage(fmt::format("row {} of table {}: its {} column cannot be read", row.number(0), table,
                           column));
}

}  // namespace

GrantRows::GrantRows(sqlite::Connection& connection)
    : connection_(connection),
      put_grant_(connection.prepare("INSERT OR REPLACE INTO grants VALUES(?,?,?,?,?,?,?,?,?,?)")),
      delete_grant_(connection.prepare("DELETE FROM grants WHERE id=?")),
      put_groups_(connection.prepare("INSERT OR REPLACE INTO token_groups VALUES(?,?,?)")),
      delete_groups_(connection.prepare("DELETE FROM token_groups WHERE token_id=?")),
      put_meta_(connection.prepare("INSERT OR REPLACE INTO grant_meta VALUES(?,?,?)")),
      put_owner_(connection.prepare("INSERT OR REPLACE INTO token_owners VALUES(?,?,?,?,?,?,?)")),
      delete_owner_(connection.prepare("DELETE FROM token_owners WHERE token_id=?")),
      get_groups_(connection.prepare("SELECT * FROM token_groups WHERE token_id=?")),
      get_owner_(connection.prepare("SELECT * FROM token_owners WHERE token_id=?")) {}

void GrantRows::open_creators() {
  creators_ = Creators{connection_.prepare("INSERT OR REPLACE INTO token_creators VALUES(?,?,?)"),
                       connection_.prepare("DELETE FROM token_creators WHERE token_id=?"),
                       connection_.prepare("SELECT * FROM token_creators WHERE token_id=?")};
}

void GrantRows::write(const ipam::Grant& grant) {
  const std::optional<std::string> within =
      grant.within ? std::optional(ipam::to_string(*grant.within)) : std::nullopt;
  put_row(put_grant_, "grants", grant.id.value(), grant.group,
          static_cast<std::int64_t>(grant.role), vrfs_column(grant.vrfs), within,
          grant.site.value(), grant.tenant.value(), grant.created_at, grant.revision.value());
  if (directory_) directory_->write(grant);
}

void GrantRows::erase(ipam::GrantId id) {
  delete_grant_.run(id.value());
  if (directory_) directory_->erase(id);
}

void GrantRows::write(const ipam::Token& token) {
  if (!token.groups.empty())
    put_row(put_groups_, "token_groups", token.id.value(), to_json(token.groups));
  if (token.created_by)
    put_row(creators_.value().put, "token_creators", token.id.value(), token.created_by->name);
  if (directory_) directory_->write(token);
  if (!token.owner) return;
  // Delete the stored groups if the token no longer has any. This can happen only to a person's
  // token.
  if (token.groups.empty()) delete_groups_.run(token.id.value());
  const ipam::TokenOwner& owner = *token.owner;
  put_row(put_owner_, "token_owners", token.id.value(), owner.identity, owner.subject, owner.name,
          static_cast<std::int64_t>(owner.is_session),
          static_cast<std::int64_t>(owner.is_read_only));
}

void GrantRows::erase(ipam::TokenId id) {
  delete_groups_.run(id.value());
  delete_owner_.run(id.value());
  if (creators_) creators_->erase.run(id.value());
  if (directory_) directory_->erase(id);
}

void GrantRows::write_meta(const ipam::Counters& counters) {
  if (std::exchange(next_grant_, counters.next_grant) != counters.next_grant)
    put_row(put_meta_, "grant_meta", std::uint64_t{1}, next_grant_);
  if (directory_) directory_->write(counters);
}

void GrantRows::read_meta(ipam::Counters& counters) {
  if (directory_) directory_->complete(counters);
  sqlite::Statement row = connection_.prepare("SELECT * FROM grant_meta");
  if (!row.step()) return;
  check_row("grant_meta", row, 2);
  counters.next_grant = next_grant_ = row.number(1);
}

void GrantRows::check_token_rows() {
  const auto check_table = [this](std::string_view table) {
    sqlite::Statement rows = connection_.prepare(fmt::format("SELECT * FROM {}", table));
    while (rows.step()) check_row(table, rows, rows.columns() - 1);
  };
  check_table("token_groups");
  check_table("token_owners");
  if (creators_) check_table("token_creators");
  if (!directory_) return;
  check_table("token_accounts");
  check_table("unknown_groups");
}

void GrantRows::complete_token(ipam::Token& token) {
  get_groups_.start(token.id.value());
  if (get_groups_.step()) token.groups = read_token_groups(get_groups_);
  get_groups_.reset();
  get_owner_.start(token.id.value());
  if (get_owner_.step()) token.owner = read_token_owner(get_owner_);
  get_owner_.reset();
  if (!creators_) return;
  sqlite::Statement& creator = creators_->get;
  creator.start(token.id.value());
  if (creator.step()) {
    check_row("token_creators", creator, 2);
    token.created_by = ipam::TokenCreator{std::string(creator.text(1))};
  }
  creator.reset();
  if (directory_) directory_->complete(token);
}

void GrantRows::complete_grant(ipam::Grant& grant) {
  if (directory_) directory_->complete(grant);
}

ipam::Grant read_grant(const Row& row) {
  check_row("grants", row, 9);
  ipam::Grant grant{.id = ipam::GrantId(row.number(0)),
                    .group = std::string(row.text(1)),
                    .role = static_cast<ipam::Role>(row.number(2)),
                    .vrfs = read_vrfs_column("grants", row, 3),
                    .site = ipam::LabelId(row.number(5)),
                    .tenant = ipam::LabelId(row.number(6)),
                    .created_at = row.integer(7),
                    .revision = ipam::Revision(row.number(8))};
  if (static_cast<std::uint64_t>(grant.role) != row.number(2) || !ipam::is_valid(grant.role))
    damaged_access_row("grants", row, "role");
  if (row.is_null(4)) return grant;
  const auto within = ipam::parse_prefix(row.text(4));
  if (!within) damaged_access_row("grants", row, "cidr");
  grant.within = *within;
  return grant;
}

std::vector<std::string> read_token_groups(const Row& row) {
  check_row("token_groups", row, 2);
  auto groups = tags_from_json(row.text(1));
  if (!groups) damaged_access_row("token_groups", row, "names");
  return *std::move(groups);
}

ipam::TokenOwner read_token_owner(const Row& row) {
  check_row("token_owners", row, 6);
  return {std::string(row.text(1)), std::string(row.text(2)), std::string(row.text(3)),
          row.number(4) != 0, row.number(5) != 0};
}

}  // namespace state
