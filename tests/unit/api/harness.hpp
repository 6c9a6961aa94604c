// A whole server without sockets, Raft or disk: performs what api::route() asks for on a real state
// machine. Stands in for server/ in the tests of api.
#pragma once

#include <algorithm>
#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>
#include <boost/json/value.hpp>
#include <functional>
#include <map>
#include <memory>
#include <stdexcept>
#include <string>
#include <utility>
#include <vector>

#include "api/core/action.hpp"
#include "api/core/problems.hpp"
#include "api/query/past_plan.hpp"
#include "api/services/service_table.hpp"
#include "api/steps/reading.hpp"
#include "api/watch/watch_hub.hpp"
#include "base/ascii.hpp"
#include "tests/unit/api/record.hpp"
#include "tests/unit/change_model.hpp"
#include "tests/unit/history_model.hpp"
#include "tests/unit/stored_outcomes.hpp"

namespace api_test {

inline http::Request request(http::Method method, std::string target, std::string body = {},
                             std::string content_type = "application/json") {
  http::Request request;
  request.method = method;
  const std::size_t mark = target.find('?');
  if (mark != std::string::npos) request.query = target.substr(mark + 1);
  request.path = target.substr(0, mark);
  if (request.path.empty() || request.path[0] != '/') request.path = "/api/v1/" + request.path;
  if (!body.empty() && !content_type.empty())
    request.headers.push_back({"Content-Type", content_type});
  request.body = std::move(body);
  return request;
}
inline http::Request get(std::string target) {
  return request(http::Method::get, std::move(target));
}
inline http::Request post(std::string target, std::string body = {}) {
  return request(http::Method::post, std::move(target), std::move(body));
}
inline http::Request del(std::string target) {
  return request(http::Method::delete_, std::move(target));
}

inline http::Request with_header(http::Request request, std::string name, std::string value) {
  request.headers.push_back({std::move(name), std::move(value)});
  return request;
}
inline http::Request with_key(http::Request request, std::string key) {
  return with_header(std::move(request), "Idempotency-Key", std::move(key));
}

inline std::string header_of(const http::Response& response, std::string_view name) {
  for (const http::Header& header : response.headers)
    if (base::equal_ignoring_case(header.name, name)) return header.value;
  return {};
}

// The whole of a body that is made in pieces.
inline std::string streamed(const http::Response& response) {
  std::string text;
  bool is_more = true;
  const auto take = [&](const http::BodySource::Piece& piece) {
    if (piece.after == http::BodySource::After::broken) throw std::runtime_error("broken body");
    text += piece.bytes;
    is_more = piece.after == http::BodySource::After::more;
  };
  while (is_more) response.stream->next(take);
  return text;
}

// Throws where the text is not valid JSON, which fails the test.
inline boost::json::value parsed(const http::Response& response) {
  return boost::json::parse(response.body);
}
inline std::string text_at(const http::Response& response, std::string_view name) {
  const boost::json::value body = parsed(response);
  const boost::json::value& value = body.as_object().at({name.data(), name.size()});
  return value.is_string() ? std::string(value.as_string()) : boost::json::serialize(value);
}

// A body that is given in one piece.
class FixedBody : public http::BodySource {
 public:
  explicit FixedBody(std::string bytes) : bytes_(std::move(bytes)) {}
  void next(std::function<void(Piece)> done) override { done({bytes_, After::end}); }
  void cancel() override {}

 private:
  const std::string bytes_;
};

class World {
 public:
  http::Response perform(const http::Request& request) { return perform(api::route(request)); }

  http::Response perform(const api::Action& action) {
    http::Response response =
        std::visit([this](const auto& body) { return run(body); }, action.body);
    record_response(action.route, response);
    return response;
  }

  // Performs the `prepare` step of a Write or a DryRun, and removes it. Returns the response if
  // there is nothing to propose.
  template <class Change>
  std::optional<http::Response> prepare(Change& change) {
    const api::Prepare step = std::exchange(change.prepare, {});
    if (!step) return std::nullopt;
    std::optional<std::optional<http::Response>> result;
    const auto start = [&](api::Steps& steps) { return step(steps, version, change.command); };
    const http::Response failure = run(api::ReadList{{}, api::make_reader(start, result)});
    return result.value_or(failure);
  }

  // What the node would do when a lease is due.
  void expire_leases() { apply(ipam::Command{.body = ipam::ExpireLeases{}}); }

  ipam::Revision revision() const { return revision_; }

