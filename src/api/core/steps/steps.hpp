// What the coroutine of a request can do. A step is the work between two suspensions, and it ends
// with an effect that the server performs (runner.hpp). This code does no I/O and runs on the io
// thread.
//
// A coroutine must not keep a pointer, a reference or an iterator into the state across `co_await`,
// because writes are applied while it is suspended. If an effect fails or the client disconnects,
// the coroutine is destroyed without being resumed. The rules in src/README.md apply as well.
#pragma once

#include <coroutine>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>
#include <variant>
#include <vector>

#include "api/core/refusable.hpp"
#include "api/core/steps/task.hpp"
#include "http/message.hpp"
#include "ipam/decided.hpp"
#include "ipam/model/history.hpp"
#include "ipam/pinned_view.hpp"
#include "ipam/state_machine.hpp"

namespace api {

// These limits keep a step below a millisecond, on the io thread and on the thread of state.db.
inline constexpr std::size_t list_visits_max = 1000;
inline constexpr std::size_t list_objects_max = 250;
inline constexpr std::size_t list_step_bytes = 128 << 10;
// A piece of a body is sent at the end of the step in which it reaches this size.
inline constexpr std::size_t list_piece_bytes = 64 << 10;

class MacVendors;
class PastPlans;

// The node's state during one step.
struct View {
  const ipam::StateMachine& state;
  ipam::Revision applied;
  ipam::Revision plan_changed;  // No VRF and no network has changed after this revision.
  PastPlans& past_plans;
  std::string_view client = {};
  ipam::CommandVersion version = {};    // A command proposed now is decided by this version.
  const MacVendors* vendors = nullptr;  // If there are any, they outlive every request.
};

using ipam::Decided;

// The effects that end a step. The functions of Steps describe them.
namespace effect {
struct Yield {};
struct Pause {};
struct Ask {
  ipam::HistoryQuery query;
  bool may_fail = false;  // If the query fails, the coroutine resumes without a result.
};
struct Send {
  http::Response piece;
};
struct Propose {
  ipam::Command* command = nullptr;
  bool is_dry_run = false;
};
}  // namespace effect
// A response ends the request.
using Effect = std::variant<effect::Yield, effect::Pause, effect::Ask, effect::Send,
                            effect::Propose, http::Response>;

class Steps {
 public:
  // Suspends the coroutine, and resumes it with the result of the effect.
  template <class Value>
  class [[nodiscard]] Wait : public std::suspend_always {
   public:
    explicit Wait(Steps& steps) : steps_(steps) {}
    void await_suspend(std::coroutine_handle<> waiting) { steps_.waiting_ = waiting; }
    Value await_resume() {
      if constexpr (std::is_same_v<Value, ipam::HistoryAnswer>)
        return steps_.take_answer();
      else if constexpr (!std::is_void_v<Value>)
        return std::get<Value>(steps_.take_answer());
    }

   private:
    Steps& steps_;
  };

  // Both references are valid only until the next `co_await`.
  const View& view() const;
  const ipam::StateMachine& state() const { return view().state; }

  // Lets other requests run.
  Wait<void> yield();
  // Queries state.db. The result reflects the state as of this step.
  template <class Answer>
  Wait<Answer> ask(const auto& query) {
    start_query(ipam::HistoryQuery(query));
    return Wait<Answer>(*this);
  }
  // Sends the body of `response` as the next piece, and clears it. The first call also sends the
  // status and the headers. The body of the response that the coroutine finally returns is the last
  // piece. If that response is an error, the body is truncated.
  Wait<void> send(http::Response& response);
  bool has_sent() const { return has_sent_; }
  // Pauses because other requests hold a resource. A request that has sent nothing yet is refused.
  Wait<void> wait_while_busy(const http::Response& refusal);
  // Ends the request with this response. No coroutine of the request is resumed.
  Wait<void> refuse(const http::Response& refusal);

  // The result of the request's latest command (write.hpp), or nullptr if there was none.
  const Decided* decided() const { return decided_ ? &*decided_ : nullptr; }

 private:
  friend class PinnedPlan;
  friend class Runner;
  friend class WriteSteps;

  Wait<void> end_step(Effect effect);
  void start_query(ipam::HistoryQuery&& query);
  ipam::HistoryAnswer take_answer();

  const View* view_ = nullptr;       // This is nullptr between steps.
  std::coroutine_handle<> waiting_;  // This is the innermost suspended coroutine.
  std::optional<Effect> effect_;
  std::optional<ipam::HistoryAnswer> answer_;
  std::optional<Decided> decided_;
  std::vector<const ipam::PinnedView*> pinned_;
  bool has_sent_ = false;
  bool is_write_ = false;
};

// A plain function that calls the coroutine of a request. It outlives the coroutine, which may
// therefore refer to its captures.
using Start = std::function<Task<http::Response>(Steps&)>;

// The address plan as it was when this object was created. It is a local variable of a coroutine.
// If too much changes while it exists, the request ends with status 503 before its next step.
class PinnedPlan : public ipam::PinnedView {
 public:
  explicit PinnedPlan(Steps& steps);
  PinnedPlan(const PinnedPlan&) = delete;
  PinnedPlan& operator=(const PinnedPlan&) = delete;
  ~PinnedPlan();

  ipam::Revision revision() const { return revision_; }

 private:
  Steps& steps_;
  ipam::Revision revision_;
};

// Returns a JSON response with status 200, the header X-Ipam-Revision and an empty body.
http::Response list_head(ipam::Revision revision);

// Calls `visit` for each record that existed at a revision, in the order of the ids. Returns false
// if the history no longer reaches that far back. Some records may have been visited by then.
template <class Record, class Visit>
Task<bool> visit_at(Steps& steps, ipam::Revision at, const Visit& visit) {
  ipam::AtQuery<Record> query{.at = at, .visits_max = list_visits_max};
  while (query.from < query.to) {
    const auto piece = co_await steps.ask<ipam::PieceAt<Record>>(query);
    if (piece.oldest > at) co_return false;
    for (const Record& record : piece.objects) visit(record);
    query.from = piece.next;
  }
  co_return true;
}

}  // namespace api
