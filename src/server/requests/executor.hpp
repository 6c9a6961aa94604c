// Performs what the API wants done (api::Action) on this node: proposes commands, waits for read
// barriers, asks state.db, and lets the action render the answer. Serves HTTP requests and the
// CLI's embedded database alike. Runs on the io thread.
#pragma once

#include <asio/io_context.hpp>
#include <asio/steady_timer.hpp>
#include <chrono>
#include <expected>
#include <functional>
#include <map>
#include <memory>
#include <vector>

#include "api/core/action.hpp"
#include "api/core/refusable.hpp"
#include "api/core/steps/runner.hpp"
#include "api/query/past_plan.hpp"
#include "api/watch/watch_hub.hpp"
#include "raft/node/node.hpp"
#include "server/replica/node_files.hpp"
#include "server/replica/replica.hpp"
#include "server/requests/backup_performer.hpp"
#include "server/status/node_metrics.hpp"
#include "server/status/status_reporter.hpp"

namespace server {

class Executor {
 public:
  Executor(asio::io_context& io, const NodeSpec& spec, Replica& replica, raft::Node& node,
           api::WatchHub& hub, NodeMetrics& metrics, StatusReporter& status,
           BackupPerformer::OnEnded on_backup_ended)
      : io_(io),
        spec_(spec),
        replica_(replica),
        node_(node),
        hub_(hub),
        metrics_(metrics),
        status_(status),
        past_plans_timer_(io),
        verifiers_timer_(io),
        backups_(replica.store(), replica.store_waits(), std::move(on_backup_ended)) {}

  void use_vendors(std::shared_ptr<const api::MacVendors> vendors) {
    vendors_ = std::move(vendors);
  }

  using Done = std::move_only_function<void(http::Response&&)>;
  // `done` is called once, on the io thread, never from within this call.
  // All steps but the first wait for a turn of `client`; `body_bytes` are those of its request.
  void perform(api::Action&& action, Done&& done, const http::Client& client = {},
               std::size_t body_bytes = 0);
  http::Header revision_header() const;  // X-Ipam-Revision: what is applied
  // Succeeds if there is no token, or if it is there still and has not expired.
  std::expected<void, api::Denial> check_caller(ipam::TokenId token) const;
  // The same for a watch, which also ends if the VRFs that its caller can read have changed.
  std::expected<void, api::Denial> check_watcher(const api::Caller& caller) const;
  // The response to a change that was not proposed, because a read barrier failed before it.
  http::Response problem_without_leader() const;
  // Lets reads proceed without Raft. REQUIRES: the whole log is applied, and nobody can write.
  void skip_barriers() { skips_barriers_ = true; }
  // Long answers under way are cut.
  void stop();

 private:
  // What is to be done with an answer before its client gets it. Called once.
  class Reply {
   public:
    Reply(Executor& executor, const api::Action& action, Done&& done, const http::Client& client);
    void operator()(http::Response&& response);
    // A write needs no check of its response, because the state machine has checked its command.
    void skip_access_check();
    const http::Client& client() const { return state_->client; }
    const api::Route* route() const { return state_->route; }
    std::size_t cost() const { return state_->cost ? state_->cost->records() : 0; }
    void charge(std::size_t records) {
      state_->cost.emplace(client().charge(http::Lane::writes, records));
    }

   private:
    struct State {
      Executor& executor;
      ipam::TokenId token;  // without which the answer is not for the client any more
      std::shared_ptr<const api::Caller> grantee;  // The same holds for its grants.
      const api::Route* route;
      std::chrono::steady_clock::time_point began;
      Done done;
      http::Client client;
      std::optional<http::Charge> cost;
    };
    // A reply moves from callback to callback, so it is only a pointer.
    std::unique_ptr<State> state_;
  };
  class Effects;
  // The pointer is valid only during the call that receives it.
  using Proposed = api::Refusable<Decided*>;
  struct Delivery {
    Delivery(Done&& receiver, http::Response&& result)
        : done(std::move(receiver)), response(std::move(result)) {}

