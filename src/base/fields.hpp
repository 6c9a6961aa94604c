// A struct lists its fields once, in encoding order. The encodings for the log, the disk and the
// network (codec.hpp) and the state digest all use that list. This is a leaf header.
//
//   struct Lease {
//     std::string host;
//     std::uint64_t seconds = 0;
//     std::string owner;
//
//     static void fields(auto& it, auto visit) {
//       visit(it.host, it.seconds);
//       visit(base::since(2, it.owner));
//     }
//   };
//
// `it` is a Lease or a const Lease. visit() accepts any number of fields and can be called
// repeatedly. A field may depend on earlier fields. Add a new field at the end, wrapped in since().
// The functions below mark fields that have a special encoding.
#pragma once

namespace base {

template <class T>
concept HasFields = requires(const T& it) { T::fields(it, [](const auto&...) {}); };

// A field that came with this version of its format. An older version is written without it, and
// read with what it has by default, which is T(): REQUIRES that of its declaration.
template <class T>
struct Since {
  unsigned version;
  T& value;
};
template <class T>
Since<T> since(unsigned version, T& value) {
  return {version, value};
}

// A number of 32 or 64 bits that takes all of its bytes, for it is random or large.
template <class T>
struct Fixed {
  T& value;
};
template <class T>
Fixed<T> fixed(T& value) {
  return {value};
}

// Two bools in one byte: its lowest bit, and the one above.
template <class Bool>
struct Flags {
  Bool& low;
  Bool& high;
};
template <class Bool>
Flags<Bool> flags(Bool& low, Bool& high) {
  return {low, high};
}

}  // namespace base
