#include "syncer/dns/zone.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "base/ascii.hpp"
#include "base/assert.hpp"
#include "syncer/dns/bookmark.hpp"

namespace syncer::dns {
namespace {

// The maximum size of the records in one update message. This leaves room for the header, the
// bookmark and the signature, even with the longest names.
constexpr std::size_t batch_bytes_max = message_bytes_max - 3 * 1024;
// Aliases and hostnames can displace each other in a cycle. After this many rounds, a review only
// holds aliases back, so that it ends.
constexpr int granting_rounds_max = 8;

std::string line_of(const Record& record) {
  const std::string_view type = type_name(record.type);
  std::string line;
  line.reserve(record.name.size() + type.size() + record.value.size() + 2);
  line.append(record.name).append(" ").append(type).append(" ").append(record.value);
  return line;
}

// These functions split a key of the form "name type value". Names and values contain no spaces,
// because spaces are escaped when a zone transfer is parsed.
std::string_view name_in(std::string_view line) { return line.substr(0, line.find(' ')); }
std::string_view owner_in(std::string_view line) { return line.substr(0, line.find(' ') + 1); }
std::string_view rrset_in(std::string_view line) { return line.substr(0, line.rfind(' ') + 1); }
std::string_view value_in(std::string_view line) { return line.substr(line.rfind(' ') + 1); }

Record record_in(std::string_view line, Type type) {
  return {std::string(name_in(line)), type, std::string(value_in(line))};
}

// Returns an upper bound for the size of a record without name compression.
std::size_t wire_bytes(const RRsetChange& change, std::string_view value) {
  constexpr std::size_t fixed_bytes = 12;
  const std::size_t address_bytes = change.type == Type::a ? 4 : 16;
  const std::size_t value_bytes = change.type >= Type::ptr ? value.size() + 2 : address_bytes;
  return change.name.size() + fixed_bytes + (value.empty() ? 0 : value_bytes);
}

}  // namespace

Zone::Zone(const Scope& scope, std::vector<Record> present, AccessLookup lookup)
    : scope_(scope), lookup_(std::move(lookup)) {
  for (Record& each : present) {
    // Moving each record frees the memory of the zone transfer while the zone is built.
    Record record = std::move(each);
    if (record.type > Type::cname) otherwise_used_.insert(record.name);
    if (record.type == Type::ns || is_service(record.type)) services_.push_back(record);
    if (record.type == Type::dhcid) {
      dhcp_names_.insert(record.name);
    } else if (record.type == Type::powerdns_alias || record.type == Type::powerdns_lua) {
      computed_names_.insert(record.name);
    } else if (record.type == Type::ns && record.name == scope_.zone()) {
      name_servers_.insert(record.value);
    } else if (record.type == Type::ns || record.type == Type::dname) {
      cuts_.insert(record.name);
    } else if (record.type <= Type::cname) {
      const auto is_capital = [](char c) { return c != base::lower_case(c); };
      if (record.type == Type::ptr && std::ranges::any_of(record.value, is_capital)) {
        std::string spelling = std::exchange(record.value, base::lower_case(record.value));
        spellings_.emplace(line_of(record), std::move(spelling));
      }
      State& state = touch(record);
      state.is_present = true;
      state.ttl = record.ttl;
    }
  }
}

Zone::State& Zone::touch(const Record& record) {
  const auto entry = records_.try_emplace(line_of(record)).first;
  entry->second.type = record.type;
  if (is_reviewed_) touched_.emplace(owner_in(entry->first));
  return entry->second;
}

void Zone::imply(const Record& record, const Host& host) {
  State& state = touch(record);
  // Networks do not compete for the name of a PTR record.
  const NameClaim claim =
      record.type == Type::ptr ? NameClaim{host.allocation} : claim_of(host, record.name);
  const bool has_better_claim =
      record.type == Type::cname && state.implied > 0 && state.claim.rank() < claim.rank();
  if (!has_better_claim) state.claim = claim;
  ++state.implied;
  if (record.type <= Type::aaaa) prefixes_[host.network] = host.prefix;
  if (record.type != Type::cname || scope_.is_covered(record.name)) return;
  aliases_[record.value][record.name].insert(host.address);
  touched_targets_.insert(record.value);
}

void Zone::withdraw(const Record& record, const Host& host, Ending ending) {
  State& state = touch(record);
  ASSERT(state.implied > 0);
  --state.implied;
  state.ending = ending;
  if (record.type != Type::cname || scope_.is_covered(record.name)) return;
  auto& aliases = aliases_.at(record.value);
  auto& addresses = aliases.at(record.name);
  addresses.extract(host.address);
  if (addresses.empty()) aliases.erase(record.name);
  if (aliases.empty()) aliases_.erase(record.value);
  touched_targets_.insert(record.value);
}

void Zone::own(const Record& record, const Host& host, Ending ending) {
  State& state = touch(record);
  if (state.implied == 0 && (!state.is_owned || host.allocation < state.claim.allocation))
    state.claim.allocation = host.allocation;
  // If two hosts had the same alias, the more cautious treatment applies: the record is kept if
  // either host keeps it, and it counts as a lease only if both are leases.
  if (std::exchange(state.is_owned, true))
    ending = {ending.is_lease && state.ending.is_lease, ending.is_kept || state.ending.is_kept};
  state.ending = ending;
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
    touched_.emplace(owner_in(line));
  }
}