    Done done;
    http::Response response;
  };

  // A node that has failed applies nothing any more, whatever is committed; one that has stopped
  // hears of nothing.
  bool is_over() const;
  // `grantee` may be nullptr. Otherwise its grants must still allow the route.
  std::expected<void, api::Denial> check_caller(ipam::TokenId token, const api::Caller* grantee,
                                                const api::Route* route) const;
  // Each of these takes what it is given: it is large, and handed on several times.
  void perform_when_applied(api::Action&& action, Reply&& reply);
  void perform_for(api::Action&& action, Reply&& reply);
  void perform_now(api::Body&& body, Reply&& reply);
  void perform(api::Write&& write, Reply&& reply);
  void perform(api::IssueToken&& issue, Reply&& reply);
  void perform(api::Read&& read, Reply&& reply);
  void perform(api::Run&& action, Reply&& reply);
  void perform(api::Watch&& watch, Reply&& reply);
  void perform(api::ChangeMembers&& change, Reply&& reply);
  void perform(api::MakeBackup&& backup, Reply&& reply);
  void perform(api::CutLog&& cut, Reply&& reply);
  void perform(api::UseServices&& use, Reply&& reply);
  // Calls `then` with the reply once it may read; otherwise answers by itself.
  template <class Then>
  void after_barrier(api::Consistency consistency, Reply&& reply, Then then);
  template <class Then>
  static void in_turn(http::Lane lane, Reply&& reply, Then then);
  // Appends the command to the log, and calls `then` with a Proposed.
  template <class Then>
  void propose(ipam::Command& command, Then then);
  // Adds this node's settings to the command. Fails if the node must not write.
  api::Refusable<> admit(ipam::Command& command) const;
  // These four are defined in effects.cpp. The first step of a write runs within the call.
  void run(api::Run&& action, Reply&& reply);
  void run_write(api::Start start, Reply&& reply);
  void drop_past_plans_later();
  void watch_verifiers();
  // For a reply that waits for a lengthy job of state.db.
  std::function<void(http::Response)> limited(Reply&& reply);
  void keep_until_stored(http::Charge cost);
  void deliver(Done&& done, http::Response&& response);
  http::Response problem_of(WriteFailure failure) const;

  asio::io_context& io_;
  const NodeSpec spec_;
  Replica& replica_;
  raft::Node& node_;
  api::WatchHub& hub_;
  NodeMetrics& metrics_;
  StatusReporter& status_;
  api::PastPlans past_plans_;
  std::shared_ptr<const api::MacVendors> vendors_;
  asio::steady_timer past_plans_timer_;
  std::map<const api::Runner*, http::Client> verifiers_;  // These clients wait for a VerifyQuery.
  asio::steady_timer verifiers_timer_;
  bool is_stopping_ = false;
  bool skips_barriers_ = false;
  BackupPerformer backups_;
  std::vector<Delivery> deliveries_;  // leave together, in their order
  std::vector<Delivery> delivering_;  // empty; keeps its memory
};

template <class Then>
void Executor::propose(ipam::Command& command, Then then) {
  if (auto checked = admit(command); !checked) return then(std::unexpected(checked.error()));
  auto finished = [this, is_allocate = std::holds_alternative<ipam::Allocate>(command.body),
                   began = std::chrono::steady_clock::now(),
                   then = std::move(then)](WriteResult&& result) mutable {
    const std::chrono::duration<double> elapsed = std::chrono::steady_clock::now() - began;
    metrics_.on_write(is_allocate, result, elapsed.count());
    if (auto* const decided = std::get_if<Decided>(&result)) return then(decided);
    then(std::unexpected(problem_of(std::get<WriteFailure>(result))));
  };
  replica_.write(command, std::move(finished));
}

}  // namespace server
