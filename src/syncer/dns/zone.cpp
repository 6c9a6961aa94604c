#include "syncer/dns/zone.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "base/assert.hpp"
#include "syncer/dns/bookmark.hpp"
#include "transfer/export/zone.hpp"
#include "transfer/export/zone_record.hpp"

namespace syncer::dns {
namespace {

// This leaves room for the header, the bookmark and the signature, even with the longest names.
constexpr std::size_t batch_bytes_max = message_bytes_max - 3 * 1024;

std::string line_of(const Record& record) {
  const std::string_view type = type_name(record.type);
  std::string line;
  line.reserve(record.name.size() + type.size() + record.value.size() + 2);
  line.append(record.name).append(" ").append(type).append(" ").append(record.value);
  return line;
}

// Names and values contain no spaces, because a transfer escapes them.
std::string_view name_in(std::string_view line) { return line.substr(0, line.find(' ')); }
std::string_view rrset_in(std::string_view line) { return line.substr(0, line.rfind(' ') + 1); }
std::string_view value_in(std::string_view line) { return line.substr(line.rfind(' ') + 1); }

Record record_in(std::string_view line, Type type) {
  return {std::string(name_in(line)), type, std::string(value_in(line))};
}

// Returns an upper bound for the size of a record without name compression.
std::size_t wire_bytes(const RRsetChange& change, std::string_view value) {
  constexpr std::size_t fixed_bytes = 12;
  const std::size_t address_bytes = change.type == Type::a ? 4 : 16;
  const std::size_t value_bytes = change.type == Type::ptr ? value.size() + 2 : address_bytes;
  return change.name.size() + fixed_bytes + (value.empty() ? 0 : value_bytes);
}

}  // namespace

Scope::Scope(std::string zone, const std::vector<std::string>& listed)
    : zone_(std::move(zone)), reverse_(transfer::reverse_prefix(zone_)) {
  for (const std::string& other : listed) {
    const auto prefix = transfer::reverse_prefix(other);
    if (reverse_ && prefix && prefix->length > reverse_->length && reverse_->contains(*prefix))
      inner_prefixes_.push_back(*prefix);
    if (!reverse_ && other != zone_ && transfer::is_in_zone(other, zone_))
      inner_zones_.push_back(other);
  }
}

std::optional<Row> Scope::row_of(const Host& host) const {
  auto found = transfer::zone_record(zone_, reverse_, host.address, host.name);
  if (!found) return std::nullopt;
  const Type address_type = host.address.family == ipam::Family::ipv4 ? Type::a : Type::aaaa;
  Record record{std::move(found->name), reverse_ ? Type::ptr : address_type,
                std::move(found->value)};
  if (found->defect.empty()) return Row{"add", std::move(record)};
  return Row{"skip", std::move(record), fmt::format("the hostname {}", found->defect)};
}

bool Scope::is_covered(std::string_view name) const {
  for (const std::string& inner : inner_zones_)
    if (transfer::is_in_zone(name, inner)) return true;
  if (inner_prefixes_.empty()) return false;
  const auto address = transfer::pointer_address(name);
  return address && std::ranges::any_of(inner_prefixes_, [&address](const ipam::Prefix& prefix) {
           return prefix.contains(*address);
         });
}

Zone::Zone(const Scope& scope, std::vector<Record> present) : scope_(scope) {
  for (Record& each : present) {
    const Record record = std::move(each);  // This frees the transfer while the zone grows.
    if (record.type > Type::ptr) otherwise_used_.insert(record.name);
    if (record.type == Type::cname) {
      aliases_.insert(record.name);
    } else if (record.type == Type::ns && record.name == scope_.zone()) {
      name_servers_.insert(record.value);
    } else if (record.type == Type::ns || record.type == Type::dname) {
      cuts_.insert(record.name);
    } else if (record.type <= Type::ptr) {
      State& state = touch(record);
      state.is_present = true;
      state.ttl = record.ttl;
    }
  }
}

Zone::State& Zone::touch(const Record& record) {
  const auto entry = records_.try_emplace(line_of(record)).first;
  entry->second.type = record.type;
  if (is_reviewed_) touched_.emplace(rrset_in(entry->first));
  return entry->second;
}

void Zone::imply(const Record& record, bool is_added, bool is_lease) {
  State& state = touch(record);
  state.implied += is_added ? 1 : -1;
  ASSERT(state.implied >= 0);
  if (is_added) state.is_lease = is_lease;
}

void Zone::own(const Record& record, bool is_lease) {
  State& state = touch(record);
  state.is_owned = true;
  if (state.implied == 0) state.is_lease = is_lease;
}

void Zone::own_implied() {
  if (!is_reviewed_ || unsettled_.size() > records_.size() / 4) {
    for (auto& [line, state] : records_) state.is_owned = state.implied > 0;
    is_reviewed_ = false;
    return;
  }
  for (const std::string_view line : unsettled_) {
    State& state = records_.find(line)->second;
    state.is_owned = state.implied > 0;
    touched_.emplace(rrset_in(line));
  }
}

void Zone::review() {
  if (!std::exchange(is_reviewed_, true)) {
    touched_.clear();
    unsettled_.clear();
    for (auto next = records_.begin(); next != records_.end();) review_rrset(next);
  }
  for (const std::string& rrset : std::exchange(touched_, {})) {
    auto first = records_.lower_bound(rrset);
    review_rrset(first);
  }
}

Zone::Verdict Zone::verdict_on_deletion(std::string_view name, const State& state) const {
  if (!state.is_present || !state.is_owned || state.implied > 0) return Verdict::none;
  if (is_delegated(name)) return Verdict::keep_delegated;
  if (state.type != Type::ptr && name_servers_.contains(name)) return Verdict::keep_name_server;
  return state.is_lease ? Verdict::remove_lease : Verdict::remove;
}

// Reviews the RRset that begins at `next`, and moves `next` past it.
void Zone::review_rrset(Records::iterator& next) {
  const std::string rrset(rrset_in(next->first));
  const std::string_view name = name_in(rrset);
  auto end = next;
  std::size_t size = 0;  // It counts the records that the RRset will have.
  Verdict missing = Verdict::add;
  for (; end != records_.end() && end->first.starts_with(rrset); ++end) {
    const Verdict verdict = verdict_on_deletion(name, end->second);
    if (!end->second.is_present || verdict == Verdict::remove || verdict == Verdict::remove_lease)
      continue;
    ++size;
    if (end->second.implied == 0) missing = Verdict::foreign;
  }
  if (aliases_.contains(name)) missing = Verdict::alias;
  if (is_delegated(name)) missing = Verdict::delegated;
  while (next != end) {
    State& state = next->second;
    Verdict verdict = verdict_on_deletion(name, state);
    if (state.implied > 0 && !state.is_present && !scope_.is_covered(name)) {
      verdict = state.verdict == Verdict::rejected ? Verdict::rejected : missing;
      if (verdict == Verdict::add && ++size > rrset_records_max) verdict = Verdict::too_many;
    }
    set_verdict(next->first, state, verdict);
    owned_count_ -= state.is_counted ? 1 : 0;
    state.is_counted = state.is_owned && state.is_present;
    owned_count_ += state.is_counted ? 1 : 0;
    if (state.is_owned != (state.implied > 0))
      unsettled_.insert(next->first);
    else
      unsettled_.erase(next->first);
    const bool is_needed = state.is_present || state.is_owned || state.implied > 0;
    next = is_needed ? std::next(next) : records_.erase(next);
  }
}

void Zone::set_verdict(const std::string& line, State& state, Verdict verdict) {
  const Verdict old = std::exchange(state.verdict, verdict);
  if (old == verdict) return;
  if (old == Verdict::add) additions_.erase(line);
  if (old == Verdict::remove || old == Verdict::remove_lease) deletions_.erase(line);
  if (old == Verdict::remove) --guarded_deletions_;
  if (old >= Verdict::foreign) --conflict_count_;
  if (verdict == Verdict::add) additions_.insert(line);
  if (verdict == Verdict::remove || verdict == Verdict::remove_lease) deletions_.insert(line);
  if (verdict == Verdict::remove) ++guarded_deletions_;
  if (verdict >= Verdict::foreign) ++conflict_count_;
  if (verdict < Verdict::keep_name_server || scope_.is_covered(name_in(line))) return;
  notes_.push_back({verdict >= Verdict::foreign ? "conflict" : "skip", record_in(line, state.type),
                    reason_of(verdict)});
}

std::string Zone::reason_of(Verdict verdict) {
  switch (verdict) {
    case Verdict::keep_name_server: return "the address of the zone's name server is never deleted";
    case Verdict::keep_delegated: return "a record below a delegation or DNAME is never deleted";
    case Verdict::foreign: return "the name has a record of this type that ipam does not own";
    case Verdict::alias: return "the name has a CNAME record";
    case Verdict::delegated: return "the name is at or below a delegation or DNAME";
    case Verdict::too_many:
      return fmt::format("the name already has {} records of this type", rrset_records_max);
    default: return {};
  }
}

bool Zone::is_delegated(std::string_view name) const {
  if (cuts_.empty()) return false;
  while (!cuts_.contains(name)) {
    const std::size_t dot = name.find('.');
    if (dot == std::string_view::npos) return false;
    name.remove_prefix(dot + 1);
  }
  return true;
}

bool Zone::is_redirected(std::string_view name) const {
  return aliases_.contains(name) || is_delegated(name);
}

// The records of a name are adjacent, so `member` can be any one of them.
bool Zone::is_unused(Records::const_iterator member) const {
  const std::string_view name = name_in(member->first);
  while (member != records_.begin() && name_in(std::prev(member)->first) == name) --member;
  for (; member != records_.end() && name_in(member->first) == name; ++member)
    if (member->second.is_present) return false;
  return !otherwise_used_.contains(name);
}

void Zone::mark_stale() {
  is_fresh_ = false;
  otherwise_used_.clear();
}

// Returns a change that only states what the RRset of `line` holds. An existing TTL is kept.
RRsetChange Zone::unchanged(std::string_view line, std::uint32_t ttl) const {
  const std::string_view rrset = rrset_in(line);
  auto next = records_.lower_bound(rrset);
  RRsetChange change{std::string(name_in(line)), next->second.type, ttl};
  change.is_name_unused = is_fresh_ && is_unused(next);
  for (; next != records_.end() && next->first.starts_with(rrset); ++next) {
    if (!next->second.is_present) continue;
    change.before.emplace_back(value_in(next->first));
    change.ttl = next->second.ttl;
  }
  return change;
}

Batch Zone::next_batch(std::size_t records_max, const Options& options) const {
  Batch batch;
  std::map<std::string_view, std::size_t> positions;
  std::size_t bytes = 0;
  const auto take = [&](std::string_view line, std::vector<std::string> RRsetChange::*list) {
    if (batch.records == records_max) return false;
    const auto [position, is_new] = positions.try_emplace(rrset_in(line), batch.changes.size());
    if (is_new) {
      const RRsetChange& fresh = batch.changes.emplace_back(unchanged(line, options.ttl_seconds));
      if (fresh.before.empty()) bytes += (fresh.is_name_unused ? 1 : 2) * wire_bytes(fresh, "");
      for (const std::string& value : fresh.before) bytes += wire_bytes(fresh, value);
    }
    RRsetChange& change = batch.changes[position->second];
    bytes += wire_bytes(change, value_in(line));
    // A single RRset is never split by size, because name compression makes it fit.
    if (batch.changes.size() > options.message_rrsets_max ||
        (bytes > batch_bytes_max && batch.changes.size() > 1)) {
      if (is_new) batch.changes.pop_back();
      return false;
    }
    (change.*list).emplace_back(value_in(line));
    ++batch.records;
    return true;
  };
  for (const std::string_view line : deletions_)
    if (!take(line, &RRsetChange::deletions)) return batch;
  batch.moves_revision = true;
  for (const std::string_view line : additions_)
    if (!take(line, &RRsetChange::additions)) break;
  return batch;
}

void Zone::accept(const Batch& batch) {
  if (batch.moves_revision) own_implied();
  for (const RRsetChange& change : batch.changes) {
    for (const std::string& value : change.deletions)
      touch({change.name, change.type, value}).is_present = false;
    for (const std::string& value : change.additions) {
      State& state = touch({change.name, change.type, value});
      state.is_present = true;
      state.ttl = change.ttl;
    }
  }
  review();
}

void Zone::retract(const Batch& batch) {
  for (const RRsetChange& change : batch.changes) {
    ASSERT(change.deletions.empty());
    for (const std::string& value : change.additions)
      touch({change.name, change.type, value}).is_present = false;
  }
  review();
}

void Zone::reject(const Record& record, const std::string& reason) {
  State& state = touch(record);
  set_verdict(records_.find(line_of(record))->first, state, Verdict::rejected);
  notes_.back().reason = reason;
  review();
}

std::vector<Row> Zone::take_notes() { return std::exchange(notes_, {}); }

void Zone::preview(const std::function<void(const Row&)>& visit) const {
  for (const std::string_view line : deletions_)
    visit({"delete", record_in(line, records_.find(line)->second.type)});
  for (const std::string_view line : additions_)
    visit({"add", record_in(line, records_.find(line)->second.type)});
  for (const auto& [line, state] : records_)
    if (!state.is_owned && state.implied == 0 && !scope_.is_covered(name_in(line)))
      visit({"unknown", record_in(line, state.type), "no allocation implies this record"});
}

std::string Zone::implied_sum() const {
  std::string lines;
  for (const auto& [line, state] : records_)
    if (state.implied > 0) lines.append(line).push_back('\n');
  return sum_of(lines);
}

std::string Zone::owned_sum() const {
  std::string lines;
  for (const auto& [line, state] : records_)
    if (state.is_owned) lines.append(line).push_back('\n');
  return sum_of(lines);
}

}  // namespace syncer::dns