  // Adds an entry to the history without applying it to `state`, as if state.db already held it.
  void store(ipam::Revision revision, const std::vector<ipam::Change>& changes) {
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

  ipam::StateMachine state;
  ipam::CommandVersion version = ipam::command_version_latest;  // in which commands are written
  ipam::CommandVersion rules = ipam::command_version_latest;    // by which they are decided
  std::unique_ptr<api::WatchHub> hub = std::make_unique<api::WatchHub>(ipam::Revision(0));
  ipam::TimeMs now = 1705314600000;  // 2024-01-15T10:30:00Z
  api::NodeStatus status;
  api::ServiceTable services;
  api::MemberChangeResult member_change_result = api::MemberChangeResult::done;
  std::vector<api::ChangeMembers> member_changes;
  // Called after each step of a list: others may write then.
  std::function<void()> between_steps;
  // This is called with each answer that a list gets from the history.
  std::function<void(const ipam::HistoryAnswer&)> on_answer;
  // Called once, after the next write was prepared and before it is applied.
  std::function<void()> before_proposal;
  std::function<void(ipam::Revision, const std::vector<ipam::Change>&)> on_stored;
  std::size_t largest_piece = 0;  // of a list
  ipam::Revision oldest_known;
  ipam::Revision oldest_of_reservations;
  base::Result<api::Backup, api::BackupFailure> backup = api::Backup{
      7, 0xabc, 6, std::make_shared<FixedBody>("SQLite")};
  std::vector<api::MakeBackup> backups;

 private:
  http::Response run(const api::Answer& answer) { return answer.response; }
  http::Response run(const api::Write& asked) {
    api::Write write = asked;
    if (auto refusal = prepare(write)) return *std::move(refusal);
    if (before_proposal) std::exchange(before_proposal, nullptr)();
    return propose(write);
  }
  http::Response propose(api::Write& write) {
    const auto bytes = ipam::encode(write.command, version);
    if (!bytes) return api::problem_too_new();
    const auto decoded = ipam::decode_command(*bytes);
    if (!decoded || !(decoded->command == write.command))
      throw std::runtime_error("codec lost a command");
    const ipam::Applied applied = apply(decoded->command);
    if (write.proceed && write.proceed(applied.outcome, write.command)) return propose(write);
    const ipam::Revision first = applied.replayed ? applied.first_revision : revision_;
    if (write.on_outcome)
      if (auto reader = write.on_outcome(applied.outcome, first, applied.replayed))
        return run(api::ReadList{{}, std::move(reader)});
    return api::rendered(write.render, applied.outcome, applied.replayed);
  }
  http::Response run(const api::IssueToken& issue) {
    const std::string secret = "secret-" + std::to_string(++secrets_);
    const ipam::Command command = issue.command_for(secret);
    if (!ipam::encode(command, version)) return api::problem_too_new();
    return issue.render(apply(command).outcome, secret);
  }
  http::Response run(const api::AskProvider&) { return api::problem_sign_in_off(); }
  http::Response run(const api::DryRun& asked) {
    api::DryRun dry_run = asked;
    if (auto refusal = prepare(dry_run)) return *std::move(refusal);
    return dry_run.render(state.preview(ipam::Revision(revision_.value() + 1), now,
                                        dry_run.command, rules));
  }
  http::Response run(const api::Resolve& resolve) {
    std::optional<api::Action> action;
    const auto reader = api::make_reader(resolve.resolve, action);
    const http::Response failure = run(api::ReadList{{}, reader});
    return action ? perform(*action) : failure;
  }
  http::Response run(const api::Read& read) { return read.render(state); }
  http::Response run(const api::ReadHistory& read) {
    ipam::HistoryQuery query = read.query;
    while (true) {
      if (read.look) read.look(state, query);
      const auto answer = std::visit([this](const auto& asked) { return ask(asked); }, query);
      if (auto response = read.render(answer)) return *std::move(response);
    }
  }
  http::Response run(const api::ReadList& read) {
    std::string body;
    while (true) {
      const api::ListReader::View view{state, revision_, plan_changed_, past_plans_};
      api::ListReader::Step step = read.reader->next(view);
      if (auto* whole = std::get_if<http::Response>(&step)) return *whole;
      if (auto* busy = std::get_if<api::ListReader::Busy>(&step)) return busy->refusal;
      if (auto* piece = std::get_if<api::ListReader::Piece>(&step)) {
        body += piece->bytes;
        largest_piece = std::max(largest_piece, piece->bytes.size());
        if (piece->is_last) break;
      }
      if (auto* question = std::get_if<api::ListReader::Ask>(&step)) {
        const ipam::HistoryAnswer answer =
            std::visit([this](const auto& query) { return ask(query); }, question->query);
        if (on_answer) on_answer(answer);
        read.reader->take(answer);
      }
      if (between_steps) between_steps();
    }
    http::Response response = read.reader->head();
    response.body = std::move(body);
    return response;
  }
  http::Response run(const api::Watch& watch) {
    const api::Viewer viewer{watch.caller, watch.caller.actor};
    return watch.touched_interval_ms > 0
               ? hub->watch_touched(watch.since, revision_, watch.touched_interval_ms, viewer)
               : hub->watch(watch.since, revision_, viewer);
  }
  http::Response run(const api::ReadStatus& read) { return read.render(status); }
  http::Response run(const api::ReadMetrics&) {
    http::Response page;
    page.content_type = "text/plain; version=0.0.4; charset=utf-8";
    return page;
  }
  http::Response run(const api::ChangeMembers& change) {
    member_changes.push_back(change);
    return change.render(member_change_result, {});
  }

  http::Response run(const api::MakeBackup& make) {
    backups.push_back(make);
    return make.render(backup);
  }
  http::Response run(const api::UseServices& use) { return use.perform(services, state, now); }
  http::Response run(const api::CutLog& cut) { return cut.render({revision_.value(), 3}); }

  ipam::Applied apply(const ipam::Command& command) {
    ++revision_;
    ipam::Applied applied = outcomes_.complete(state.apply(revision_, now, command, rules));
    store(revision_, applied.changes);
    hub->publish(revision_, ipam::share(applied.changes), state);
    hub->deliver();
    return applied;
  }

  ipam::HistoryAnswer ask(const ipam::OutcomeQuery&) {
    throw std::logic_error("only the replica reads stored outcomes");
  }
  ipam::HistoryAnswer ask(const ipam::AuditQuery& query) {
    if (!query.resource && !query.revision && (query.actor || query.action))  // with no index
      REQUIRE(query.before.value() - query.from <= 10000);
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
  ipam::HistoryAnswer ask(const ipam::SupersededQuery& query) { return changes_.ask(query); }
  ipam::HistoryAnswer ask(const ipam::ChangesQuery& query) {
    ipam::ObjectChanges answer = changes_.ask(query);
    answer.oldest = oldest_known;
    answer.oldest_of_reservations = oldest_of_reservations;
    return answer;
  }
  ipam::HistoryAnswer ask(const ipam::VerifyQuery&) {
    return ipam::Verification{true, "", audit_.size(), audit_.size(), state.counters().audit_hash};
  }
  ipam::HistoryAnswer ask(const ipam::AllocationQuery& query) {
    std::vector<ipam::Allocation> found;
    const auto at = allocations_.find(query.id);
    if (at != allocations_.end()) found.push_back(at->second);
    return found;
  }

  ipam::HistoryAnswer ask(const ipam::AddressQuery& query) {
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

  // As many at a time as the question allows, as state.db does.
  template <class Object>
  static ipam::HistoryAnswer piece(const unit::ObjectHistory<Object>& history,
                                   ipam::AtQuery<Object> query) {
    const auto wanted = query.to;
    if (query.to.value() - query.from.value() > query.visits_max)
      query.to = query.from + query.visits_max;
    ipam::AtQuery<Object> rest{.at = query.at, .from = query.to, .to = wanted};
    const bool is_last = query.to < wanted && history.at(rest).empty();
    return ipam::PieceAt<Object>{history.at(query), is_last ? wanted : query.to};
  }
  ipam::HistoryAnswer ask(const ipam::RevisionQuery& query) {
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
  ipam::HistoryAnswer ask(const ipam::AtQuery<ipam::Vrf>& query) {
    return piece(history_.vrfs, query);
  }
  ipam::HistoryAnswer ask(const ipam::AtQuery<ipam::Network>& query) {
    return piece(history_.networks, query);
  }
  ipam::HistoryAnswer ask(const ipam::AtQuery<ipam::Allocation>& query) {
    return piece(history_.allocations, query);
  }
  ipam::HistoryAnswer ask(const ipam::AtQuery<ipam::Reservation>& query) {
    ipam::HistoryAnswer answer = piece(history_.reservations, query);
    std::get<ipam::PieceAt<ipam::Reservation>>(answer).oldest = oldest_of_reservations;
    return answer;
  }
  ipam::HistoryAnswer ask(const ipam::AtQuery<ipam::Vlan>& query) {
    return piece(history_.vlans, query);
  }
  ipam::HistoryAnswer ask(const ipam::AtQuery<ipam::Label>& query) {
    return piece(history_.labels, query);
  }

  int secrets_ = 0;
  ipam::Revision revision_;
  ipam::Revision plan_changed_;
  api::PastPlans past_plans_;
  unit::History history_;
  unit::StoredOutcomes outcomes_;
  unit::ChangeModel changes_;
  std::map<ipam::AllocationId, ipam::Allocation> allocations_;  // of every status, like state.db
  std::vector<ipam::AuditEntry> audit_;
};

inline http::Request patch(std::string target, std::string body) {
  return request(http::Method::patch, std::move(target), std::move(body));
}
// As the type of RFC 7396, which is taken beside application/json.
inline http::Response patch(World& world, std::string target, std::string body) {
  return world.perform(request(http::Method::patch, std::move(target), std::move(body),
                               "application/merge-patch+json"));
}
inline http::Response add_network(World& world, const std::string& cidr) {
  return world.perform(post("networks", "{\"cidr\":\"" + cidr + "\"}"));
}
inline std::string reason(World& world, const http::Request& request) {
  return text_at(world.perform(request), "reason");
}

}  // namespace api_test
