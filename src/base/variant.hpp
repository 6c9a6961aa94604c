// One value of several types: std::variant's job, with its words (`as` is std::get, `holds` is
// std::holds_alternative). It always has a value, and no type stands twice in it.
//
// Rejected: std::variant. What it brings was a third of the functions that the compiler made of api
// and server, and a fifth of its time for the engine, which is as fast without. Here the value lies
// in plain bytes, and copying, moving, comparing and destroying are one function each.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <new>
#include <type_traits>
#include <utility>
#include <variant>

namespace base {

namespace variant_detail {

template <class T>
struct Candidate {
  static std::type_identity<T> choose(const T&);
};
template <class... T>
struct Candidates : Candidate<T>... {
  using Candidate<T>::choose...;
};

template <class Result, class Function, class Reference>
Result call(Function& function, void* value) {
  return function(
      static_cast<Reference>(*static_cast<std::remove_reference_t<Reference>*>(value)));
}

}  // namespace variant_detail

template <class... T>
class Variant {
  template <class Head, class...>
  static Head head();
  using First = decltype(head<T...>());
  // As a call of overloaded functions would choose: "text" becomes the std::string.
  template <class Value>
  using Chosen =
      typename decltype(variant_detail::Candidates<T...>::choose(std::declval<Value>()))::type;
  static constexpr bool is_plain = (std::is_trivially_copyable_v<T> && ...);

 public:
  static constexpr std::size_t size = sizeof...(T);
  template <class One>
    requires(std::is_same_v<One, T> || ...)
  static constexpr std::uint8_t index_of = [] {
    std::uint8_t index = 0;
    (void)((std::is_same_v<One, T> || (++index, false)) || ...);
    return index;
  }();

  Variant() { new (bytes_) First(); }
  template <class Value>
    requires(!std::is_same_v<std::remove_cvref_t<Value>, Variant>) &&
            requires { typename Chosen<Value>; }
  Variant(Value&& value)  // NOLINT(bugprone-forwarding-reference-overload): no Variant comes here
      : index_(index_of<Chosen<Value>>) {
    new (bytes_) Chosen<Value>(std::forward<Value>(value));
  }
  template <class One, class... Arguments>
  explicit Variant(std::in_place_type_t<One>, Arguments&&... arguments) : index_(index_of<One>) {
    new (bytes_) One(std::forward<Arguments>(arguments)...);
  }

  Variant(const Variant&) requires is_plain = default;
  Variant(Variant&&) requires is_plain = default;
  Variant& operator=(const Variant&) requires is_plain = default;
  Variant& operator=(Variant&&) requires is_plain = default;
  ~Variant() requires is_plain = default;

  Variant(const Variant& other) : index_(other.index_) {
    const void* from = other.bytes_;
    (void)((index_ == index_of<T> && new (bytes_) T(*static_cast<const T*>(from))) || ...);
  }
  Variant(Variant&& other) noexcept { take(other); }
  Variant& operator=(const Variant& other) {
    if (this != &other) *this = Variant(other);
    return *this;
  }
  // REQUIRES: `other` is no part of this one's value.
  Variant& operator=(Variant&& other) noexcept {
    if (this == &other) return *this;
    destroy();
    take(other);
    return *this;
  }
  ~Variant() { destroy(); }

  std::size_t index() const { return index_; }

  template <class One>
  One& emplace() noexcept {
    destroy();
    index_ = index_of<One>;
    return *new (bytes_) One();
  }

  friend bool operator==(const Variant& a, const Variant& b) {
    const void* one = a.bytes_;
    const void* other = b.bytes_;
    return a.index_ == b.index_ &&
           ((a.index_ == index_of<T> &&
             *static_cast<const T*>(one) == *static_cast<const T*>(other)) || ...);
  }

  // Of the value, for who has looked at index().
  void* address() const { return const_cast<std::byte*>(bytes_); }

 private:
  void take(Variant& other) noexcept {
    index_ = other.index_;
    void* from = other.bytes_;
    (void)((index_ == index_of<T> && new (bytes_) T(std::move(*static_cast<T*>(from)))) || ...);
  }
  void destroy() noexcept {
    void* value = bytes_;
    (void)((index_ == index_of<T> && (static_cast<T*>(value)->~T(), true)) || ...);
  }

  // NOLINTNEXTLINE(bugprone-sizeof-expression): a value may be a pointer
  alignas(T...) std::byte bytes_[std::max({sizeof(T)...})];
  std::uint8_t index_ = 0;
};

template <class One, class... T>
bool holds(const Variant<T...>& variant) {
  return variant.index() == Variant<T...>::template index_of<One>;
}

// Null where the variant is null, or holds another type.
template <class One, class... T>
One* get_if(Variant<T...>* variant) {
  return variant && holds<One>(*variant) ? static_cast<One*>(variant->address()) : nullptr;
}
template <class One, class... T>
const One* get_if(const Variant<T...>* variant) {
  return variant && holds<One>(*variant) ? static_cast<One*>(variant->address()) : nullptr;
}

// Throws where it holds another type.
template <class One, class... T>
One& as(Variant<T...>& variant) {
  if (!holds<One>(variant)) throw std::bad_variant_access();
  return *static_cast<One*>(variant.address());
}
template <class One, class... T>
const One& as(const Variant<T...>& variant) {
  return as<One>(const_cast<Variant<T...>&>(variant));
}
template <class One, class... T>
One&& as(Variant<T...>&& variant) {
  return std::move(as<One>(variant));
}

namespace variant_detail {

template <class First, class... Reference, class Function>
decltype(auto) dispatch(Function& function, std::size_t index, void* value) {
  using Result = decltype(function(std::declval<First>()));
  static_assert((std::is_same_v<Result, decltype(function(std::declval<Reference>()))> && ...));
  static constexpr Result (*calls[])(Function&, void*) = {call<Result, Function, First>,
                                                          call<Result, Function, Reference>...};
  return calls[index](function, value);
}

}  // namespace variant_detail

// `function` takes each of the types, and returns the same type for all.
template <class Function, class... T>
decltype(auto) visit(Function&& function, Variant<T...>& variant) {
  return variant_detail::dispatch<T&...>(function, variant.index(), variant.address());
}
template <class Function, class... T>
decltype(auto) visit(Function&& function, const Variant<T...>& variant) {
  return variant_detail::dispatch<const T&...>(function, variant.index(), variant.address());
}
template <class Function, class... T>
decltype(auto) visit(Function&& function, Variant<T...>&& variant) {
  return variant_detail::dispatch<T&&...>(function, variant.index(), variant.address());
}

}  // namespace base
