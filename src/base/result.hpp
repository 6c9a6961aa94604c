// Result<T, E> is a value or the reason why there is none: what a caller expects to happen, such as
// bad input. Broken infrastructure is an exception, our own bugs are ASSERTs.
#pragma once

#include <type_traits>
#include <utility>

#include "base/assert.hpp"
#include "base/variant.hpp"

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
  Result(T value) : data_(std::in_place_type<T>, std::move(value)) {}
  template <class F>
  Result(Failure<F> failure) : data_(std::in_place_type<Failure<E>>, std::move(failure.error)) {}

  bool ok() const { return data_.index() == 0; }
  explicit operator bool() const { return ok(); }

  // REQUIRES: ok().
  T& value() & {
    ASSERT(ok());
    return *static_cast<T*>(data_.address());
  }
  const T& value() const& {
    ASSERT(ok());
    return *static_cast<T*>(data_.address());
  }
  T&& value() && {
    ASSERT(ok());
    return std::move(*static_cast<T*>(data_.address()));
  }
  T& operator*() & { return value(); }
  const T& operator*() const& { return value(); }
  T&& operator*() && { return std::move(*this).value(); }
  T* operator->() { return &value(); }
  const T* operator->() const { return &value(); }

  // REQUIRES: !ok().
  E& error() {
    ASSERT(!ok());
    return static_cast<Failure<E>*>(data_.address())->error;
  }
  const E& error() const {
    ASSERT(!ok());
    return static_cast<Failure<E>*>(data_.address())->error;
  }

 private:
  Variant<T, Failure<E>> data_;
};

using Ok = std::monostate;

}  // namespace base
