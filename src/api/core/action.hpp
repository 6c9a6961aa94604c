// What the API wants done for a request. Routing and rendering are pure: api::route() turns a
// request into one of these, and the shell (server/) performs it: proposes the command, waits for
// the read barrier, asks state.db. So the whole API is tested without a cluster, and the CLI's
// embedded database runs the very same code. Rejected: an interface that the API calls, which its
// tests would have to mock.
#pragma once

#include <cstdint>
#include <expected>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "api/core/caller.hpp"
#include "api/core/node_status.hpp"
#include "api/core/steps/steps.hpp"
#include "base/large_variant.hpp"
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
  std::uint32_t checksum = 0;              // The CRC32C of the body.
  std::uint64_t rows = 0;                  // The number of rows that were verified.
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
// Proposes a command. The router adds the caller, the message, the precondition and the idempotency
// key to `command`, and sets `is_dry_run`.
struct Write {
  ipam::Command command;
  std::function<http::Response(const ipam::Outcome&)> render;
  // This is empty in a plain write. Otherwise it starts the coroutine that serves the request
  // behind the read barrier. That coroutine completes `command`, awaits propose() of
  // steps/write.hpp and returns the response. The function and the Write outlive it.
  std::function<Task<http::Response>(Steps&, Write&)> run = {};
  // A response that takes the place of the command, because the request is refused or has nothing
  // to change. If a CIDR was not found, it is already set when `run` starts.
  std::optional<http::Response> early_response = {};
  bool is_dry_run = false;
  // The request is safe to repeat. It has no idempotency key and may propose several commands.
  bool is_repeatable = false;
  bool needs_preview = false;  // See steps/refused_warnings.hpp.

  // A plain write is proposed at once, because nothing about it depends on the state.
  bool is_plain() const;
};
// A Write of a new token or session, for which the shell makes a secret. The command gets only its
// hash, and no other response than this one ever has the secret.
struct IssueToken {
  ipam::Command command;
  std::function<http::Response(const ipam::Outcome&, const std::string& secret)> render;

  // Returns the command with the hash of the secret in it.
  ipam::Command command_for(std::string_view secret) const;
};
// One step of signing in, for which the shell calls the identity provider or the directory.
struct AskProvider {
  // `start` asks for the URL at which the person signs in.
  enum class Step : std::uint8_t { start, code, password };
  Step step = Step::start;
  std::string code = {};
  std::string verifier = {};
  std::string user = {};
  std::string password = {};
};
struct Read {
  Consistency consistency = Consistency::linearizable;
  std::function<http::Response(const ipam::StateMachine&)> render;
};
// Runs a coroutine behind the read barrier (steps/steps.hpp).
struct Run {
  enum class Kind : std::uint8_t {
    list,     // Every step waits for its turn among the lists.
    query,    // Conditional headers apply, and its few queries may be answered from memory.
    by_cidr,  // It looks up networks without waiting for a turn, and then reads or writes.
  };
  Consistency consistency = Consistency::linearizable;
  Start start;
  Kind kind = Kind::list;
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
  std::string actor = {};  // The audit log records the request under this name.
};
// As of a revision that is not before the request; stale: of what this node has.
struct MakeBackup {
  Consistency consistency = Consistency::linearizable;
  std::function<http::Response(const std::expected<Backup, BackupFailure>&)> render;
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

using Body = base::LargeVariant<
    std::variant<Answer, Read, Write, Run, Watch, ReadStatus, ReadMetrics, ChangeMembers,
                 MakeBackup, CutLog, IssueToken, UseServices, AskProvider>>;

// Returns true for a Write that is not a dry run, and for an IssueToken.
bool proposes_command(const Body& body);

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

// Finds the route and checks everything that can be checked without the state. Never throws for
// bad input: that gives an Answer with a problem.
// By default whoever asks may do everything, as where nobody needs a token.
// `now` is the time of the request, which an import needs to recognize leases that have ended.
Action route(const http::Request& request, const Identity& identity = Caller(),
             std::optional<ipam::TimeMs> now = {});

}  // namespace api
