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
#include "api/core/steps/runner.hpp"
#include "api/core/steps/write.hpp"
#include "api/query/past_plan.hpp"
#include "api/services/service_table.hpp"
#include "api/watch/watch_hub.hpp"
#include "base/ascii.hpp"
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

// Returns a CSV or JSON export without its stamps, which differ between equal address plans.
std::string without_stamps(std::string file);

// Throws where the text is not valid JSON, which fails the test.
inline boost::json::value parsed(const http::Response& response) {
  return boost::json::parse(http::with_rendered_body(response).body);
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
  void next(TakePiece done) override { done({bytes_, After::end}); }
  void cancel() override {}

 private:
  const std::string bytes_;
};

class World {
 public:
  World();
  World(World&&);
  World& operator=(World&&);
  ~World();

  http::Response perform(const http::Request& request) { return perform(api::route(request)); }

  http::Response perform(const api::Action& action);

  api::View view() { return {state, revision_, plan_changed_, past_plans_, {}, version}; }

  // Applies a command without the checks of the API.
  ipam::Applied apply(const ipam::Command& command);

  // What the node would do when a lease is due.
  void expire_leases() { apply(ipam::Command{.body = ipam::ExpireLeases{}}); }

  ipam::Revision revision() const { return revision_; }

  // Adds an entry to the history without applying it to `state`, as if state.db already held it.
  void store(ipam::Revision revision, const std::vector<ipam::Change>& changes);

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
  // If this is set, it answers the queries of the history in place of the model.
  std::function<ipam::HistoryAnswer(const ipam::HistoryQuery&)> stored_history;
  // This is called with each answer that a list gets from the history.
  std::function<void(const ipam::HistoryAnswer&)> on_answer;
  // This is called once, before the next command that can change something is applied.
  std::function<void()> before_proposal;
  std::function<void(ipam::Revision, const std::vector<ipam::Change>&)> on_stored;
  // This is called at each suspension. If it returns true, the request is dropped with status 499.
  std::function<bool()> is_abandoned;
  std::size_t largest_piece = 0;  // of a list
  ipam::Revision oldest_known;
  ipam::Revision oldest_of_reservations;
  std::expected<api::Backup, api::BackupFailure> backup = api::Backup{
      7, 0xabc, 6, std::make_shared<FixedBody>("SQLite")};
  std::vector<api::MakeBackup> backups;

 private:
  http::Response run(const api::Answer& answer);
  http::Response run(const api::Write& write);
  std::optional<api::Decided> propose(const ipam::Command& command, bool is_dry_run);
  http::Response run(const api::IssueToken& issue);
  http::Response run(const api::AskProvider&);
  http::Response run(const api::Read& read);
  http::Response run(const api::Run& action);
  http::Response run(const api::Watch& watch);
  http::Response run(const api::ReadStatus& read);
  http::Response run(const api::ReadMetrics&);
  http::Response run(const api::ChangeMembers& change);
  http::Response run(const api::MakeBackup& make);
  http::Response run(const api::UseServices& use);
  http::Response run(const api::CutLog& cut);
  ipam::HistoryAnswer ask(const ipam::OutcomeQuery&);
  ipam::HistoryAnswer ask(const ipam::AuditQuery& query);
  ipam::HistoryAnswer ask(const ipam::SupersededQuery& query);
  ipam::HistoryAnswer ask(const ipam::ChangesQuery& query);
  ipam::HistoryAnswer ask(const ipam::VerifyQuery&);
  ipam::HistoryAnswer ask(const ipam::AllocationQuery& query);
  ipam::HistoryAnswer ask(const ipam::AddressQuery& query);
  ipam::HistoryAnswer ask(const ipam::HostsQuery& query);
  ipam::HistoryAnswer ask(const ipam::HostCountsQuery&);
  // The model has no former clients. unit/state and the end-to-end tests cover them.
  ipam::HistoryAnswer ask(const ipam::FormerClientsQuery&) { return ipam::FoundClients(); }
  ipam::HistoryAnswer ask(const ipam::ClientSearchQuery&) {
    return ipam::FoundClients{.next = {.is_done = true}};
  }
  ipam::HistoryAnswer ask(const ipam::RevisionQuery& query);
  ipam::HistoryAnswer ask(const ipam::AtQuery<ipam::Vrf>& query);
  ipam::HistoryAnswer ask(const ipam::AtQuery<ipam::Network>& query);
  ipam::HistoryAnswer ask(const ipam::AtQuery<ipam::Allocation>& query);
  ipam::HistoryAnswer ask(const ipam::AtQuery<ipam::Reservation>& query);
  ipam::HistoryAnswer ask(const ipam::AtQuery<ipam::Vlan>& query);
  ipam::HistoryAnswer ask(const ipam::AtQuery<ipam::Label>& query);
  ipam::HistoryAnswer ask(const ipam::AtQuery<ipam::CustomField>& query);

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
