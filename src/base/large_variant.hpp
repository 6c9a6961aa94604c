// A std::variant whose constructors, assignments, destructor and comparison are compiled only once.
// Each of them takes hundreds of template functions for a variant with many alternatives, and every
// source that uses a plain std::variant compiles them again. std::visit and std::get work as usual.
//
// For `using Shape = LargeVariant<std::variant<Circle, Square>>`, one source includes
// large_variant_members.hpp and says `template class base::LargeVariant<Shape::Plain>;`.
#pragma once

#include <cstddef>
#include <type_traits>
#include <utility>
#include <variant>

namespace base {

template <class Type, class... Types>
concept OneOf = (std::is_same_v<Type, Types> || ...);

template <class Variant>
class LargeVariant;

template <class... Types>
class LargeVariant<std::variant<Types...>> : public std::variant<Types...> {
 public:
  using Plain = std::variant<Types...>;

  LargeVariant();
  // Unlike std::variant, these two take only the alternatives themselves, without conversions.
  template <OneOf<Types...> Type>
  LargeVariant(const Type& value) : LargeVariant(Type(value)) {}
  template <OneOf<Types...> Type>
  LargeVariant(Type&& value) : LargeVariant(&value, index_of<Type>()) {}
  // Constructs the alternative without a move. The calling source compiles this, so use it only
  // where speed matters.
  template <OneOf<Types...> Type, class... Arguments>
  explicit LargeVariant(std::in_place_type_t<Type> type, Arguments&&... arguments)
      : Plain(type, std::forward<Arguments>(arguments)...) {}

  LargeVariant(const LargeVariant& other);
  LargeVariant(LargeVariant&& other) noexcept;
  LargeVariant& operator=(const LargeVariant& other);
  LargeVariant& operator=(LargeVariant&& other) noexcept;
  ~LargeVariant();

  template <class Type>
  static consteval std::size_t index_of() {
    constexpr bool matches[] = {std::is_same_v<Type, Types>...};
    std::size_t index = 0;
    while (!matches[index]) ++index;
    return index;
  }

 private:
  // Moves from `value`, which points to the alternative with this index.
  explicit LargeVariant(void* value, std::size_t index);
};

// Not all alternatives can be compared, so this needs an explicit instantiation of its own.
template <class Variant>
bool operator==(const LargeVariant<Variant>& a, const LargeVariant<Variant>& b);

}  // namespace base
