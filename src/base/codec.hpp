// Encodes and decodes values field by field. put(out, value) and get(in, value) work for every type
// that has fields() (see fields.hpp) and for these types:
//
//   bool, enum, 8 bits     one byte; a decoded enum must satisfy its is_valid()
//   other numbers, ids     a varint; signed numbers and fixed() use their full width
//   string, vector, map    the size as a varint, then the contents; the same for SharedBytes
//   optional, Boxed        a bool for presence, then the value; an absent enum or id is just 0
//   std::array of bytes    the bytes, without a size
//
// To give a type a custom encoding, declare put() and get() in the type's namespace before their
// first use. Argument-dependent lookup then finds them. get() expects a default-constructed value
// and leaves it unspecified if decoding fails. get() accepts only bytes that put() could have
// written, so each value has exactly one encoding. This code does no I/O.
#pragma once

#include <algorithm>
#include <array>
#include <cstdint>
#include <limits>
#include <map>
#include <optional>
#include <string>
#include <type_traits>
#include <variant>
#include <vector>

#include "base/boxed.hpp"
#include "base/bytes.hpp"
#include "base/fields.hpp"
#include "base/strong.hpp"

namespace base {

inline constexpr unsigned version_newest = std::numeric_limits<unsigned>::max();

class Encoder : public BasicWriter<ByteBuffer> {
 public:
  // `version` is the format version to write. The default version includes all fields.
  // The output begins with `start`.
  explicit Encoder(unsigned version = version_newest, Bytes start = {})
      : BasicWriter(std::in_place, std::move(start)), version_(version) {}

  // These return the output, as ByteBuffer describes.
  BytesView view() { return out_.view(); }
  Bytes take() { return out_.take(); }

  unsigned version() const { return version_; }
  // Returns false if a value could not be encoded completely. This happens if the value exceeds a
  // limit of the format, or sets a field that this format version lacks.
  bool ok() const { return ok_; }
  void fail() { ok_ = false; }

 private:
  unsigned version_;
  bool ok_ = true;
};

class Decoder : public ByteReader {
 public:
  explicit Decoder(BytesView in, unsigned version = version_newest)
      : ByteReader(in), version_(version) {}

  unsigned version() const { return version_; }

