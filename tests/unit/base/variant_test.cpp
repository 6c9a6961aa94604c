// One value of several types: it does what std::variant does, and ends each value just once.
#include "base/variant.hpp"

#include <doctest/doctest.h>

#include <array>
#include <memory>
#include <string>
#include <variant>

#include "base/random.hpp"

TEST_CASE("a variant takes the type that a call would choose, and begins with the first") {
  using Name = base::Variant<std::uint64_t, std::string>;
  CHECK(base::as<std::uint64_t>(Name()) == 0);
  CHECK(base::as<std::string>(Name("text")) == "text");
  CHECK(base::as<std::uint64_t>(Name(7U)) == 7);
  static_assert(!std::is_constructible_v<Name, std::unique_ptr<int>>);
  static_assert(Name::index_of<std::string> == 1 && Name::size == 2);
  static_assert(std::is_trivially_copyable_v<base::Variant<int, double>>);

  const Name name = "text";
  CHECK(base::get_if<std::uint64_t>(&name) == nullptr);
  CHECK(base::get_if<std::string>(static_cast<const Name*>(nullptr)) == nullptr);
  CHECK_THROWS_AS(base::as<std::uint64_t>(name), std::bad_variant_access);
}

TEST_CASE("a visitor gets the value as the variant was given: to change, to read or to take") {
  struct How {
    char operator()(std::unique_ptr<int>& /*value*/) const { return 'c'; }
    char operator()(const std::unique_ptr<int>& /*value*/) const { return 'r'; }
    char operator()(std::unique_ptr<int>&& /*value*/) const { return 't'; }
    char operator()(int /*value*/) const { return 'i'; }
  };
  base::Variant<int, std::unique_ptr<int>> variant = 1;
  CHECK(base::visit(How(), variant) == 'i');
  variant = std::make_unique<int>(2);
  CHECK(base::visit(How(), variant) == 'c');
  CHECK(base::visit(How(), std::as_const(variant)) == 'r');
  CHECK(base::visit(How(), std::move(variant)) == 't');
}

TEST_CASE("copied, moved, set and compared at random, variants are what those of std are") {
  using Shared = std::shared_ptr<int>;
  base::Random random(1);
  const Shared of_ours = std::make_shared<int>();
  const Shared of_theirs = std::make_shared<int>();
  std::array<base::Variant<char, std::string, Shared>, 3> ours;
  std::array<std::variant<char, std::string, Shared>, 3> theirs;
  for (int step = 0; step < 2000; ++step) {
    CAPTURE(step);
    const std::size_t to = random.below(3);
    const std::size_t from = random.below(3);
    const std::string text(40, static_cast<char>('a' + random.below(2)));
    switch (random.below(7)) {
      case 0: ours[to] = text[0], theirs[to] = text[0]; break;
      case 1: ours[to] = text, theirs[to] = text; break;
      case 2: ours[to] = of_ours, theirs[to] = of_theirs; break;
      case 3: ours[to] = ours[from], theirs[to] = theirs[from]; break;
      case 4: std::swap(ours[to], ours[from]), std::swap(theirs[to], theirs[from]); break;
      case 5: ours[to].emplace<std::string>(), theirs[to].emplace<std::string>(); break;
      default:  // a part of its own value
        if (const auto* own = base::get_if<std::string>(&ours[to])) ours[to] = *own;
    }
    REQUIRE(ours[to].index() == theirs[to].index());
    REQUIRE((ours[to] == ours[from]) == (theirs[to] == theirs[from]));
    REQUIRE(of_ours.use_count() == of_theirs.use_count());
    if (base::holds<std::string>(ours[to]))
      REQUIRE(base::as<std::string>(ours[to]) == std::get<std::string>(theirs[to]));
  }
}
