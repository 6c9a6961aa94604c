// Result<T, E> is a value or the reason why there is none: what a caller expects to happen, such as
// bad input. Broken infrastructure is an exception, our own bugs are ASSERTs.
#pragma once

#include <new>
#include <type_traits>
#include <utility>
#include <variant>

#include "base/assert.hpp"

namespace base {

template <class E>
struct Failure {
  E error;
};
template <class E>
Failure(E) -> Failure<E>;

// `return fail(error);` from a function that returns Result<T, E>.
template <class E>
Failure<std::decay_t<E>> fail(E&& error) {
  return {std::forward<E>(error)};
}

template <class T, class E>
class [[nodiscard]] Result {
 public:
  Result(T value) : value_(std::move(value)), is_ok_(true) {}
  template <class F>
  Result(Failure<F> failure) : error_(std::move(failure.error)), is_ok_(false) {}

  Result(const Result& other)
    requires(std::is_copy_constructible_v<T> && std::is_copy_constructible_v<E>)
      : is_ok_(other.is_ok_) {
    if (is_ok_)
      new (&value_) T(other.value_);
    else
      new (&error_) E(other.error_);
  }
  Result(Result&& other) noexcept { take(other); }
  Result& operator=(Result other) noexcept {
    destroy();
    take(other);
    return *this;
  }
  ~Result() { destroy(); }

  bool ok() const { return is_ok_; }
  explicit operator bool() const { return ok(); }

  // REQUIRES: ok().
  T& value() & {
    ASSERT(ok());
    return value_;
  }
  const T& value() const& {
    ASSERT(ok());
    return value_;
  }
  T&& value() && {
    ASSERT(ok());
    return std::move(value_);
  }
  T& operator*() & { return value(); }
  const T& operator*() const& { return value(); }
  T&& operator*() && { return std::move(*this).value(); }
  T* operator->() { return &value(); }
  const T* operator->() const { return &value(); }

  // REQUIRES: !ok().
  E& error() {
    ASSERT(!ok());
    return error_;
  }
  const E& error() const {
    ASSERT(!ok());
    return error_;
  }

 private:
  // REQUIRES: neither member of the union is alive.
  void take(Result& other) {
    is_ok_ = other.is_ok_;
    if (is_ok_)
      new (&value_) T(std::move(other.value_));
    else
      new (&error_) E(std::move(other.error_));
  }
  void destroy() {
    if (is_ok_)
      value_.~T();
    else
      error_.~E();
  }

  // A std::variant would make the compiler instantiate dozens of functions for each pair of types.
  union {
    T value_;
    E error_;
  };
  bool is_ok_;
};

using Ok = std::monostate;

}  // namespace base
