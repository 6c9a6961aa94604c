#include <doctest/doctest.h>

#include "base/codec.hpp"

namespace {

using base::Bytes;
using LeaseId = base::Strong<struct LeaseIdTag>;

enum class Colour : std::uint8_t { red = 1, blue = 2 };
constexpr bool is_valid(Colour colour) { return colour == Colour::red || colour == Colour::blue; }

struct Lease {
  LeaseId id;
  std::string host;
  std::optional<Colour> colour;
  std::string owner;                     // from version 2 on
  std::optional<std::uint64_t> seconds;  // from version 3 on

  static void fields(auto& it, auto visit) {
    visit(it.id, it.host, it.colour);
    visit(base::since(2, it.owner), base::since(3, it.seconds));
  }
  friend bool operator==(const Lease&, const Lease&) = default;
};

struct Everything {
  bool flag = false;
  std::uint8_t byte = 0;
  std::uint32_t number = 0;
  std::int64_t time = 0;
  std::uint64_t random = 0;
  bool low = false, high = false;
  Colour colour = Colour::red;
  std::vector<Lease> leases;
  std::map<std::string, std::optional<std::string>> texts;
  std::optional<LeaseId> parent;
  std::array<std::uint8_t, 2> hash{};
  base::Boxed<Lease> boxed;

  static void fields(auto& it, auto visit) {
    visit(it.flag, it.byte, it.number, it.time, base::fixed(it.random));
    visit(base::flags(it.low, it.high), it.colour, it.leases, it.texts, it.parent, it.hash);
    visit(it.boxed);
  }
  friend bool operator==(const Everything&, const Everything&) = default;
};

template <class T>
Bytes encoded(const T& value, unsigned version, bool is_whole = true) {
  base::Encoder out(version);
  put(out, value);
  CHECK(out.ok() == is_whole);
  return out.take();
}

template <class T>
std::optional<T> decoded(base::BytesView bytes, unsigned version) {
  base::Decoder in(bytes, version);
  T value;
  get(in, value);
  if (!in.at_end()) return std::nullopt;
  return value;
}

}  // namespace

TEST_CASE("a field that came later is in the bytes from its version on") {
  const Lease lease{LeaseId(7), "h", Colour::blue, "o", 5};
  CHECK(encoded(lease, 3) == Bytes("\x07\x01h\x02\x01o\x01\x05", 8));
  CHECK(decoded<Lease>(encoded(lease, 3), 3) == lease);
}

TEST_CASE("an older version is read with what later fields have by default") {
  CHECK(decoded<Lease>("\x07\x01h\x02", 1) == Lease{LeaseId(7), "h", Colour::blue, "", {}});
  CHECK(decoded<Lease>("\x07\x01h\x02\x01o", 2) == Lease{LeaseId(7), "h", Colour::blue, "o", {}});
  // Decoding fails if the input has more fields than the given version defines.
  CHECK_FALSE(decoded<Lease>("\x07\x01h\x02\x01o", 1));
  CHECK_FALSE(decoded<Lease>("\x07\x01h\x02", 2));
}

TEST_CASE("an older version is written without later fields, and says where that loses something") {
  const Lease old{LeaseId(7), "h", Colour::blue, "", {}};
  CHECK(encoded(old, 1) == "\x07\x01h\x02");
  const Lease newer{LeaseId(7), "h", Colour::blue, "o", {}};
  CHECK(encoded(newer, 1, false) == "\x07\x01h\x02");
  CHECK(encoded(newer, 2) == "\x07\x01h\x02\x01o");
}

TEST_CASE("every kind of field comes back, and nothing shorter or longer is taken") {
  const Lease lease{LeaseId(300), "h", {}, "o", 5};
  const Everything full{true, 200,  300, -1, 258, true, false, Colour::blue, {lease, {}},
                        {{"a", "b"}, {"c", {}}}, LeaseId(9), {1, 2}, lease};
  for (const Everything& value : {full, Everything()}) {
    const Bytes bytes = encoded(value, 3);
    CHECK(decoded<Everything>(bytes, 3) == value);
    for (std::size_t cut = 0; cut < bytes.size(); ++cut)
      CHECK_FALSE(decoded<Everything>(base::BytesView(bytes).substr(0, cut), 3));
    CHECK_FALSE(decoded<Everything>(bytes + '\0', 3));
  }
}

TEST_CASE("values that a field cannot have are refused") {
  CHECK(decoded<Colour>("\x02", 1) == Colour::blue);
  CHECK_FALSE(decoded<Colour>("\x03", 1));
  CHECK_FALSE(decoded<std::optional<Colour>>("\x03", 1));
  CHECK_FALSE(decoded<bool>("\x02", 1));
  CHECK(decoded<std::uint32_t>("\xff\xff\xff\xff\x0f", 1) == 0xffffffff);
  CHECK_FALSE(decoded<std::uint32_t>("\xff\xff\xff\xff\x1f", 1));
  // Decoding fails if the element count exceeds the number of bytes that follow.
  CHECK_FALSE(decoded<std::vector<Lease>>("\xff\xff\xff\xff\xff\xff\xff\x7f\x01", 1));
}

TEST_CASE("one of several is known by its place") {
  std::variant<LeaseId, std::string> reference;
  base::Decoder in("\x01h");
  get_alternative(in, 1, reference);
  CHECK(in.at_end());
  CHECK(std::get<std::string>(reference) == "h");
  get_alternative(in, 2, reference);
  CHECK_FALSE(in.ok());
}

TEST_CASE("an encoder keeps the order of bytes when its inline buffer fills up") {
  for (const char* const start : {"", "start"}) {
    for (std::size_t size = 0; size <= 2 * base::ByteBuffer::inline_bytes; ++size) {
      const auto write_sample = [size](auto& out) {
        out.string(Bytes(size, 'x'));
        out.varint(UINT64_MAX);
        out.u64(0x0102030405060708);
      };
      Bytes expected = start;
      base::ByteWriter writer(expected);
      base::Encoder encoder(1, start);
      write_sample(writer);
      write_sample(encoder);
      CHECK(Bytes(encoder.view()) == expected);
      write_sample(writer);
      write_sample(encoder);
      CHECK(encoder.take() == expected);
    }
  }
}
