// The part of the executor that runs the coroutine of a request and performs its effects
// (api/core/steps/steps.hpp).
#include <algorithm>
#include <asio/post.hpp>
#include <asio/steady_timer.hpp>
#include <memory>
#include <optional>
#include <utility>

#include "api/core/problems.hpp"
#include "api/core/steps/runner.hpp"
#include "server/requests/costs.hpp"
#include "server/requests/executor.hpp"

namespace server {
namespace {

// A past address plan is kept for the next page of a list. It can be as large as the current one.
constexpr std::chrono::seconds past_plans_kept{60};
constexpr std::chrono::milliseconds busy_retry_delay{100};
constexpr std::chrono::milliseconds verifiers_poll_interval{100};

http::Response problem_of_store(const std::string& error) {
  return error == store_timeout_text ? api::problem_store_timeout()
                                     : api::problem_for_status(500, error);
}

}  // namespace

// A handle to a running request. The pending callback and the body of the response each hold a
// copy, and the coroutine is destroyed with the last one.
class Executor::Effects {
 public:
  Effects(Executor& executor, api::Start start, Reply&& reply, bool is_query)
      : executor_(executor),
        request_(std::make_shared<Request>(std::move(start), std::move(reply), is_query)) {}

  void step_in_turn() const { in_turn(http::Lane::lists, [*this] { step(); }); }

  void step() const {
    if ((executor_.is_stopping_ && !request_->is_query) || request_->is_cancelled)
      return fail(api::problem_shutting_down());
    if (replica().is_replacing_state()) return fail(api::problem_installing_snapshot());
    if (!end_if_abandoned()) resume();
  }

  // Skips the checks of step(), because a command that was applied must be reported.
  void resume() const {
    executor_.node_.send_overdue_heartbeats();
    api::Effect effect = next_effect();
    if (executor_.past_plans_.take_used()) executor_.drop_past_plans_later();
    std::visit([this](auto& one) { this->perform(std::move(one)); }, effect);
  }

 private:
  using After = http::BodySource::After;
  class Stream;
  struct Request {
    Request(api::Start start, Reply&& first_reply, bool query)
        : runner(std::move(start)), reply(std::move(first_reply)), is_query(query) {}

    api::Runner runner;
    Reply reply;
    bool is_query;  // See api::Run::Kind.
    bool is_cancelled = false;
  };

  bool end_if_abandoned() const {
    if (!reply().client().has_abandoned_read() || runner().is_write()) return false;
    // Nobody receives this response, and the metrics must not count it as a failure of the server.
    fail(api::problem_for_status(408, "the client has closed the connection"));
    return true;
  }

  api::Effect next_effect() const {
    try {
      return runner().next({replica().state_machine(), ipam::Revision(replica().applied().value()),
                            ipam::Revision(replica().plan_changed().value()), executor_.past_plans_,
                            reply().client().name(), replica().deciding_version(),
                            executor_.vendors_.get()});
    } catch (const std::exception& error) {  // For example, rows of state.db contradict each other.
      return runner().end(api::problem_for_status(500, error.what()));
    }
  }

  void perform(api::effect::Yield) const {
    if (request_->is_query) return step_in_turn();
    asio::post(executor_.io_, [*this] { step_in_turn(); });
  }

  void perform(api::effect::Pause) const {
    const auto timer = std::make_shared<asio::steady_timer>(executor_.io_, busy_retry_delay);
    timer->async_wait([*this, timer](const std::error_code&) { step_in_turn(); });
  }

  void perform(api::effect::Ask&& ask) const {
    if (ask.may_fail) return ask_for_write(std::move(ask.query));
    const auto charge = std::make_shared<http::Charge>(
        reply().client().charge(http::Lane::lists, cost_of(ask.query)));
    if (std::holds_alternative<ipam::VerifyQuery>(ask.query)) {
      executor_.verifiers_.emplace(&runner(), reply().client());
      executor_.watch_verifiers();
    }
    auto answered = [*this, charge](std::expected<ipam::HistoryAnswer, std::string> answer) {
      const http::Charge ended = std::move(*charge);  // It must end on the io thread.
      executor_.verifiers_.erase(&runner());
      if (end_if_abandoned()) return;
      if (!answer) return fail(problem_of_store(answer.error()));
      runner().provide(*std::move(answer));
      return request_->is_query ? step() : step_in_turn();
    };
    if (request_->is_query)
      replica().ask(std::move(ask.query), std::move(answered));
    else
      replica().ask_store(std::move(ask.query), std::move(answered));
  }

  // The response to a write neither fails with state.db nor waits behind the client's lists.
  void ask_for_write(ipam::HistoryQuery query) const {
    if (executor_.is_over()) return resume();
    replica().ask(std::move(query),
                  [*this](std::expected<ipam::HistoryAnswer, std::string> answer) {
                    if (answer) runner().provide(*std::move(answer));
                    resume();
                  });
  }

  void perform(api::effect::Send send) const;

