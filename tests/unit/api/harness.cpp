#include "tests/unit/api/harness.hpp"

#include "ipam/write_warnings.hpp"
#include "tests/unit/api/record.hpp"

namespace api_test {
namespace {

// As many at a time as the question allows, as state.db does.
template <class Object>
ipam::HistoryAnswer piece(const unit::ObjectHistory<Object>& history,
                          ipam::AtQuery<Object> query) {
  const auto wanted = query.to;
  if (query.to.value() - query.from.value() > query.visits_max)
    query.to = query.from + query.visits_max;
  ipam::AtQuery<Object> rest{.at = query.at, .from = query.to, .to = wanted};
  // Like state.db, this skips the ids that a restore has left out.
  auto next = wanted;
  if (query.to < wanted)
    for (const Object& object : history.at(rest)) next = std::min(next, object.id);
  return ipam::PieceAt<Object>{history.at(query), next};
}

}  // namespace

std::string without_stamps(std::string file) {
  for (std::size_t at = 0; (at = file.find('@', at + 1)) != std::string::npos;) {
    const std::size_t begin = file.find_last_of(",\"", at) + 1;
    const std::size_t size = file.find_first_of("\"\n", at) - begin;
    if (!ipam::parse_export_stamp(file.substr(begin, size))) continue;
    file.erase(begin, size);
    at = begin;
  }
  return file;
}

World::World() = default;
World::World(World&&) = default;
World& World::operator=(World&&) = default;
World::~World() = default;

http::Response World::perform(const api::Action& action) {
  api::Body body = action.body;
  api::give_own_revision(action.route, body);
  http::Response response = std::visit([this](const auto& one) { return run(one); }, body);
  if (!is_abandoned) record_response(action.route, response);
  return http::with_rendered_body(std::move(response));
}

void World::store(ipam::Revision revision, const std::vector<ipam::Change>& changes) {
  revision_ = revision;
  for (const ipam::Change& change : changes) {
    if (const auto* put = std::get_if<ipam::AllocationPut>(&change))
      allocations_[put->allocation.id] = put->allocation;
    if (const auto* appended = std::get_if<ipam::AuditAppended>(&change))
      audit_.push_back(appended->entry);
  }
  history_.take(revision_, changes);
  changes_.take(revision_, changes);
  if (std::any_of(changes.begin(), changes.end(), ipam::changes_plan)) plan_changed_ = revision_;
  if (on_stored) on_stored(revision_, changes);
}

http::Response World::run(const api::Answer& answer) { return answer.response; }
http::Response World::run(const api::Write& write) {
  if (!write.is_plain()) return run(api::Run{{}, api::start_of(write)});
  const auto decided = propose(write.command, false);
  if (!decided) return api::problem_too_new();
  http::Response response = api::response_to(*decided, write.render);
  if (!decided->first_revision) return response;
  return run(api::Run{{}, api::start_of_replay(*decided, std::move(response))});
}
// Returns nullopt if the command does not exist in `version`.
std::optional<api::Decided> World::propose(const ipam::Command& command, bool is_dry_run) {
  if (is_dry_run) {
    api::Decided decided;
    decided.outcome = state.preview(revision_ + 1, now, command, rules, &decided.warnings);
    return decided;
  }
  const bool is_empty = command == ipam::Command{.body = ipam::Transaction()};
  if (before_proposal && !is_empty) std::exchange(before_proposal, nullptr)();
  const auto bytes = ipam::encode(command, std::max(version, ipam::command_version_floor));
  if (!bytes) return std::nullopt;
  const auto decoded = ipam::decode_command(*bytes);
  if (!decoded || !(decoded->command == command)) throw std::runtime_error("codec lost a command");
  const auto before = ipam::note_before_write(state, command, decoded->version);
  ipam::Applied applied = apply(decoded->command);
  if (before && !applied.replayed && !std::holds_alternative<ipam::Error>(applied.outcome))
    ipam::add_write_warnings(*before, state, applied.outcome, applied.changes, applied.warnings);
  return api::Decided{std::move(applied.outcome), applied.replayed, revision_,
                      applied.first_revision, ipam::last_audit_action(applied.changes),
                      std::move(applied.warnings)};
}
http::Response World::run(const api::IssueToken& issue) {
  return run(api::with_secret(issue, "secret-" + std::to_string(++secrets_)));
}
http::Response World::run(const api::AskProvider&) { return api::problem_sign_in_off(); }
http::Response World::run(const api::Read& read) { return read.render(state); }
http::Response World::run(const api::Run& action) {
  api::Runner runner(action.start);
  std::optional<http::Response> sent;
  const auto receive = [&](http::Response& piece) {
    largest_piece = std::max(largest_piece, piece.body.size());
    if (sent) sent->body += piece.body;
    else sent = std::move(piece);
  };
  while (true) {
    api::Effect effect = runner.next(view());
    if (auto* const last = std::get_if<http::Response>(&effect)) {
      if (!sent || last->status != 200) return std::move(*last);
      receive(*last);
      return *std::move(sent);
    }
    if (is_abandoned && is_abandoned()) {
      http::Response dropped;
      dropped.status = 499;
      return dropped;
    }
    if (const auto* const proposal = std::get_if<api::effect::Propose>(&effect)) {
      auto decided = propose(*proposal->command, proposal->is_dry_run);
      if (!decided) return runner.end_after_failed_proposal(api::problem_too_new());
      runner.provide(*std::move(decided));
      continue;
    }
    if (std::holds_alternative<api::effect::Pause>(effect))
      throw std::logic_error("a request waits for another one, which cannot run in a World");
    if (auto* const send = std::get_if<api::effect::Send>(&effect)) receive(send->piece);
    bool is_list = action.kind != api::Run::Kind::query;
    if (const auto* const asked = std::get_if<api::effect::Ask>(&effect)) {
      const auto by_model = [this](const auto& query) { return ask(query); };
      auto answer =
          stored_history ? stored_history(asked->query) : std::visit(by_model, asked->query);
      is_list = is_list && !asked->may_fail;
      if (on_answer && is_list) on_answer(answer);
      runner.provide(std::move(answer));
    }
    if (between_steps && is_list) between_steps();
  }
}
http::Response World::run(const api::Watch& watch) {
  const api::Viewer viewer{watch.caller, watch.caller.actor};
  return watch.touched_interval_ms > 0
             ? hub->watch_touched(watch.since, revision_, watch.touched_interval_ms, viewer)
             : hub->watch(watch.since, revision_, viewer);
}
http::Response World::run(const api::ReadStatus& read) { return read.render(status); }
http::Response World::run(const api::ReadMetrics&) {
  http::Response page;
  page.content_type = "text/plain; version=0.0.4; charset=utf-8";
  return page;
}
http::Response World::run(const api::ChangeMembers& change) {
  member_changes.push_back(change);
  return change.render(member_change_result, {});
}

http::Response World::run(const api::MakeBackup& make) {
  backups.push_back(make);
  return make.render(backup);
}
http::Response World::run(const api::UseServices& use) { return use.perform(services, state, now); }
http::Response World::run(const api::CutLog& cut) { return cut.render({revision_.value(), 3}); }

ipam::Applied World::apply(const ipam::Command& command) {
  ++revision_;
  ipam::Applied applied = outcomes_.complete(state.apply(revision_, now, command, rules));
  store(revision_, applied.changes);
  hub->publish(revision_, ipam::share(applied.changes), state);
  hub->deliver();
  return applied;
}

ipam::HistoryAnswer World::ask(const ipam::OutcomeQuery&) {
  throw std::logic_error("only the replica reads stored outcomes");
}
ipam::HistoryAnswer World::ask(const ipam::AuditQuery& query) {
  if (!query.resource && !query.revision && (query.actor || query.action))  // with no index
    if (query.before.value() - query.from > 10000)
      throw std::logic_error("a query without an index reads too much of the audit log");
  std::vector<ipam::AuditEntry> newest(audit_.rbegin(), audit_.rend());
  std::erase_if(newest, [&](const ipam::AuditEntry& entry) {
    return (query.before && entry.id >= *query.before) || entry.id < query.from ||
           (query.resource && entry.resource != *query.resource) ||
           (query.actor && entry.user != *query.actor) ||
           (query.revision && entry.revision != *query.revision) ||
           (query.action && entry.action != *query.action) ||
           (query.since && entry.timestamp < *query.since) ||
           (query.until && entry.timestamp >= *query.until);
  });
  if (query.is_oldest_first) std::reverse(newest.begin(), newest.end());
  newest.resize(std::min<std::size_t>(newest.size(), query.limit));
  // Only state.db knows the VRFs of a write, so this model hides every message from such readers.
  for (ipam::AuditEntry& entry : newest)
    if (!query.readable_vrfs.empty()) entry.message.clear();
  return newest;
}
ipam::HistoryAnswer World::ask(const ipam::SupersededQuery& query) { return changes_.ask(query); }
ipam::HistoryAnswer World::ask(const ipam::ChangesQuery& query) {
  ipam::ObjectChanges answer = changes_.ask(query);
  answer.oldest = oldest_known;
  answer.oldest_of_reservations = oldest_of_reservations;
  return answer;
}
ipam::HistoryAnswer World::ask(const ipam::VerifyQuery&) {
  return ipam::Verification{true, "", audit_.size(), audit_.size(), state.counters().audit_hash};
}
ipam::HistoryAnswer World::ask(const ipam::AllocationQuery& query) {
  std::vector<ipam::Allocation> found;
  const auto at = allocations_.find(query.id);
  if (at != allocations_.end()) found.push_back(at->second);
  return found;
}

ipam::HistoryAnswer World::ask(const ipam::AddressQuery& query) {
  std::vector<ipam::Allocation> found = history_.allocations.at({.at = query.at});
  if (!query.from) std::reverse(found.begin(), found.end());
  std::erase_if(found, [&](const ipam::Allocation& allocation) {
    return allocation.first > query.address || query.address > allocation.last ||
           (query.before && allocation.id >= *query.before) ||
           (query.from && allocation.id < *query.from) ||
           (query.only_ended && allocation.status == ipam::AllocationStatus::allocated) ||
           !query.networks.admits(allocation.network_id);
  });
  found.resize(std::min<std::size_t>(found.size(), query.limit));
  return found;
}

ipam::HistoryAnswer World::ask(const ipam::RevisionQuery& query) {
  ipam::KnownRevision known;
  const auto* const revision = std::get_if<ipam::Revision>(&query.at);
  for (const ipam::AuditEntry& entry : audit_)
    if (revision ? entry.revision <= *revision
                 : entry.timestamp <= std::get<ipam::TimeMs>(query.at))
      known = {entry.revision, entry.timestamp, oldest_known};
  if (revision) known.revision = *revision;
  known.oldest = oldest_known;
  return known;
}
// The model is a plain scan, which ignores the sources.
ipam::HistoryAnswer World::ask(const ipam::HostsQuery& query) {
  ipam::PieceAt<ipam::Allocation> found{
      history_.allocations.at({.at = query.at, .from = query.from, .to = query.to}),
      query.is_descending ? query.from : query.to};
  if (query.is_descending) std::ranges::reverse(found.objects);
  if (found.objects.size() <= query.objects_max) return found;
  found.objects.resize(query.objects_max);
  found.next = found.objects.back().id + (query.is_descending ? 0 : 1);
  return found;
}
ipam::HistoryAnswer World::ask(const ipam::HostCountsQuery&) { return ipam::HostCountsAt(); }
ipam::HistoryAnswer World::ask(const ipam::AtQuery<ipam::Vrf>& query) {
  return piece(history_.vrfs, query);
}
ipam::HistoryAnswer World::ask(const ipam::AtQuery<ipam::Network>& query) {
  return piece(history_.networks, query);
}
ipam::HistoryAnswer World::ask(const ipam::AtQuery<ipam::Allocation>& query) {
  return piece(history_.allocations, query);
}
ipam::HistoryAnswer World::ask(const ipam::AtQuery<ipam::Reservation>& query) {
  ipam::HistoryAnswer answer = piece(history_.reservations, query);
  std::get<ipam::PieceAt<ipam::Reservation>>(answer).oldest = oldest_of_reservations;
  return answer;
}
ipam::HistoryAnswer World::ask(const ipam::AtQuery<ipam::Vlan>& query) {
  return piece(history_.vlans, query);
}
ipam::HistoryAnswer World::ask(const ipam::AtQuery<ipam::Label>& query) {
  return piece(history_.labels, query);
}
ipam::HistoryAnswer World::ask(const ipam::AtQuery<ipam::CustomField>& query) {
  return piece(history_.custom_fields, query);
}

}  // namespace api_test
