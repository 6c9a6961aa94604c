#include "state/tables/directory_rows.hpp"

#include <fmt/format.h>

#include <cstdint>
#include <utility>

#include "state/tables/row_checksum.hpp"

namespace state {

DirectoryRows::DirectoryRows(sqlite::Connection& connection)
    : connection_(connection),
      put_account_(connection.prepare("INSERT OR REPLACE INTO token_accounts VALUES(?,?,?,?,?)")),
      delete_account_(connection.prepare("DELETE FROM token_accounts WHERE token_id=?")),
      get_account_(connection.prepare("SELECT * FROM token_accounts WHERE token_id=?")),
      put_group_(connection.prepare("INSERT OR REPLACE INTO unknown_groups VALUES(?,?,?)")),
      delete_group_(connection.prepare("DELETE FROM unknown_groups WHERE grant_id=?")),
      get_group_(connection.prepare("SELECT * FROM unknown_groups WHERE grant_id=?")) {}

void DirectoryRows::write(const ipam::Token& token) {
  const ipam::TokenCreator creator = token.created_by.value_or_default();
  const ipam::AccountState account = token.owner ? token.owner->account : creator.account;
  const ipam::Revision checked_at = token.owner ? token.owner->checked_at : ipam::Revision();
  if (account == ipam::AccountState::active && !checked_at && creator.subject.empty())
    return erase(token.id);
  put_row(put_account_, "token_accounts", token.id.value(), static_cast<std::int64_t>(account),
          checked_at.value(), creator.subject);
}

void DirectoryRows::write(const ipam::Grant& grant) {
  if (!grant.doubt) return erase(grant.id);
  put_row(put_group_, "unknown_groups", grant.id.value(), grant.doubt->spelling);
}

void DirectoryRows::write(const ipam::Counters& counters) {
  if (stored_issuer_ == counters.directory_issuer) return;
  sqlite::Statement meta =
      connection_.prepare("INSERT OR REPLACE INTO directory_meta VALUES(?,?,?)");
  put_row(meta, "directory_meta", std::uint64_t{1}, counters.directory_issuer);
  stored_issuer_ = counters.directory_issuer;
}

void DirectoryRows::complete(ipam::Token& token) {
  get_account_.start(token.id.value());
  if (get_account_.step()) {
    const ipam::AccountState account = read_account_state(get_account_);
    if (token.owner) {
      ipam::TokenOwner owner = *token.owner;
      owner.account = account;
      owner.checked_at = ipam::Revision(get_account_.number(2));
      token.owner = std::move(owner);
    } else {
      token.created_by = ipam::TokenCreator{token.created_by.value_or_default().name,
                                            std::string(get_account_.text(3)), account};
    }
  }
  get_account_.reset();
}

void DirectoryRows::complete(ipam::Grant& grant) {
  get_group_.start(grant.id.value());
  if (get_group_.step()) {
    check_row("unknown_groups", get_group_, 2);
    grant.doubt = ipam::GroupDoubt{true, std::string(get_group_.text(1))};
  }
  get_group_.reset();
}

void DirectoryRows::complete(ipam::Counters& counters) {
  sqlite::Statement meta = connection_.prepare("SELECT * FROM directory_meta");
  if (!meta.step()) return;
  check_row("directory_meta", meta, 2);
  counters.directory_issuer = stored_issuer_ = meta.text(1);
}

ipam::AccountState read_account_state(const Row& row) {
  check_row("token_accounts", row, 4);
  const auto account = static_cast<ipam::AccountState>(row.number(1));
  if (static_cast<std::uint64_t>(account) != row.number(1) || !ipam::is_valid(account))
    throw Damage(fmt::format("row {} of table token_accounts: its state column cannot be read",
                             row.number(0)));
  return account;
}

}  // namespace state
