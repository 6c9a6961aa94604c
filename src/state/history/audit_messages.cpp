#include "state/history/audit_messages.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "base/assert.hpp"
#include "base/text.hpp"
#include "state/tables/row_checksum.hpp"

namespace state {
namespace {

// After this many messages without a match, the search can pause or let another filter skip ahead.
constexpr std::size_t compared_messages_max = 500;
constexpr std::size_t compared_message_cost = 3;  // See AuditSearch::charge().
constexpr int message_checksum_column = 4;

}  // namespace

bool StoredMessage::is_visible_in(const std::vector<ipam::VrfId>& readable) const {
  const auto is_readable = [&](ipam::VrfId vrf) { return std::ranges::contains(readable, vrf); };
  return readable.empty() || (!vrfs.empty() && std::ranges::all_of(vrfs, is_readable));
}

std::optional<StoredMessage> find_message(const std::vector<ipam::Change>& changes) {
  std::optional<StoredMessage> found;
  for (const ipam::Change& change : changes) {
    const auto* const appended = std::get_if<ipam::AuditAppended>(&change);
    if (appended == nullptr) continue;
    const ipam::AuditEntry& entry = appended->entry;
    if (entry.message.empty()) break;  // All entries of a write have the same message.
    if (!found) found = StoredMessage{.first_entry = entry.id.value(), .text = entry.message};
    ASSERT(found->text == entry.message);
    found->last_entry = entry.id.value();
  }
  return found;
}

StoredMessage read_message(const Row& row) {
  check_row("audit_messages", row, message_checksum_column);
  StoredMessage message{row.number(0), row.number(1), std::string(row.text(2))};
  for (const std::string_view vrf : base::split_list(row.text(3))) {
    const auto number = base::parse_integer<std::uint64_t>(vrf);
    if (!number)
      throw Damage(fmt::format("the message of audit-{} has invalid VRFs", message.last_entry));
    message.vrfs.emplace(*number);
  }
  return message;
}

MessageLookup::MessageLookup(sqlite::Connection& connection)
    : select_(connection.prepare(
          "SELECT * FROM audit_messages WHERE last_entry >= ? ORDER BY last_entry LIMIT 1")) {}

const StoredMessage* MessageLookup::find(ipam::AuditId entry) {
  const std::uint64_t id = entry.value();
  if (!searched_from_ || id < *searched_from_ || (next_ && id > next_->last_entry)) {
    searched_from_ = id;
    next_.reset();
    select_.start(id);
    if (select_.step()) next_ = read_message(select_);
    select_.reset();
  }
  return next_ && next_->first_entry <= id ? &*next_ : nullptr;
}

AuditMessages::AuditMessages(sqlite::Connection& connection)
    : connection_(connection),
      put_(connection.prepare("INSERT INTO audit_messages VALUES(?,?,?,?,?)")),
      // The subquery includes a message whose entries continue past the id ?2.
      select_older_(connection.prepare(
          "SELECT * FROM audit_messages WHERE last_entry >= ?1 AND first_entry <= ?2 AND "
          "last_entry <= coalesce((SELECT min(last_entry) FROM audit_messages "
          "WHERE last_entry >= ?2), ?2) ORDER BY last_entry DESC")) {}

void AuditMessages::write(const StoredMessage& message) {
  std::string vrfs;
  for (const ipam::VrfId vrf : message.vrfs)
    vrfs += fmt::format("{}{}", vrfs.empty() ? "" : ",", vrf.value());
  put_row(put_, "audit_messages", message.last_entry, message.first_entry, message.text, vrfs);
}

void AuditMessages::forget_deleted() {
  connection_.prepare("DELETE FROM audit_messages WHERE last_entry < (SELECT min(id) FROM audit)")
      .run();
}

void AuditMessages::attach(std::vector<ipam::AuditEntry>& entries, const ipam::AuditQuery& query) {
  MessageLookup lookup(connection_);
  for (std::size_t i = 0; i < entries.size(); ++i) {
    ipam::AuditEntry& entry = entries[query.is_oldest_first ? i : entries.size() - 1 - i];
    const StoredMessage* const message = lookup.find(entry.id);
    if (message != nullptr && message->is_visible_in(query.readable_vrfs))
      entry.message = message->text;
  }
}

void AuditMessages::narrow(AuditSearch& search, const ipam::AuditQuery& query) {
  AuditIds ids;
  ids.add([this, &search, &query](std::uint64_t highest, std::size_t) {
    return AuditBlocks{newest_match(search, query, highest)};
  });
  search.require(std::move(ids));
}

AuditBlock AuditMessages::newest_match(AuditSearch& search, const ipam::AuditQuery& query,
                                       std::uint64_t highest) {
  AuditBlock found;
  select_older_.start(search.begin(), highest);
  for (std::size_t compared = 1; found.bits == 0 && select_older_.step(); ++compared) {
    search.charge(compared_message_cost);
    const StoredMessage message = read_message(select_older_);
    if (message.is_visible_in(query.readable_vrfs) && query.matches_message(message.text)) {
      found = AuditBlock::ending_at(std::min(message.last_entry, highest));
      const AuditBlock earlier = AuditBlock::ending_at(message.first_entry - 1);
      if (earlier.number == found.number) found.bits &= ~earlier.bits;
    } else if (compared >= compared_messages_max) {
      found = AuditBlock::of(message.first_entry);
    }
  }
  select_older_.reset();
  return found;
}

}  // namespace state
