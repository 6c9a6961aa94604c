// A compile-time list of record types. Other code builds variants, tuples and loops from such a
// list. plan_object.hpp defines the actual lists. This code does no I/O.
#pragma once

#include <tuple>
#include <type_traits>
#include <variant>

namespace ipam {

// Maps an id type to its record type through the signature of record_of(). That function is used
// only in decltype and is never called.
template <class Record>
struct RecordById {
  static Record record_of(decltype(Record::id));
};

template <class... Records>
struct KindList : RecordById<Records>... {
  using RecordById<Records>::record_of...;

  template <class Type>
  static constexpr bool has = (std::is_same_v<Type, Records> || ...);

  // A new list with the types `First`, followed by the types of this list.
  template <class... First>
  using After = KindList<First..., Records...>;
  // A variant and a tuple with one `Each<Record>` for every kind. The variant's alternatives begin
  // with the types `First`.
  template <template <class> class Each, class... First>
  using Variant = std::variant<First..., Each<Records>...>;
  template <template <class> class Each>
  using Tuple = std::tuple<Each<Records>...>;

  // Calls a lambda of the form `[]<class Record>() {}` for every kind, in order.
  static void for_each(auto visit) { (visit.template operator()<Records>(), ...); }
};

template <class Record>
using IdOfRecord = decltype(Record::id);

}  // namespace ipam
