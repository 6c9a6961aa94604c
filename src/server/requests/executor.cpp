#include "server/requests/executor.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <asio/post.hpp>
#include <asio/steady_timer.hpp>
#include <memory>
#include <utility>

#include "api/core/problems.hpp"
#include "api/core/route_table.hpp"
#include "api/core/steps/write.hpp"
#include "base/try.hpp"
#include "ipam/index/usage/usage_index.hpp"
#include "server/config/secret.hpp"
#include "server/requests/audited_change.hpp"
#include "server/requests/costs.hpp"
#include "server/status/service_keeper.hpp"

namespace server {
namespace {

static_assert(raft::members_max == 31, "api::member_change_response names this limit");

constexpr auto min_revision_timeout = std::chrono::seconds(5);

raft::MemberAction action_of(api::MemberAction action) {
  switch (action) {
    case api::MemberAction::add: return raft::MemberAction::add;
    case api::MemberAction::remove: return raft::MemberAction::remove;
    case api::MemberAction::move: return raft::MemberAction::move;
    case api::MemberAction::lead: break;
  }
  return raft::MemberAction::lead;
}

// `named`: the change is of a member that the client named.
api::MemberChangeResult result_of(const raft::MemberChangeReply& reply, bool named) {
  using Result = api::MemberChangeResult;
  switch (reply.outcome) {
    case raft::MemberChangeOutcome::committed: return Result::done;
    case raft::MemberChangeOutcome::no_leader: return Result::no_leader;
    case raft::MemberChangeOutcome::unknown: return Result::outcome_unknown;
    case raft::MemberChangeOutcome::refused: break;
  }
  switch (reply.refusal) {
    case raft::Refusal::already_member: return Result::already_member;
    case raft::Refusal::not_a_member:
      return named ? Result::not_a_member : Result::no_successor;
    case raft::Refusal::would_lose_quorum: return Result::would_lose_quorum;
    case raft::Refusal::change_in_progress: return Result::change_in_progress;
    case raft::Refusal::too_many_members: return Result::too_many_members;
    default: return Result::no_leader;
  }
}

// Changes the cluster rather than the plan.
bool is_of_cluster(const api::Body& body) {
  return std::holds_alternative<api::ChangeMembers>(body) ||
         std::holds_alternative<api::CutLog>(body);
}

double seconds_since(std::chrono::steady_clock::time_point began) {
  return std::chrono::duration<double>(std::chrono::steady_clock::now() - began).count();
}

}  // namespace

// What was read is told to nobody whose token went meanwhile: at the latest by the read barrier
// this node has heard of it. A write was checked where it was applied.
Executor::Reply::Reply(Executor& executor, const api::Action& action, Done&& done,
                       const http::Client& client)
    : state_(new State{executor, action.token, action.grantee, action.route,
                       std::chrono::steady_clock::now(), std::move(done), client, std::nullopt}) {
  if (api::proposes_command(action.body) || is_of_cluster(action.body)) skip_access_check();
}

void Executor::Reply::skip_access_check() {
  state_->token = {};
  state_->grantee.reset();
}

void Executor::Reply::operator()(http::Response&& response) {
  State& state = *state_;
  Executor& executor = state.executor;
  if (auto checked = executor.check_caller(state.token, state.grantee.get(), state.route); !checked)
    response = api::denied(checked.error());
  executor.metrics_.on_answered(state.route, response.status, seconds_since(state.began));
  if (!response.header("X-Ipam-Revision"))  // a list is of its own
    response.headers.push_back(executor.revision_header());
  if (state.cost) executor.keep_until_stored(*std::move(state.cost));
  executor.deliver(std::move(state.done), std::move(response));
}

// Or one client could fill the queue of state.db for all. Any question stands behind the changes.
void Executor::keep_until_stored(http::Charge cost) {
  if (!cost.is_timed() || is_over()) return;
  replica_.ask(ipam::AuditQuery{.limit = 1}, [kept = std::move(cost)](const auto&) mutable {
    const http::Charge ended = std::move(kept);  // here, on the io thread
  });
}

http::Header Executor::revision_header() const {
  return {"X-Ipam-Revision", fmt::format_int(replica_.applied().value()).str()};
}

// Answers leave by way of the queue of the io thread: a session that goes on with its next request
// does not run inside the loop that applies entries. Those of one turn go through it together.
void Executor::deliver(Done&& done, http::Response&& response) {
  deliveries_.emplace_back(std::move(done), std::move(response));
  if (deliveries_.size() > 1) return;
  asio::post(io_, [this] {
    delivering_.swap(deliveries_);
    for (Delivery& delivery : delivering_) delivery.done(std::move(delivery.response));
    delivering_.clear();
  });
}

void Executor::perform(api::Action&& action, Done&& done, const http::Client& client,
                       std::size_t body_bytes) {
  node_.send_overdue_heartbeats();  // Parsing a large body was a long step.
  Reply reply(*this, action, std::move(done), client);
  reply.charge(cost_of(action.body, body_bytes, replica_.state_machine()));
  if (raft::Index(action.min_revision) > replica_.applied())
    return perform_when_applied(std::move(action), std::move(reply));
  perform_for(std::move(action), std::move(reply));
}

void Executor::perform_when_applied(api::Action&& action, Reply&& reply) {
  struct Wait {
    asio::steady_timer timer;
    Reply reply;
    api::Action action;
    bool over = false;
  };
  const raft::Index revision(action.min_revision);
  const std::size_t records = reply.cost();
  reply.charge(0);  // to wait is no work
  auto wait = std::make_shared<Wait>(Wait{asio::steady_timer(io_, min_revision_timeout),
                                          std::move(reply), std::move(action)});
  auto proceed = [this, wait, records](bool ok) {
    if (std::exchange(wait->over, true)) return;
    wait->timer.cancel();
    if (!ok) return wait->reply(api::problem_shutting_down());
    const http::Lane lane = records > 0 ? http::Lane::writes : http::Lane::reads;
    in_turn(lane, std::move(wait->reply), [this, wait, records](Reply now) {
      now.charge(records);
      perform_for(std::move(wait->action), std::move(now));
    });
  };
  const IndexWaiters::Ticket ticket = replica_.when_applied(revision, std::move(proceed));
  wait->timer.async_wait([this, wait, ticket](const std::error_code& ec) {
    if (ec || std::exchange(wait->over, true)) return;
    replica_.stop_waiting(ticket);
    wait->reply(api::problem_revision_not_reached(wait->action.min_revision,
                                                  replica_.applied().value()));
  });
}

// What is no command is not checked where it is applied: then whether the token is good is asked
// behind a barrier, before anything is done.
void Executor::perform_for(api::Action&& action, Reply&& reply) {
  api::Body& body = action.body;
  // This node could not report the outcome before the installation has ended.
  const auto* const write = std::get_if<api::Write>(&body);
  if (replica_.is_replacing_state() && write != nullptr && !write->is_dry_run)
    return reply(api::problem_installing_snapshot());
  if ((!action.token && !action.grantee) || !is_of_cluster(body))
    return perform_now(std::move(body), std::move(reply));
  auto act = [this, held = std::move(action)](Reply answered) mutable {
    if (auto checked = check_caller(held.token, held.grantee.get(), held.route); !checked)
      return answered(api::denied(checked.error()));
    perform_now(std::move(held.body), std::move(answered));
  };
  after_barrier(api::Consistency::linearizable, std::move(reply), std::move(act));
}

void Executor::perform_now(api::Body&& body, Reply&& reply) {
  api::give_own_revision(reply.route(), body);
  if (const auto* const write = std::get_if<api::Write>(&body); !write || !write->is_plain())
    replica_.state_machine().usage().set_clock(ServiceKeeper::now());
  const auto act = [&](auto& action) {
    using Kind = std::remove_cvref_t<decltype(action)>;
    if constexpr (std::is_same_v<Kind, api::Answer>) reply(std::move(action.response));
    else if constexpr (std::is_same_v<Kind, api::ReadStatus>) reply(action.render(status_.read()));
    else if constexpr (std::is_same_v<Kind, api::ReadMetrics>) reply(status_.metrics_response());
    // The gate performs this action itself if the server has a provider.
    else if constexpr (std::is_same_v<Kind, api::AskProvider>) reply(api::problem_sign_in_off());
    else perform(std::move(action), std::move(reply));
  };
  std::visit(act, body);
}

void Executor::stop() {
  is_stopping_ = true;
  verifiers_timer_.cancel();
  verifiers_.clear();
  past_plans_timer_.cancel();
  past_plans_.drop();
  backups_.stop();
}

std::expected<void, api::Denial> Executor::check_caller(ipam::TokenId id) const {
  if (!id) return {};
  const ipam::Token* const token = replica_.state_machine().token(id);
  if (token == nullptr) return std::unexpected(api::Denial::revoked_token);
  if (replica_.expiry_clock().has_expired(*token))
    return std::unexpected(api::Denial::expired_token);
  if (token->is_suspended()) return std::unexpected(api::Denial::suspended);
  return {};
}

std::expected<void, api::Denial> Executor::check_caller(ipam::TokenId token,
                                                        const api::Caller* grantee,
                                                        const api::Route* route) const {
  TRY_VOID(check_caller(token));
  if (grantee == nullptr) return {};
  // The state machine decides about the roles of those who write to the address plan.
  ipam::Role needed = route->access.role.value_or(ipam::Role::viewer);
  if (ipam::includes(ipam::Role::editor, needed)) needed = ipam::Role::viewer;
  if (!api::has_changed_grants(*grantee, needed, replica_.state_machine(), false)) return {};
  return std::unexpected(api::Denial::changed_grants);
}

std::expected<void, api::Denial> Executor::check_watcher(const api::Caller& caller) const {
  TRY_VOID(check_caller(caller.token));
  if (!api::has_changed_grants(caller, ipam::Role::viewer, replica_.state_machine(), true))
    return {};
  return std::unexpected(api::Denial::changed_grants);
}

bool Executor::is_over() const { return node_.stopping() || !replica_.failure().empty(); }

http::Response Executor::problem_without_leader() const {
  if (const std::string why = status_.two_histories(); !why.empty())
    return api::problem(api::Problem::not_ready, why);
  return problem_of(is_over() ? WriteFailure::stopping : WriteFailure::refused);
}

http::Response Executor::problem_of(WriteFailure failure) const {
  switch (failure) {
    case WriteFailure::refused:
      if (node_.is_commit_stalled())
        return api::problem(api::Problem::no_leader,
                            "the leader is still waiting for a majority of the nodes to store an "
                            "earlier write: nothing was changed; try again in a moment");
      return api::problem_no_leader(missing_voters(status_.surroundings()));
    case WriteFailure::overloaded: return api::problem_overloaded();
    case WriteFailure::stopping: return api::problem_shutting_down();
    case WriteFailure::too_new: return api::problem_too_new();
    case WriteFailure::too_large: return api::problem_write_too_large(raft::command_bytes_max);
    case WriteFailure::unreadable: return api::problem_outcome_unreadable();
    case WriteFailure::unknown: break;
  }
  return api::problem_outcome_unknown();
}

template <class Then>
void Executor::in_turn(http::Lane lane, Reply&& reply, Then then) {
  const http::Client client = reply.client();
  client.in_turn(lane, [reply = std::move(reply), then = std::move(then)]() mutable {
    then(std::move(reply));
  });
}

template <class Then>
void Executor::after_barrier(api::Consistency consistency, Reply&& reply, Then then) {
  auto with_state = [this, then = std::move(then)](Reply now) mutable {
    if (replica_.is_replacing_state()) return now(api::problem_installing_snapshot());
    then(std::move(now));
  };
  if (consistency == api::Consistency::stale || skips_barriers_)
    return with_state(std::move(reply));
  if (is_over()) return reply(api::problem_shutting_down());
  if (status_.is_second_cluster())
    return reply(api::problem(api::Problem::not_ready, status_.two_histories()));
  auto read = [this, reply = std::move(reply), then = std::move(with_state)](bool ok) mutable {
    if (is_over()) return reply(api::problem_shutting_down());
    if (ok) return in_turn(http::Lane::reads, std::move(reply), std::move(then));
    reply(api::problem_read_timeout());
  };
  node_.read(std::move(read));
}

api::Refusable<> Executor::admit(ipam::Command& command) const {
  if (const std::string why = status_.two_histories(); !why.empty())
    return std::unexpected(api::problem(api::Problem::not_ready, why));
  if (node_.is_left_behind())
    return std::unexpected(
        api::problem(api::Problem::no_leader, why_no_leader(status_.surroundings())));
  if (ipam::IdempotencyKey& key = command.idempotency; !key.key.empty()) {
    key.retention_seconds = spec_.idempotency_seconds;
    key.keys_max = spec_.idempotency_keys;
  }
  return {};
}

// A plain write needs neither a read barrier nor a coroutine.
void Executor::perform(api::Write&& write, Reply&& reply) {
  if (!write.is_plain()) {
    auto begin = [this, start = api::start_of(std::move(write))](Reply now) mutable {
      run_write(std::move(start), std::move(now));
    };
    return after_barrier(api::Consistency::linearizable, std::move(reply), std::move(begin));
  }
  auto respond = [this, render = std::move(write.render),
                  reply = std::move(reply)](Proposed result) mutable {
    if (!result) return reply(std::move(result.error()));
    const Decided& decided = **result;
    http::Response response = api::response_to(decided, render);
    if (!decided.first_revision) return reply(std::move(response));
    run_write(api::start_of_replay(decided, std::move(response)), std::move(reply));
  };
  propose(write.command, std::move(respond));
}

// The secret is in this process until the answer is sent, and nowhere else.
void Executor::perform(api::IssueToken&& issue, Reply&& reply) {
  perform(api::with_secret(std::move(issue), new_secret()), std::move(reply));
}

void Executor::perform(api::Read&& read, Reply&& reply) {
  auto answer = [this, render = std::move(read.render)](Reply answered) {
    answered(render(replica_.state_machine()));
  };
  after_barrier(read.consistency, std::move(reply), std::move(answer));
}

void Executor::perform(api::Run&& action, Reply&& reply) {
  const api::Consistency consistency = action.consistency;
  auto begin = [this, action = std::move(action)](Reply now) mutable {
    run(std::move(action), std::move(now));
  };
  after_barrier(consistency, std::move(reply), std::move(begin));
}

// A watch from a revision that this node has applied needs no barrier. A later revision either
// arrives by the barrier or never existed in this history.
void Executor::perform(api::Watch&& watch, Reply&& reply) {
  const bool is_known = watch.since && watch.since->value() <= replica_.applied().value();
  const bool can_resume = is_known || (watch.since && watch.touched_interval_ms > 0);
  const auto consistency = can_resume ? api::Consistency::stale : watch.consistency;
  auto start = [this, watch, consistency](Reply answered) {
    const ipam::Revision applied(replica_.applied().value());
    if (consistency != api::Consistency::stale && watch.since > applied)
      return answered(api::problem_revision_lost(*watch.since, applied));
    const api::Viewer viewer{watch.caller, std::string(answered.client().name()),
                             watch.consistency == api::Consistency::stale};
    if (const std::string why = status_.lasting_outage(); !why.empty() && !viewer.accepts_stale)
      return answered(api::problem(api::Problem::not_ready, why));
    answered(watch.touched_interval_ms > 0
                 ? hub_.watch_touched(watch.since, applied, watch.touched_interval_ms, viewer)
                 : hub_.watch(watch.since, applied, viewer));
  };
  after_barrier(consistency, std::move(reply), std::move(start));
}

void Executor::perform(api::ChangeMembers&& change, Reply&& reply) {
  if (!spec_.cluster_mode) return reply(change.render(api::MemberChangeResult::not_a_cluster, {}));
  if (is_over()) return reply(api::problem_shutting_down());
  auto finished = [render = std::move(change.render), done = std::move(reply),
                   named = change.node_id != 0](const raft::MemberChangeReply& result) mutable {
    std::vector<std::uint64_t> silent;
    for (const raft::NodeId id : result.silent) silent.push_back(id.value());
    done(render(result_of(result, named), silent));
  };
  raft::MemberChange wanted{action_of(change.action), raft::NodeId(change.node_id),
                            std::move(change.address)};
  change_members_as(std::move(change.actor), std::move(wanted), io_, replica_, node_,
                    std::move(finished));
}

std::function<void(http::Response)> Executor::limited(Reply&& reply) {
  return replica_.store_waits().limit<http::Response>(StoreWaits::Job::lengthy, std::move(reply),
                                                      api::problem_store_timeout);
}

void Executor::perform(api::MakeBackup&& backup, Reply&& reply) {
  const api::Consistency consistency = backup.consistency;
  auto make = [this, backup = std::move(backup)](Reply answered) {
    std::string client(answered.client().name());
    backups_.perform(backup, std::move(client), limited(std::move(answered)));
  };
  after_barrier(consistency, std::move(reply), std::move(make));
}

void Executor::perform(api::UseServices&& use, Reply&& reply) {
  auto answer = [this, use = std::move(use)](Reply answered) { answered(status_.perform(use)); };
  after_barrier(api::Consistency::stale, std::move(reply), std::move(answer));
}

void Executor::perform(api::CutLog&& cut, Reply&& reply) {
  if (is_over()) return reply(api::problem_shutting_down());
  // The node was told how far state.db is durable before this is called.
  auto flushed = [this, render = std::move(cut.render),
                  done = limited(std::move(reply))](const state::StateStore::Flushed& durable) {
    if (node_.stopping() || !durable) return done(api::problem_shutting_down());
    node_.cut_log();
    done(render({*durable, node_.core().log().compacted().index.value()}));
  };
  replica_.store().flush(std::move(flushed));
}

}  // namespace server
