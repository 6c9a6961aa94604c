#include <doctest/doctest.h>

#include <string>

#include "base/random.hpp"
#include "read.hpp"
#include "tests/unit/rounds.hpp"
#include "transfer/export/writer.hpp"

namespace {

using namespace transfer;

std::string written(const Writer& writer, const std::vector<Object>& objects) {
  std::string text;
  writer.begin(text);
  for (const Object& object : objects) writer.write(text, object);
  return text;
}

AllocationRow host(std::string_view address, std::string hostname) {
  AllocationRow row;
  row.first = row.last = *ipam::parse_address(address);
  row.hostname = std::move(hostname);
  return row;
}

// Of the bytes that a format could stumble over.
std::string random_text(base::Random& random) {
  constexpr std::string_view bytes = "ab ,;\"\n\t'#\\{}\xc3\xa4";
  constexpr std::string_view beginnings[] = {"x", " x", "=x", "'=x", "-x", "@x("};
  std::string text(beginnings[random.below(std::size(beginnings))]);
  for (std::uint64_t left = random.below(6); left > 0; --left) {
    const std::uint64_t at = random.below(bytes.size() - 1);
    text += at == bytes.size() - 2 ? std::string("\xc3\xa4") : std::string(1, bytes[at]);
  }
  return text + (random.below(2) == 0 ? "\t" : "x");
}

std::vector<std::string> random_tags(base::Random& random) {
  constexpr std::string_view odd[] = {"b c", "a,b", "x;y", "[1]", " edge ", "\"q\"", "t\\"};
  std::vector<std::string> tags{"a"};
  for (const std::string_view tag : odd)
    if (random.below(4) == 0) tags.insert(tags.begin(), std::string(tag));
  return tags;
}

Object random_object(base::Random& random) {
  const ipam::Address first{ipam::Family::ipv4, 0x0a000000 + random.below(1 << 16)};
  const ipam::Address last{ipam::Family::ipv4, first.value + random.below(3)};
  ipam::Metadata metadata;
  if (random.below(2) == 0) metadata[random_text(random)] = random_text(random);
  if (random.below(4) == 0) metadata["empty"] = "";
  switch (random.below(4)) {
    case 0: return VrfRow{random_text(random), random_text(random)};
    case 1:
      return NetworkRow{.vrf = random_text(random),
                        .prefix = *ipam::parse_prefix("2001:db8::/48"),
                        .description = random_text(random),
                        .tags = random_tags(random),
                        .status = "container",
                        .metadata = metadata,
                        .strategy = random.below(2) == 0 ? "last" : "",
                        .gateway = random.below(2) == 0 ? ipam::parse_address("2001:db8::1")
                                                        : std::nullopt,
                        .quarantine_seconds = static_cast<std::uint32_t>(random.below(3)),
                        .threshold_percent = static_cast<std::uint32_t>(random.below(101)),
                        .is_pool = random.below(2) == 0,
                        .comments = random_text(random)};
    case 2: {
      AllocationRow row;
      row.vrf = random_text(random);
      row.first = first;
      row.last = last;
      row.has_network = true;
      row.network = *ipam::parse_prefix("10.0.0.0/8");
      row.hostname = "web";
      row.name = random.below(2) == 0 ? "Printer 2nd floor" : "";
      row.comments = random_text(random);
      if (random.below(2) == 0)
        row.expires_at = 1'900'000'000'000 + static_cast<ipam::TimeMs>(random.below(5000));
      row.description = random_text(random);
      row.owner = random_text(random);
      row.metadata = metadata;
      return row;
    }
    default: return ReservationRow{random_text(random), first,    last, random_text(random),
                                   random_tags(random), metadata};
  }
}

TEST_CASE("what is written as csv or json reads back the same") {
  base::Random random(20261126);
  for (int round = 0; round < unit::rounds(200); ++round) {
    std::vector<Object> objects;
    for (int i = 0; i < 5; ++i) objects.push_back(random_object(random));
    for (const auto& [to, from] : {std::pair(ExportFormat::csv, Format::csv),
                                   std::pair(ExportFormat::json, Format::json)}) {
      const std::string text = written(Writer(to), objects);
      CAPTURE(text);
      const Read result = read(from, text);
      REQUIRE(result.errors.empty());
      REQUIRE(result.rows.size() == objects.size());
      for (std::size_t i = 0; i < objects.size(); ++i) CHECK(result.rows[i].object == objects[i]);
    }
  }
}

TEST_CASE("hosts: what has a name that a resolver can use") {
  CHECK(written(Writer(ExportFormat::hosts),
                {host("10.0.0.5", "web.example.com"), host("2001:db8::1", "six"),
                 host("10.0.0.6", ""), host("10.0.0.7", "a b"), host("10.0.0.8", "."),
                 host("10.0.0.9", "b..c.example.com"), host("10.0.0.10", std::string(64, 'x')),
                 VrfRow{"x", ""}}) ==
        "# by ipam\n10.0.0.5\tweb.example.com\n2001:db8::1\tsix\n");
}

}  // namespace