void Zone::own_all_but_newest() {
  std::uint64_t newest = 0;
  for (const auto& [line, state] : records_)
    if (state.implied > 0 && state.is_present) newest = std::max(newest, state.claim.allocation);
  for (auto& [line, state] : records_)
    state.is_owned = state.implied > 0 && state.claim.allocation <= newest;
  is_reviewed_ = false;
}

void Zone::own_nothing() {
  for (auto& [line, state] : records_) state.is_owned = false;
  is_reviewed_ = false;
}

bool Zone::is_leftover(const Record& record) const {
  const auto found = records_.find(line_of(record));
  return found != records_.end() && found->second.is_present && found->second.implied == 0;
}

void Zone::review() {
  if (!std::exchange(is_reviewed_, true)) {
    touched_.clear();
    unsettled_.clear();
    for (auto next = records_.begin(); next != records_.end();) review_name(next);
  }
  for (int round = 0; !touched_.empty() || !touched_targets_.empty(); ++round) {
    for (const std::string& owner : std::exchange(touched_, {})) {
      auto first = records_.lower_bound(owner);
      review_name(first);
    }
    review_aliases(round < granting_rounds_max);
  }
}

void Zone::recheck_aliases() {
  for (const auto& [target, aliases] : aliases_) touched_targets_.insert(target);
}

void Zone::review_aliases(bool may_grant) {
  for (const std::string& target : std::exchange(touched_targets_, {})) {
    const auto found = aliases_.find(target);
    if (found == aliases_.end()) continue;
    for (const auto& [name, addresses] : found->second) {
      NameAccess access = NameAccess::refused;
      for (const ipam::Address& address : addresses) {
        const Type type = address.family == ipam::Family::ipv4 ? Type::a : Type::aaaa;
        access = std::max(access, lookup_({target, type, ipam::to_string(address)}));
      }
      const Record alias{name, Type::cname, target};
      const NameAccess old = records_.at(line_of(alias)).access;
      if (access < old || (access > old && may_grant)) touch(alias).access = access;
    }
  }
}

NameAccess Zone::access_of(const Record& address) const {
  const auto found = records_.find(line_of(address));
  if (found == records_.end() || found->second.implied == 0) return NameAccess::unknown;
  const Verdict verdict = found->second.verdict;
  // These two conflicts do not show that the name belongs to somebody else.
  if (verdict == Verdict::delegated || verdict == Verdict::rejected) return NameAccess::granted;
  return verdict >= Verdict::foreign ? NameAccess::refused : NameAccess::granted;
}

