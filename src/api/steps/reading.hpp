// Support for writing a multi-step read as a coroutine. make_reader() wraps the coroutine in a
// ListReader, so the server does not need to know about coroutines. This code runs on the io
// thread. It does no I/O, so it does not use Asio's coroutines.
//
// A coroutine must not keep a pointer, a reference or an iterator into the state across `co_await`,
// because writes are applied while it is suspended. The other rules in src/README.md apply as well.
#pragma once

#include <coroutine>
#include <exception>
#include <functional>
#include <memory>
#include <optional>
#include <type_traits>
#include <utility>
#include <variant>

#include "api/core/list_reader.hpp"
#include "base/assert.hpp"

namespace api {

// The return type of a read coroutine. The coroutine starts when it is called, and its caller must
// await it at once. Destroying a Reading destroys its coroutine and any coroutines that it awaits.
// A coroutine may take references to the Steps object and to variables of the awaiting coroutine.
template <class Result = void>
class [[nodiscard]] Reading;

// Connects the coroutines of one read with the server. Each `co_await` on it ends a step.
class Steps {
 public:
  // The node's state during this step. Both references are valid only until the next `co_await`.
  const ListReader::View& view() const;
  const ipam::StateMachine& state() const { return view().state; }

  // Suspends the coroutine, and resumes it with the value that the server has provided.
  template <class Value>
  class [[nodiscard]] Wait {
   public:
    explicit Wait(Steps& steps) : steps_(steps) {}
    bool await_ready() const { return std::is_same_v<Value, http::Response> && steps_.response_; }
    void await_suspend(std::coroutine_handle<> waiting) { steps_.waiting_ = waiting; }
    Value await_resume() {
      if constexpr (std::is_same_v<Value, http::Response>)
        return steps_.take_response();
      else if constexpr (std::is_same_v<Value, ipam::HistoryAnswer>)
        return steps_.take_answer();
      else if constexpr (!std::is_void_v<Value>)
        return std::get<Value>(steps_.take_answer());
    }

   private:
    Steps& steps_;
  };

  // Queries state.db. The result reflects the state as of this step.
  template <class Answer, class Query>
  Wait<Answer> ask(const Query& query) {
    end_step(ListReader::Ask{query});
    return Wait<Answer>(*this);
  }
  // Lets other requests run.
  Wait<void> yield();
  // Runs another reader, beginning in this step, and returns its response.
  // REQUIRES: the reader responds in one piece, and stays alive until it has responded.
  Wait<http::Response> read(ListReader& reader);

 private:
  friend class CoroutineReader;

  void end_step(ListReader::Step step);
  void advance_inner();
  ipam::HistoryAnswer take_answer();
  http::Response take_response();

  const ListReader::View* view_ = nullptr;  // This is nullptr between steps.
  std::coroutine_handle<> waiting_;         // This is the innermost suspended coroutine.
  std::optional<ListReader::Step> step_;    // The server performs this next.
  std::optional<ipam::HistoryAnswer> answer_;
  // The reader that was passed to read(). It is reset when that reader has responded.
  ListReader* inner_ = nullptr;
  std::optional<http::Response> response_;
};

// Wraps a coroutine in a ListReader. The first step calls `start`, which is a plain function that
// calls the coroutine. The coroutine may refer to the captures of `start`, because `start` outlives
// it.
std::shared_ptr<ListReader> make_reader(std::function<Reading<http::Response>(Steps&)> start);

// The overload for a coroutine whose result is not a response. The reader stores the result in
// `result` and responds with 204. If the server ends the read early, `result` stays empty.
// REQUIRES: `result` is alive whenever a step is performed.
template <class Result, class Start>
std::shared_ptr<ListReader> make_reader(Start start, std::optional<Result>& result);

// Calls `visit` for each record that existed at a revision, in the order of the ids. Returns false
// if the history no longer reaches that far back. Some records may have been visited by then.
template <class Record, class Visit>
Reading<bool> visit_at(Steps& steps, ipam::Revision at, const Visit& visit);

// ---- the implementation of the templates ----

template <class Result>
struct ReadingResult {
  void return_value(Result value) { result.emplace(std::move(value)); }
  Result take() { return *std::move(result); }

  std::optional<Result> result;
};
template <>
struct ReadingResult<void> {
  void return_void() {}
  void take() {}
};

template <class Result>
class [[nodiscard]] Reading {
 public:
  struct promise_type : ReadingResult<Result> {
    // Resumes the awaiting coroutine when this one ends. If this one was never suspended, `caller`
    // is a no-op, and control returns as from a normal function.
    struct ResumeCaller : std::suspend_always {
      std::coroutine_handle<> await_suspend(std::coroutine_handle<promise_type> ended) noexcept {
        return ended.promise().caller;
      }
    };

    // Without a constructor, a compiler may initialize the members from the coroutine's arguments.
    promise_type() : caller(std::noop_coroutine()) {}
    Reading get_return_object() { return Reading(Handle::from_promise(*this)); }
    std::suspend_never initial_suspend() noexcept { return {}; }
    ResumeCaller final_suspend() noexcept { return {}; }
    void unhandled_exception() { exception = std::current_exception(); }

    std::coroutine_handle<> caller;
    std::exception_ptr exception;
  };

  Reading(Reading&& other) noexcept : handle_(std::exchange(other.handle_, nullptr)) {}
  ~Reading() {
    if (handle_) handle_.destroy();
  }

  bool await_ready() const { return handle_.done(); }
  void await_suspend(std::coroutine_handle<> caller) { handle_.promise().caller = caller; }
  Result await_resume() {
    ASSERT(handle_.done());
    if (handle_.promise().exception) std::rethrow_exception(handle_.promise().exception);
    return handle_.promise().take();
  }

 private:
  using Handle = std::coroutine_handle<promise_type>;
  explicit Reading(Handle handle) : handle_(handle) {}

  Handle handle_;
};

template <class Result, class Start>
Reading<http::Response> store_result(Steps& steps, const Start& start,
                                     std::optional<Result>& result) {
  Result value = co_await start(steps);
  result.emplace(std::move(value));
  http::Response response;
  response.status = 204;
  co_return response;
}

template <class Result, class Start>
std::shared_ptr<ListReader> make_reader(Start start, std::optional<Result>& result) {
  return make_reader([start = std::move(start), &result](Steps& steps) {
    return store_result(steps, start, result);
  });
}

template <class Record, class Visit>
Reading<bool> visit_at(Steps& steps, ipam::Revision at, const Visit& visit) {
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
