// The definitions for large_variant.hpp. Only a source that instantiates them includes this file.
#pragma once

#include <utility>
#include <variant>

#include "base/large_variant.hpp"

namespace base {

template <class... Types>
LargeVariant<std::variant<Types...>>::LargeVariant() = default;
template <class... Types>
LargeVariant<std::variant<Types...>>::LargeVariant(const LargeVariant&) = default;
template <class... Types>
LargeVariant<std::variant<Types...>>::LargeVariant(LargeVariant&&) noexcept = default;
template <class... Types>
LargeVariant<std::variant<Types...>>& LargeVariant<std::variant<Types...>>::operator=(
    const LargeVariant&) = default;
template <class... Types>
LargeVariant<std::variant<Types...>>& LargeVariant<std::variant<Types...>>::operator=(
    LargeVariant&&) noexcept = default;
template <class... Types>
LargeVariant<std::variant<Types...>>::~LargeVariant() = default;

template <class Plain, class Type>
void move_into(Plain& variant, void* value) {
  variant.template emplace<Type>(std::move(*static_cast<Type*>(value)));
}

template <class... Types>
LargeVariant<std::variant<Types...>>::LargeVariant(void* value, std::size_t index) {
  static constexpr void (*moves[])(Plain&, void*) = {&move_into<Plain, Types>...};
  moves[index](*this, value);
}

template <class Variant>
bool operator==(const LargeVariant<Variant>& a, const LargeVariant<Variant>& b) {
  return static_cast<const Variant&>(a) == static_cast<const Variant&>(b);
}

}  // namespace base