// Returns whether a present and implied record must be deleted because it leads to another host.
bool Zone::is_misleading(std::string_view name, const State& state) const {
  return state.access == NameAccess::refused && !spares_aliases_ && !is_delegated(name);
}

Zone::Verdict Zone::verdict_on_present(std::string_view name, const State& state) const {
  if (state.verdict == Verdict::rejected && !state.is_wanted()) return Verdict::rejected;
  if (!state.is_owned && state.implied == 0) return Verdict::none;
  if (dhcp_names_.contains(name)) return Verdict::keep_dhcp;
  if (state.implied > 0) {
    if (!state.is_owned) return scope_.is_covered(name) ? Verdict::none : Verdict::adopt;
    return is_misleading(name, state) ? Verdict::remove : Verdict::none;
  }
  if (state.ending.is_kept) return Verdict::hand_back;
  if (is_delegated(name)) return Verdict::keep_delegated;
  if (state.type <= Type::aaaa && name_servers_.contains(name)) return Verdict::keep_name_server;
  return state.ending.is_lease ? Verdict::remove_lease : Verdict::remove;
}

// Decides whether a record of this type may be added at `name`. Conflicts within the RRset are
// checked later, in review_additions().
Zone::Verdict Zone::verdict_on_name(std::string_view name, Type type, Usage aliases,
                                    Usage others) const {
  if (scope_.is_covered(name)) return Verdict::none;
  if (is_delegated(name)) return Verdict::delegated;
  if (dhcp_names_.contains(name)) return Verdict::dhcp;
  if (computed_names_.contains(name)) return Verdict::computed;
  // An alias that already exists in DNS keeps its name.
  const bool becomes_alias =
      aliases.best != nullptr && name != scope_.zone() && !others.stays &&
      !otherwise_used_.contains(name) &&
      (aliases.stays || others.best == nullptr || alias_wins(*aliases.best, *others.best));
  if (type != Type::cname) {
    if (aliases.stays || becomes_alias) return Verdict::aliased;
    return aliases.is_present ? Verdict::add_later : Verdict::add;
  }
  if (name == scope_.zone()) return Verdict::apex;
  if (!becomes_alias) return Verdict::name_in_use;
  return others.is_present ? Verdict::add_later : Verdict::add;
}

// Decides what to do with all records of one name. `next` points to the name's first record, and is
// advanced past its last record.
void Zone::review_name(Records::iterator& next) {
  const std::string_view owner = owner_in(next->first);
  const std::string_view name = name_in(owner);
  if (aliases_.contains(name)) touched_targets_.emplace(name);
  Usage aliases;
  Usage others;
  bool has_missing = false;
  auto end = next;
  for (; end != records_.end() && end->first.starts_with(owner); ++end) {
    const State& state = end->second;
    Usage& usage = state.type == Type::cname ? aliases : others;
    if (state.is_wanted() && (usage.best == nullptr || state.claim.rank() < usage.best->rank()))
      usage.best = &state.claim;
    if (state.is_present) {
      set_verdict(*end, verdict_on_present(name, state));
      usage.is_present = true;
      usage.stays = usage.stays || !state.is_leaving();
    } else if (state.implied == 0) {
      set_verdict(*end, Verdict::none);
    } else if (!state.is_wanted()) {
      const bool is_refused = state.access == NameAccess::refused;
      set_verdict(*end, is_refused ? Verdict::host_refused : Verdict::host_unknown);
    } else {
      has_missing = true;
    }
  }
  const auto holder = aliases.is_present ? renamed_holder(next, end) : std::nullopt;
  aliases.stays = aliases.stays || holder.has_value();
  for (auto first = next, last = next; has_missing && first != end; first = last) {
    const Type type = first->second.type;
    // A and AAAA records are decided together.
    while (last != end && std::max(last->second.type, Type::aaaa) == std::max(type, Type::aaaa))
      ++last;
    review_additions(first, last, verdict_on_name(name, type, aliases, others), holder);
  }
  while (next != end) {
    State& state = next->second;
    owned_count_ -= state.is_counted ? 1 : 0;
    state.is_counted = state.is_owned && state.is_present && state.verdict != Verdict::keep_dhcp;
    owned_count_ += state.is_counted ? 1 : 0;
    if (state.is_owned != (state.implied > 0))
      unsettled_.insert(next->first);
    else
      unsettled_.erase(next->first);
    if (state.is_present && state.implied == 0 && !state.is_leaving() && state.type != Type::ptr)
      foreign_.insert(next->first);
    else
      foreign_.erase(next->first);
    const bool is_needed = state.is_present || state.is_owned || state.implied > 0;
    next = is_needed ? std::next(next) : records_.erase(next);
  }
}