  void perform(api::effect::Propose proposal) const {
    const std::size_t cost = cost_of(*proposal.command, replica().state_machine());
    // The next command of a series must not be proposed while the previous one is being applied.
    if (runner().has_written())
      return asio::post(executor_.io_, [*this, proposal, cost] { line_up(proposal, cost); });
    // The command waits for another turn if it costs more than its request showed.
    if (cost > std::max(reply().cost(), http::cost_timed_min)) return line_up(proposal, cost);
    propose(proposal);
  }

  void line_up(api::effect::Propose proposal, std::size_t cost) const {
    reply().charge(0);
    in_turn(cost > 0 ? http::Lane::writes : http::Lane::reads, [*this, proposal, cost] {
      reply().charge(cost);
      propose(proposal);
    });
  }

  void propose(api::effect::Propose proposal) const {
    if (proposal.is_dry_run)  // A preview can take as long as a step, so it gets its own turn.
      return asio::post(executor_.io_, [*this, proposal] {
        in_turn(http::Lane::reads, [*this, proposal] { preview(*proposal.command); });
      });
    executor_.propose(*proposal.command, [*this](Proposed result) {
      if (!result) return perform(runner().end_after_failed_proposal(std::move(result.error())));
      runner().provide(std::move(**result));
      resume();
    });
  }

  void preview(const ipam::Command& command) const {
    executor_.node_.send_overdue_heartbeats();
    if (replica().is_replacing_state()) return fail(api::problem_installing_snapshot());
    if (!ipam::encode(command, replica().deciding_version())) return fail(api::problem_too_new());
    Decided decided;
    decided.outcome = replica().preview(command, decided.warnings);
    runner().provide(std::move(decided));
    resume();
  }

  void perform(http::Response&& response) const {
    if (runner().is_write()) reply().skip_access_check();
    if (!on_piece_) return reply()(std::move(response));
    // The status has been sent, so only a truncated body can report an error.
    if (response.status != 200) return (*on_piece_)({{}, After::broken});
    (*on_piece_)({std::move(response.body), After::end});
  }

  void fail(http::Response failure) const { perform(runner().end(std::move(failure))); }

  void in_turn(http::Lane lane, http::Client::Work work) const {
    reply().client().in_turn(lane, std::move(work));
  }
  Replica& replica() const { return executor_.replica_; }
  api::Runner& runner() const { return request_->runner; }
  Reply& reply() const { return request_->reply; }

  Executor& executor_;
  std::shared_ptr<Request> request_;
  // Receives the next piece once the headers have been sent. It can own the connection, which owns
  // the stream, so storing it in the Request would create a cycle.
  std::shared_ptr<http::BodySource::TakePiece> on_piece_;
};

// A body that is sent in pieces. The coroutine runs only while the connection waits for a piece.
class Executor::Effects::Stream final : public http::BodySource {
 public:
  Stream(Effects effects, std::string first)
      : effects_(std::move(effects)), first_(std::move(first)) {}

  void next(TakePiece done) override {
    if (first_) return done({*std::exchange(first_, std::nullopt), After::more});
    if (effects_.request_->is_cancelled) return done({{}, After::broken});
    Effects effects = effects_;
    effects.on_piece_ = std::make_shared<TakePiece>(std::move(done));
    effects.step_in_turn();
  }
  void cancel() override { effects_.request_->is_cancelled = true; }

 private:
  const Effects effects_;
  std::optional<std::string> first_;
};

void Executor::Effects::perform(api::effect::Send send) const {
  if (on_piece_) return (*on_piece_)({std::move(send.piece.body), After::more});
  send.piece.stream = std::make_shared<Stream>(*this, std::exchange(send.piece.body, {}));
  reply()(std::move(send.piece));
}

void Executor::run(api::Run&& action, Reply&& reply) {
  const Effects effects(*this, std::move(action.start), std::move(reply),
                        action.kind == api::Run::Kind::query);
  return action.kind == api::Run::Kind::by_cidr ? effects.step() : effects.step_in_turn();
}

void Executor::run_write(api::Start start, Reply&& reply) {
  Effects(*this, std::move(start), std::move(reply), false).resume();
}

void Executor::drop_past_plans_later() {
  if (is_stopping_) return;
  past_plans_timer_.expires_after(past_plans_kept);
  past_plans_timer_.async_wait([this](const std::error_code& ec) {
    if (!ec) past_plans_.drop();
  });
}

// Requests share a verification, so it is cancelled only when all of their clients have gone.
void Executor::watch_verifiers() {
  if (is_stopping_ || verifiers_.empty()) return;
  verifiers_timer_.expires_after(verifiers_poll_interval);
  verifiers_timer_.async_wait([this](const std::error_code& ec) {
    if (ec || verifiers_.empty()) return;
    const auto has_gone = [](const auto& one) { return one.second.has_abandoned_read(); };
    if (std::ranges::all_of(verifiers_, has_gone)) replica_.store().cancel_verifications();
    else watch_verifiers();
  });
}

}  // namespace server