 private:
  unsigned version_;
};

// ---- numbers, enums and structs ----

template <class T>
void put_fields(Encoder& out, const T& value) {
  T::fields(value, [&out](const auto&... field) { (put(out, field), ...); });
}
template <class T>
void get_fields(Decoder& in, T& value) {
  T::fields(value, [&in](auto&&... field) { (get(in, field), ...); });
}

template <class T>
void put(Encoder& out, const T& value) {
  if constexpr (std::is_enum_v<T> || std::is_same_v<T, bool> || std::is_same_v<T, std::uint8_t>)
    out.u8(static_cast<std::uint8_t>(value));
  else if constexpr (std::is_same_v<T, std::int64_t>)
    out.i64(value);
  else if constexpr (std::is_unsigned_v<T>)
    out.varint(value);
  else
    put_fields(out, value);
}
template <class T>
void get(Decoder& in, T& value) {
  if constexpr (std::is_same_v<T, bool>) {
    value = in.boolean();
  } else if constexpr (std::is_same_v<T, std::uint8_t>) {
    value = in.u8();
  } else if constexpr (std::is_enum_v<T>) {
    value = static_cast<T>(in.u8());
    if (!is_valid(value)) in.fail();
  } else if constexpr (std::is_same_v<T, std::int64_t>) {
    value = in.i64();
  } else if constexpr (std::is_unsigned_v<T>) {
    const std::uint64_t number = in.varint();
    value = static_cast<T>(number);
    if (value != number) in.fail();
  } else {
    get_fields(in, value);
  }
}

template <class Tag>
void put(Encoder& out, const Strong<Tag>& id) {
  out.varint(id.value());
}
template <class Tag>
void get(Decoder& in, Strong<Tag>& id) {
  id = Strong<Tag>(in.varint());
}

// ---- fields with a special encoding (see fields.hpp) ----

template <class T>
void put(Encoder& out, const Since<T>& field) {
  if (out.version() >= field.version)
    put(out, field.value);
  else if (!(field.value == std::remove_const_t<T>()))
    out.fail();
}
template <class T>
void get(Decoder& in, Since<T>& field) {
  if (in.version() >= field.version) get(in, field.value);
}

inline void put(Encoder& out, const Fixed<const std::uint32_t>& field) { out.u32(field.value); }
inline void put(Encoder& out, const Fixed<const std::uint64_t>& field) { out.u64(field.value); }
inline void get(Decoder& in, Fixed<std::uint32_t>& field) { field.value = in.u32(); }
inline void get(Decoder& in, Fixed<std::uint64_t>& field) { field.value = in.u64(); }

inline void put(Encoder& out, const Flags<const bool>& field) {
  out.u8(static_cast<std::uint8_t>((field.low ? 1 : 0) | (field.high ? 2 : 0)));
}
inline void get(Decoder& in, Flags<bool>& field) {
  const std::uint8_t byte = in.u8();
  if (byte > 3) in.fail();
  field.low = (byte & 1) != 0;
  field.high = (byte & 2) != 0;
}

// ---- strings, containers and optional values ----

inline void put(Encoder& out, const std::string& text) { out.string(text); }
inline void get(Decoder& in, std::string& text) {
  if (const BytesView read = in.string(); !read.empty() || !text.empty()) text = read;
}

inline void put(Encoder& out, const SharedBytes& bytes) { out.string(*bytes); }
inline void get(Decoder& in, SharedBytes& bytes) { bytes = share(Bytes(in.string())); }

template <std::size_t size>
void put(Encoder& out, const std::array<std::uint8_t, size>& bytes) {
  out.raw({reinterpret_cast<const char*>(bytes.data()), size});
}
template <std::size_t size>
void get(Decoder& in, std::array<std::uint8_t, size>& bytes) {
  const BytesView view = in.raw(size);
  std::copy(view.begin(), view.end(), bytes.begin());
}

template <class T>
void put(Encoder& out, const std::vector<T>& values) {
  out.varint(values.size());
  for (const T& value : values) put(out, value);
}
template <class T>
void get(Decoder& in, std::vector<T>& values) {
  const std::size_t count = in.count(1);
  if (count == 0) return;
  // Limit the reserved memory to about the size of the remaining input, because the count is
  // untrusted.
  values.reserve(std::min(count, in.remaining() / sizeof(T) + 1));
  for (std::size_t left = count; left > 0 && in.ok(); --left) get(in, values.emplace_back());
}

template <class Key, class T>
void put(Encoder& out, const std::map<Key, T>& values) {
  out.varint(values.size());
  for (const auto& [key, value] : values) {
    put(out, key);
    put(out, value);
  }
}
template <class Key, class T>
void get(Decoder& in, std::map<Key, T>& values) {
  for (std::size_t left = in.count(2); left > 0 && in.ok(); --left) {
    Key key;
    get(in, key);
    if (!values.empty() && !(values.rbegin()->first < key)) return in.fail();
    get(in, values[std::move(key)]);
  }
}

template <class T>
void put(Encoder& out, const std::optional<T>& value) {
  if constexpr (!std::is_enum_v<T>) out.boolean(value.has_value());
  if (value)
    put(out, *value);
  else if constexpr (std::is_enum_v<T>)
    out.u8(0);
}
template <class T>
void get(Decoder& in, std::optional<T>& value) {
  if constexpr (std::is_enum_v<T>) {
    const auto read = static_cast<T>(in.u8());
    if (read == T()) return;
    value = read;
    if (!is_valid(read)) in.fail();
  } else if (in.boolean()) {
    get(in, value.emplace());
  }
}
template <class Tag>
void put(Encoder& out, const std::optional<Strong<Tag>>& id) {
  out.varint(id ? id->value() : 0);
}
template <class Tag>
void get(Decoder& in, std::optional<Strong<Tag>>& id) {
  if (const std::uint64_t number = in.varint()) id = Strong<Tag>(number);
}

template <class T>
void put(Encoder& out, const Boxed<T>& value) {
  out.boolean(static_cast<bool>(value));
  if (value) put(out, *value);
}
template <class T>
void get(Decoder& in, Boxed<T>& value) {
  if (!in.boolean()) return;
  T read;
  get(in, read);
  value.set(std::move(read));
  if (!value) in.fail();  // A default value must be encoded as absent.
}

// ---- variants; the caller encodes the index of the alternative separately ----

template <class... T>
void put_alternative(Encoder& out, const std::variant<T...>& value) {
  std::visit([&out](const auto& alternative) { put(out, alternative); }, value);
}
template <class... T>
void get_alternative(Decoder& in, std::size_t index, std::variant<T...>& value) {
  std::size_t next = 0;
  const bool is_known = ((next++ == index && (get(in, value.template emplace<T>()), true)) || ...);
  if (!is_known) in.fail();
}

}  // namespace base