// Detects an alias whose host was renamed, so that its CNAME record only needs a new target.
// Returns the ID of that host's allocation, or nullopt. The allocation keeps the alias even if a
// hostname or an older alias competes for the same name.
std::optional<std::uint64_t> Zone::renamed_holder(Records::iterator first, Records::iterator end) {
  const auto old = std::find_if(first, end, [](const Entry& entry) {
    return entry.second.type == Type::cname && entry.second.is_leaving();
  });
  if (old == end) return std::nullopt;
  const std::uint64_t holder = old->second.claim.allocation;
  const bool has_successor = std::any_of(first, end, [holder](const Entry& entry) {
    const State& state = entry.second;
    return state.type == Type::cname && state.is_wanted() && state.claim.allocation == holder;
  });
  return has_successor ? std::optional(holder) : std::nullopt;
}

// Decides whether to add the missing records among the addresses, aliases or PTR records of one
// name. `verdict` is the result of verdict_on_name().
void Zone::review_additions(Records::iterator first, Records::iterator end, Verdict verdict,
                            std::optional<std::uint64_t> preferred) {
  const auto is_missing = [](const State& state) {
    return state.is_wanted() && !state.is_present && state.verdict != Verdict::rejected;
  };
  if (std::next(first) == end) {
    if (is_missing(first->second)) set_verdict(*first, verdict);
    return;
  }
  std::vector<const Entry*> members;  // The records that the name will have.
  std::vector<Entry*> missing;
  for (auto next = first; next != end; ++next) {
    if (is_missing(next->second)) missing.push_back(&*next);
    if (next->second.is_present && !next->second.is_leaving()) members.push_back(&*next);
  }
  if (verdict != Verdict::add && verdict != Verdict::add_later) {
    for (Entry* const entry : missing) set_verdict(*entry, verdict);
    return;
  }
  // The first record wins an unused name. The `preferred` allocation precedes all ranks.
  std::ranges::sort(missing, {}, [preferred](const Entry* one) {
    return std::pair(one->second.claim.allocation != preferred, one->second.claim.rank());
  });
  for (Entry* const entry : missing) {
    const auto [conflict, rival] = conflict_of(entry->second, members);
    set_verdict(*entry, conflict == Verdict::none ? verdict : conflict, rival);
    if (conflict == Verdict::none) members.push_back(entry);
  }
}

std::pair<Zone::Verdict, const Zone::Entry*> Zone::conflict_of(
    const State& state, const std::vector<const Entry*>& members) {
  if (state.type == Type::cname && !members.empty()) return {Verdict::other_alias, members.front()};
  const Entry* rival = nullptr;
  std::size_t rrset_size = 0;
  for (const Entry* const member : members) {
    const State& held = member->second;
    const bool is_foreign = held.implied == 0;
    if (is_foreign && held.type == state.type) return {Verdict::foreign, member};
    if (held.type == state.type) ++rrset_size;
    if (rival == nullptr &&
        (is_foreign ? state.claim.is_outside_domain() : excludes(held.claim, state.claim)))
      rival = member;
  }
  if (rival == nullptr)
    return {rrset_size < rrset_records_max ? Verdict::none : Verdict::too_many, nullptr};
  const bool is_same_type = rival->second.type == state.type;
  return {is_same_type ? Verdict::other_network : Verdict::outside_domain, rival};
}

