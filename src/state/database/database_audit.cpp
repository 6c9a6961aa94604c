// The part of Database that searches the audit log by message or by place, such as an address, a
// network or a VRF. It also deletes and indexes old audit entries in the background.
#include <optional>

#include "state/database/database.hpp"
#include "state/history/audit_query.hpp"
#include "state/history/audit_sets.hpp"

namespace state {

std::vector<ipam::AuditEntry> Database::search_entries(const ipam::AuditQuery& query) {
  const ipam::AuditId cut = counters_.audit_cut.id;
  AuditSearch search = start_search(connection_, query, cut);
  const auto holders = [this](const ipam::AddressQuery& held) { return holders_of(held); };
  std::optional<AuditSets> sets;
  if (audit_ && query.places)
    sets.emplace(connection_, *audit_, cut, holders, *query.places, search);
  if (!query.message_texts.empty()) {
    if (!messages_) return {};
    messages_->narrow(search, query);
  }
  return read_entries(connection_, search, query);
}

std::vector<ipam::AuditEntry> Database::query_entries(const ipam::AuditQuery& query) {
  std::vector<ipam::AuditEntry> entries =
      query.is_search() ? search_entries(query)
                        : query_audit(connection_, query, counters_.audit_cut.id);
  if (messages_) messages_->attach(entries, query);
  return entries;
}

bool Database::forget_audit(std::size_t rows_max) {
  if (!audit_ || !counters_.audit_cut.id) return false;
  flush();
  begin();
  const bool has_more = audit_->delete_cut_entries(rows_max);
  if (messages_) messages_->forget_deleted();
  return has_more;
}

void Database::index_older_entries(std::size_t count) {
  flush();
  begin();
  ObjectVersions versions = object_versions();
  audit_.value().index_older_entries(versions, count);
}

}  // namespace state
