// What the API wants done for a request. Routing and rendering are pure: api::route() turns a
// request into one of these, and the shell (server/) performs it: proposes the command, waits for
// the read barrier, asks state.db. So the whole API is tested without a cluster, and the CLI's
// embedded database runs the very same code. Rejected: an interface that the API calls, which its
// tests would have to mock.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "api/core/caller.hpp"
#include "api/core/list_reader.hpp"
#include "api/core/node_status.hpp"
#include "base/large_variant.hpp"
#include "base/result.hpp"
#include "http/message.hpp"
#include "ipam/model/change.hpp"
#include "ipam/model/command.hpp"
#include "ipam/model/history.hpp"
#include "ipam/state_machine.hpp"

namespace api {

enum class Consistency : std::uint8_t { linearizable, stale };

// A copy of state.db.
struct Backup {
  std::uint64_t revision = 0;
  std::uint64_t digest = 0;  // ipam::Counters::digest as of that revision
  std::uint64_t bytes = 0;
  std::shared_ptr<http::BodySource> body;  // of so many bytes
};
struct BackupFailure {
  enum class Reason : std::uint8_t { too_many, no_room, failed };
  Reason reason = Reason::failed;
  std::string detail;
};
struct LogCut {
  std::uint64_t durable_index = 0;   // state.db holds everything up to here
  std::uint64_t snapshot_index = 0;  // the log begins after it
};

// ---- the actions ----
struct Answer {
  http::Response response;
};
// These two are defined in steps/reading.hpp.
template <class Result>
class Reading;
class Steps;
// Runs behind the read barrier, before the command is written in this version. It completes the
// command with what only the address plan or its history can tell, or gives the response to the
// request. It may take several steps, and the plan may change before the command is applied. The
// function and the command outlive the coroutine. steps/prepare.hpp has the simple cases.
// The state machine stays at its address, so `render` of a Write finds it as the command left it.
using Preparation = Reading<std::optional<http::Response>>;
using Prepare = std::function<Preparation(Steps&, ipam::CommandVersion, ipam::Command&)>;
struct Write {
  ipam::Command command;
  std::function<http::Response(const ipam::Outcome&)> render;
  Prepare prepare = {};  // may be empty
  // May be empty. It is called before `render`, with the revision of the command or, for a replay,
  // that of the first request. If it returns a reader, that reader responds instead of `render`.
  std::function<std::shared_ptr<ListReader>(const ipam::Outcome&, ipam::Revision, bool is_replay)>
      on_outcome = {};
  // May be empty. It is for a request that needs several commands and is safe to repeat, so it
  // ignores Idempotency-Key. It gets each outcome, and returns true after storing the next command.
  // `render` gets only the last outcome.
  std::function<bool(const ipam::Outcome&, ipam::Command&)> proceed = {};
};
// A Write of a new token or session, for which the shell makes a secret. The command gets only its
// hash, and no other response than this one ever has the secret.
struct IssueToken {
  ipam::Command command;
  std::function<http::Response(const ipam::Outcome&, const std::string& secret)> render;

  // Returns the command with the hash of the secret in it.
  ipam::Command command_for(std::string_view secret) const;
};
// One step of signing in, for which the shell calls the identity provider. Without a code, it asks
// for the URL at which the person signs in.
struct AskProvider {
  std::string code = {};
  std::string verifier = {};
};
// What the write would give, of a state that is up to date; nothing is changed.
struct DryRun {
  ipam::Command command;
  std::function<http::Response(const ipam::Outcome&)> render;
  Prepare prepare = {};  // may be empty
};
struct Read {
  Consistency consistency = Consistency::linearizable;
  std::function<http::Response(const ipam::StateMachine&)> render;
};
struct ReadHistory {
  Consistency consistency = Consistency::linearizable;
  ipam::HistoryQuery query;
  // Nothing: this does not do, and `look` has another question.
  std::function<std::optional<http::Response>(const ipam::HistoryAnswer&)> render;
  // May be empty. Called before each question is asked, which it may change, with the state as of
  // the very revision that the answer of state.db will be of.
  std::function<void(const ipam::StateMachine&, ipam::HistoryQuery&)> look = {};
};
// Performed step by step (list_reader.hpp).
struct ReadList {
  Consistency consistency = Consistency::linearizable;
  std::shared_ptr<ListReader> reader;
};
// The change stream from behind `since`; from behind what is applied where it is not given, which
// alone waits for the read barrier.
struct Watch {
  Consistency consistency = Consistency::linearizable;
  std::optional<ipam::Revision> since;
  Caller caller = {};  // without whose token the watch ends
  // Only which networks changed, at most once in so many ms; 0: everything, as it happens.
  std::uint32_t touched_interval_ms = 0;
};
// Answered at once from what this node knows, without a leader.
struct ReadStatus {
  std::function<http::Response(const NodeStatus&)> render;
};
// The page of metrics of this node; all of its answer is the shell's.
struct ReadMetrics {};
struct ChangeMembers {
  MemberAction action = MemberAction::add;
  std::uint64_t node_id = 0;
  std::string address;  // add only; host:port
  // `silent`: who does not answer, where the quorum would be lost.
  std::function<http::Response(MemberChangeResult, const std::vector<std::uint64_t>& silent)>
      render;
};
// As of a revision that is not before the request; stale: of what this node has.
struct MakeBackup {
  Consistency consistency = Consistency::linearizable;
  std::function<http::Response(const base::Result<Backup, BackupFailure>&)> render;
};
// Writes out what is applied, and cuts the log up to there.
struct CutLog {
  std::function<http::Response(const LogCut&)> render;
};

// Reads or changes this node's table of services (services/service_table.hpp), without a leader and
// without a log entry. The time is that of the node's own clock.
class ServiceTable;
struct UseServices {
  std::function<http::Response(ServiceTable&, const ipam::StateMachine&, ipam::TimeMs)> perform;
};

// A request that gives networks by CIDR. `resolve` looks them up behind the read barrier, calls the
// handler with their ids and gives its action. That action is never another Resolve.
struct Action;
struct Resolve {
  Consistency consistency = Consistency::linearizable;
  std::function<Reading<Action>(Steps&)> resolve;
};

using Body = base::LargeVariant<std::variant<
    Answer, Write, DryRun, Read, ReadHistory, ReadList, Watch, ReadStatus, ReadMetrics,
    ChangeMembers, MakeBackup, CutLog, IssueToken, Resolve, UseServices, AskProvider>>;

struct Route;
struct Action {
  // X-Ipam-Min-Revision: serve only once this revision is applied. 0: no such wish.
  std::uint64_t min_revision = 0;
  Body body;
  const Route* route = nullptr;  // none where the request found none
  ipam::TokenId token{};  // of the caller; an answer with data is only for who has it still
  // It is set only for a caller with grants, which must still apply when the response is sent.
  std::shared_ptr<const Caller> grantee = {};
};

// The answer to a write: rendered, and marked where it is that of an earlier request.
http::Response rendered(const std::function<http::Response(const ipam::Outcome&)>& render,
                        const ipam::Outcome& outcome, bool replayed);

// Finds the route and checks everything that can be checked without the state. Never throws for
// bad input: that gives an Answer with a problem.
// By default whoever asks may do everything, as where nobody needs a token.
// `now` is the time of the request, which an import needs to recognize leases that have ended.
Action route(const http::Request& request, const Identity& identity = Caller(),
             std::optional<ipam::TimeMs> now = {});

}  // namespace api