void Zone::set_verdict(Entry& entry, Verdict verdict, const Entry* rival) {
  const std::string& line = entry.first;
  const Verdict old = std::exchange(entry.second.verdict, verdict);
  if (old == verdict) return;
  if (old == Verdict::add) additions_.erase(line);
  if (old == Verdict::adopt) adoptions_.erase(line);
  if (old == Verdict::remove || old == Verdict::remove_lease) deletions_.erase(line);
  if (old == Verdict::remove) --guarded_deletions_;
  if (old >= Verdict::foreign) conflicts_.erase(line);
  if (verdict == Verdict::add) additions_.insert(line);
  if (verdict == Verdict::adopt) adoptions_.insert(line);
  if (entry.second.is_leaving()) deletions_.insert(line);
  if (entry.second.is_leaving() && entry.second.type != Type::ptr)
    new_deletions_.push_back({record_in(line, entry.second.type), entry.second.ending.is_lease});
  if (verdict == Verdict::remove) ++guarded_deletions_;
  if (verdict >= Verdict::foreign) conflicts_.emplace(line, reason_of(verdict, rival));
  if (verdict < Verdict::hand_back || scope_.is_covered(name_in(line))) return;
  const std::string_view exception = verdict == Verdict::hand_back ? "keep" : "skip";
  notes_.push_back({verdict >= Verdict::foreign ? "conflict" : exception,
                    record_in(line, entry.second.type), reason_of(verdict, rival)});
}

