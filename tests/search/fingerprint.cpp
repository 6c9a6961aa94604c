// If the compiler reports that a structured binding has the wrong number of names, a type has a new
// field. Add it to that type's list below, in any position. KEEP is always correct, but can enlarge
// the search. SKIP is correct only if the field changes no message, disk write or kept field.
#include "tests/search/fingerprint.hpp"

#include <type_traits>
#include <utility>
#include <variant>

#include "base/bytes.hpp"
#include "base/fields.hpp"
#include "tests/search/inspector.hpp"

#define CORE_FIELDS(KEEP, SKIP)                                                                \
  KEEP(options_), KEEP(term_), KEEP(vote_), KEEP(log_), KEEP(membership_), KEEP(commit_),      \
  KEEP(applied_), KEEP(leader_), KEEP(role_), KEEP(leader_connection_broken_),                 \
  KEEP(reluctant_), KEEP(stands_aside_), KEEP(lost_), KEEP(matched_), KEEP(contradiction_),    \
  KEEP(hard_state_handed_out_),                                                                \
  /* These decide when a timer expires, and the search lets it expire at any time. */          \
  SKIP(random_), SKIP(election_elapsed_ticks_), SKIP(election_deadline_ticks_),                \
  SKIP(election_delay_ticks_), SKIP(settled_term_),                                            \
  /* These only explain role changes to the operator. */                                       \
  SKIP(campaign_reason_), SKIP(role_changes_),                                                 \
  /* The machine adds this if it decides the step of the term. */                             \
  SKIP(heard_a_leader_),                                                                       \
  /* These are empty after a turn. */                                                          \
  SKIP(messages_), SKIP(messages_after_persist_), SKIP(read_states_), SKIP(snapshots_wanted_), \
  SKIP(snapshot_to_install_), SKIP(compacted_to_hand_out_), SKIP(removed_)

#define LEADER_FIELDS(KEEP, SKIP)                                                          \
  KEEP(progress), KEEP(next_progress_id), KEEP(reads), KEEP(round_sent), KEEP(term_start), \
  KEEP(transfer_target), KEEP(transfer_sent), KEEP(departed), KEEP(uncommitted_bytes),     \
  KEEP(catch_up_bytes_left),                                                               \
  /* Only a tick reads these. */                                                           \
  SKIP(written_bytes), SKIP(ticks_since_heartbeat), SKIP(ticks_since_quorum_check),        \
  SKIP(transfer_ticks)

#define PROGRESS_FIELDS(KEEP, SKIP)                                                           \
  KEEP(id_), KEEP(match_), KEEP(next_), KEEP(state_), KEEP(probe_sent_), KEEP(read_round),    \
  KEEP(commit_sent), KEEP(heard), KEEP(ticks_since_heard), KEEP(disconnected), KEEP(process), \
  KEEP(probe_repeats_), KEEP(round_place), KEEP(commit_awaited),                              \
  /* Only a tick reads this. */                                                               \
  SKIP(recently_active),                                                                      \
  /* A search sends too little to fill the window. */                                         \
  SKIP(limits_), SKIP(inflight_), SKIP(inflight_bytes_)

#define FIELD_NAME(field) field
#define FIELD_KEPT(field) add(object.field)
#define FIELD_SKIPPED(field) void(object.field)
#define ADD_LISTED_FIELDS(Type, LIST)                                     \
  void add(const Type& object) {                                          \
    [[maybe_unused]] const auto& [LIST(FIELD_NAME, FIELD_NAME)] = object; \
    LIST(FIELD_KEPT, FIELD_SKIPPED);                                      \
  }
#define ADD_ALL_FIELDS(Type, ...)       \
  void add(const Type& object) {        \
    const auto& [__VA_ARGS__] = object; \
    add_each(__VA_ARGS__);              \
  }

class raft::Inspector::FingerprintWriter {
 public:
  explicit FingerprintWriter(const auto& value) { add(value); }
  std::string take() { return std::move(bytes_); }

