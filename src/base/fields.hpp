// Lets a struct list its fields once, in encoding order. The encodings for the log, the disk and
// the network (codec.hpp) all use that list, and so does the state digest. This header includes no
// other header of the project.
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
concept HasFields = requires(const T& it) {
  T::fields(it, [](const auto&...) {});
};

// Marks a field that was added in format version `version`. Data in an older version lacks the
// field, so decoding leaves the field at its default value.
// REQUIRES: the field's declared default is T().
template <class T>
struct Since {
  unsigned version;
  T& value;
};
template <class T>
Since<T> since(unsigned version, T& value) {
  return {version, value};
}

// Encodes a 32-bit or 64-bit number at its full width, which suits random or large values.
template <class T>
struct Fixed {
  T& value;
};
template <class T>
Fixed<T> fixed(T& value) {
  return {value};
}

// Packs two bools into the two lowest bits of one byte.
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