std::string Zone::reason_of(Verdict verdict, const Entry* rival) const {
  switch (verdict) {
    case Verdict::hand_back: return "the record stays, and ipam no longer owns it";
    case Verdict::keep_name_server: return "the address of the zone's name server is never deleted";
    case Verdict::keep_delegated: return "a record below a delegation or DNAME is never deleted";
    case Verdict::keep_dhcp:
    case Verdict::dhcp: return "the name has a DHCID record, so it belongs to a DHCP server";
    case Verdict::foreign: return "the name has a record of this type that ipam does not own";
    case Verdict::other_network:
      return fmt::format("the name belongs to {} in the network {}; to share it, set "
                         "dns.shared=on on both allocations",
                         value_in(rival->first),
                         ipam::to_string(prefixes_.at(rival->second.claim.network)));
    case Verdict::outside_domain:
      return fmt::format("the name belongs to {} and is outside the host's dns.domain",
                         value_in(rival->first));
    case Verdict::aliased: return "the name has a CNAME record";
    case Verdict::computed: return "the name has an ALIAS or LUA record";
    case Verdict::apex: return "the apex of a zone cannot be an alias";
    case Verdict::name_in_use: return "the name belongs to a host or has another record";
    case Verdict::other_alias: return fmt::format("the name points to {}", value_in(rival->first));
    case Verdict::host_refused: return "the name of its host has a conflict";
    case Verdict::host_unknown: return "the zone of its host could not be checked";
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

bool Zone::is_redirected(const std::string& name) const {
  const std::string rrset = line_of({name, Type::cname, ""});
  const auto alias = records_.lower_bound(rrset);
  return (alias != records_.end() && alias->first.starts_with(rrset)) || is_delegated(name);
}

void Zone::for_each_foreign(const ForeignVisitor& visit) const {
  for (const Record& record : services_) visit(record.name, record.type, record.value);
  for (const std::string_view line : foreign_)
    if (!dhcp_names_.contains(name_in(line)) && !conflicts_.contains(line))
      visit(name_in(line), records_.find(line)->second.type, value_in(line));
}

bool Zone::resolves(std::string_view name) const {
  const std::string owner = std::string(name) + ' ';
  for (auto next = records_.lower_bound(owner);
       next != records_.end() && next->first.starts_with(owner); ++next) {
    const State& state = next->second;
    if (state.is_present && !state.is_leaving()) return true;
    if (state.verdict == Verdict::add || state.verdict == Verdict::add_later) return true;
  }
  return is_delegated(name);
}

bool Zone::has_other_answer(std::string_view name) const {
  for (auto dot = name.find('.'); dot != std::string_view::npos; dot = name.find('.', dot + 1))
    if (resolves(fmt::format("*{}", name.substr(dot)))) return true;
  return otherwise_used_.contains(name);
}

Summary Zone::count() const {
  Summary summary;
  for (const auto& [line, state] : records_) {
    summary.planned += state.implied > 0 && !scope_.is_covered(name_in(line)) ? 1 : 0;
    summary.found += state.is_present ? 1 : 0;
  }
  return summary;
}

// Returns whether the name has no records on the server. `member` can point to any record of the
// name, because the records of a name are adjacent.
bool Zone::is_unused(Records::const_iterator member) const {
  const std::string_view name = name_in(member->first);
  while (member != records_.begin() && name_in(std::prev(member)->first) == name) --member;
  for (; member != records_.end() && name_in(member->first) == name; ++member)
    if (member->second.is_present) return false;
  return !otherwise_used_.contains(name);
}

// Returns an RRsetChange for the RRset that contains `line`, with no additions or deletions yet.
// Its prerequisite is the RRset's current content. `ttl` is used only if the RRset does not exist.
RRsetChange Zone::unchanged(std::string_view line, std::uint32_t ttl) const {
  const std::string_view rrset = rrset_in(line);
  auto next = records_.lower_bound(rrset);
  RRsetChange change{std::string(name_in(line)), next->second.type, ttl};
  // A zone that has ALIAS or LUA records may have got another one since the transfer.
  const bool has_other_rivals = change.type == Type::cname || !computed_names_.empty();
  change.is_name_unused = (is_fresh_ || has_other_rivals) && is_unused(next);
  for (; next != records_.end() && next->first.starts_with(rrset); ++next) {
    if (!next->second.is_present) continue;
    change.before.emplace_back(value_in(next->first));
    change.ttl = next->second.ttl;
  }
  return change;
}

// Fills a batch up to the limits of one message.
class Zone::Packer {
 public:
  Packer(const Zone& zone, Batch& batch, std::size_t records_max, const Options& options)
      : zone_(zone), batch_(batch), records_max_(records_max), options_(options) {}

  // Appends the record to a list of its RRset's change. Returns false if the batch is full.
  bool take(std::string_view line, std::vector<std::string> RRsetChange::*list) {
    if (batch_.records == records_max_) return false;
    std::vector<RRsetChange>& changes = batch_.changes;
    const auto [position, is_new] = positions_.try_emplace(rrset_in(line), changes.size());
    if (is_new) {
      const RRsetChange& fresh = changes.emplace_back(zone_.unchanged(line, options_.ttl_seconds));
      bytes_ += (fresh.before.empty() && !fresh.is_name_unused ? 3 : 1) * wire_bytes(fresh, "");
      for (const std::string& value : fresh.before) bytes_ += wire_bytes(fresh, value);
    }
    RRsetChange& change = changes[position->second];
    bytes_ += wire_bytes(change, value_in(line));
    // The byte limit does not apply to a batch with a single RRset, because one RRset always fits
    // into a message with name compression.
    if (changes.size() > options_.message_rrsets_max ||
        (bytes_ > batch_bytes_max && changes.size() > 1)) {
      if (is_new) changes.pop_back();
      return false;
    }
    const auto spelling = zone_.spellings_.find(line);
    (change.*list)
        .emplace_back(spelling != zone_.spellings_.end() ? spelling->second : value_in(line));
    ++batch_.records;
    return true;
  }

 private:
  const Zone& zone_;
  Batch& batch_;
  const std::size_t records_max_;
  const Options& options_;
  std::map<std::string_view, std::size_t> positions_;
  std::size_t bytes_ = 0;
};

Batch Zone::next_batch(std::size_t records_max, const Options& options) const {
  Batch batch;
  Packer packer(*this, batch, records_max, options);
  for (const std::string_view line : deletions_)
    if (!packer.take(line, &RRsetChange::deletions)) return batch;
  batch.moves_revision = true;
  for (const std::string_view line : additions_)
    if (!packer.take(line, &RRsetChange::additions)) break;
  return batch;
}

Batch Zone::next_refresh(std::string_view position, std::size_t records_max,
                         const Options& options) const {
  Batch batch;
  Packer packer(*this, batch, records_max, options);
  for (auto next = records_.upper_bound(position); next != records_.end(); ++next) {
    const auto& [line, state] = *next;
    const std::string_view name = name_in(line);
    if (!state.is_counted || state.verdict != Verdict::none) continue;
    if (is_delegated(name) || scope_.is_covered(name)) continue;
    if (!packer.take(line, &RRsetChange::additions)) break;
    batch.changes.back().ttl = state.ttl;
    batch.refreshes_until = line;
  }
  return batch;
}

void Zone::accept(const Batch& batch) {
  if (batch.moves_revision) own_implied();
  for (const RRsetChange& change : batch.changes) {
    for (const std::string& value : change.deletions) {
      const Record record{change.name, change.type, base::lower_case(value)};
      touch(record).is_present = false;
      if (!spellings_.empty()) spellings_.erase(line_of(record));
    }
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
  touch(record);
  set_verdict(*records_.find(line_of(record)), Verdict::rejected);
  conflicts_.at(line_of(record)) = reason;
  if (!scope_.is_covered(record.name)) notes_.back().reason = reason;
  review();
}

std::vector<Row> Zone::take_notes() {
  // A later round of a review may have resolved a conflict.
  std::erase_if(notes_, [this](const Row& row) {
    if (row.action != "conflict") return false;
    const auto found = conflicts_.find(line_of(row.record));
    return found == conflicts_.end() || found->second != row.reason;
  });
  return std::exchange(notes_, {});
}

std::vector<std::string> Zone::describe_conflicts(std::size_t count_max) const {
  std::vector<std::string> texts;
  for (const auto& [line, reason] : conflicts_) {
    if (texts.size() == count_max) break;
    texts.push_back(fmt::format("{} is held back: {}", line, reason));
  }
  return texts;
}

void Zone::for_each_adoption(const std::function<void(const Row&)>& visit) const {
  for (const std::string_view line : adoptions_)
    visit({"adopt", record_in(line, records_.find(line)->second.type),
           "the record exists, and ipam will delete it when the allocation ends"});
}

void Zone::preview(const std::function<void(const Row&)>& visit) const {
  for (const std::string_view line : deletions_)
    visit({"delete", record_in(line, records_.find(line)->second.type)});
  for (const auto& [line, state] : records_)
    if (state.verdict == Verdict::add || state.verdict == Verdict::add_later)
      visit({"add", record_in(line, state.type)});
  for_each_adoption(visit);
  for (const std::string_view line : adoptions_)
    if (is_misleading(name_in(line), records_.find(line)->second))
      visit({"delete", record_in(line, Type::cname), reason_of(Verdict::host_refused, nullptr)});
  preview_shared(visit);
  for (const auto& [line, state] : records_)
    if (!state.is_owned && state.implied == 0 && !scope_.is_covered(name_in(line)))
      visit({"unknown", record_in(line, state.type), "no allocation implies this record"});
}

void Zone::preview_shared(const std::function<void(const Row&)>& visit) const {
  std::vector<const Entry*> members;
  for (auto next = records_.begin(); next != records_.end(); members.clear()) {
    const std::string_view rrset = rrset_in(next->first);
    for (; next != records_.end() && next->first.starts_with(rrset); ++next)
      if (next->second.is_present && next->second.implied > 0) members.push_back(&*next);
    const auto is_elsewhere = [&members](const Entry* member) {
      return member->second.claim.network != members.front()->second.claim.network;
    };
    if (std::ranges::none_of(members, is_elsewhere) || scope_.is_covered(name_in(rrset))) continue;
    for (const Entry* const member : members)
      visit({"shared", record_in(member->first, member->second.type),
             "the name has addresses in several networks, so a new one needs dns.shared=on"});
  }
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