 private:
  ADD_LISTED_FIELDS(RaftCore, CORE_FIELDS)
  ADD_LISTED_FIELDS(RaftCore::Leader, LEADER_FIELDS)
  ADD_LISTED_FIELDS(Progress, PROGRESS_FIELDS)
  ADD_ALL_FIELDS(RaftCore::PreCandidate, votes, candidacy)
  ADD_ALL_FIELDS(RaftCore::Candidate, votes, transfer, incarnations)
  ADD_ALL_FIELDS(Log, compacted, entries, bytes, handed_out, persisted, truncations)
  ADD_ALL_FIELDS(Membership, history)
  ADD_ALL_FIELDS(Membership::Appended, position, configuration)
  ADD_ALL_FIELDS(Configuration, members, joint, epoch)
  ADD_ALL_FIELDS(Member, address, voter, outgoing, promote, incarnation, command_version)
  ADD_ALL_FIELDS(ReadQueue, waiting, sent, latest_round)
  ADD_ALL_FIELDS(ReadQueue::Read, requester, context, read_round, read_index)
  ADD_ALL_FIELDS(HardState, term, vote, commit)
  ADD_ALL_FIELDS(PersistToken, last, truncations)
  ADD_ALL_FIELDS(ProcessInfo, incarnation, command_version, run)
  ADD_ALL_FIELDS(Entry, entry_index, term, kind, data)
  ADD_ALL_FIELDS(Message, from, to, term, body, sender)
  ADD_ALL_FIELDS(search::PendingWrite, batch, token, messages)

  void add(const search::Machine& machine) {
    const auto& [core, disk, skips_terms, pending, leaving, has_stopped] = machine;
    add_each(core, disk, skips_terms && core.heard_a_leader_, pending, leaving, has_stopped);
  }
  // The state machine is never saved, so there are no snapshots and no compactions.
  void add(const simulation::Disk& disk) { add_each(disk.hard_state(), disk.load().entries); }
  void add(const simulation::Batch& batch) { add_each(batch.hard_state, batch.entries); }
  // The other options are the same on all nodes.
  void add(const raft::CoreOptions& options) { add_each(options.id, options.process); }
  void add(const base::SharedBytes& data) { base::ByteWriter(bytes_).string(*data); }

  template <class Tag>
  void add(const base::Strong<Tag>& number) { add(number.value()); }
  template <class Value>
  void add(const base::Fixed<Value>& fixed) { add(fixed.value); }
  template <class Bool>
  void add(const base::Flags<Bool>& flags) { add_each(flags.low, flags.high); }
  template <class First, class Second>
  void add(const std::pair<First, Second>& pair) { add_each(pair.first, pair.second); }

  template <class Value>
  void add(const std::optional<Value>& value) {
    add(value.has_value());
    if (value) add(*value);
  }

  template <class... Alternatives>
  void add(const std::variant<Alternatives...>& value) {
    add(value.index());
    std::visit([this](const auto& alternative) { this->add(alternative); }, value);
  }

  template <class Value>
  void add(const Value& value) {
    if constexpr (std::is_integral_v<Value> || std::is_enum_v<Value>) {
      base::ByteWriter(bytes_).varint(static_cast<std::uint64_t>(value));
    } else if constexpr (base::HasFields<Value>) {
      Value::fields(value, [this](const auto&... fields) { this->add_each(fields...); });
    } else if constexpr (requires { value.begin(); }) {
      add(value.size());
      for (const auto& item : value) add(item);
    } else {
      static_assert(std::is_empty_v<Value>, "list the fields of this type above");
    }
  }

  void add_each(const auto&... values) { (add(values), ...); }

  std::string bytes_;
};

namespace search {

using FingerprintWriter = raft::Inspector::FingerprintWriter;

std::string fingerprint(const Machine& machine) { return FingerprintWriter(machine).take(); }
std::string fingerprint(const raft::Message& message) { return FingerprintWriter(message).take(); }
std::string fingerprint(const raft::Entry& entry) { return FingerprintWriter(entry).take(); }

}  // namespace search
