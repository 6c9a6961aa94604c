// Tests LargeVariant and TRY.
#include <doctest/doctest.h>

#include <expected>
#include <memory>
#include <string>
#include <utility>
#include <variant>

#include "base/large_variant_members.hpp"
#include "base/try.hpp"

TEST_CASE("a large variant copies an lvalue and moves an rvalue into the right alternative") {
  using Any = base::LargeVariant<std::variant<std::string, int, std::shared_ptr<int>>>;
  auto pointer = std::make_shared<int>(1);
  const Any copied = pointer;
  Any moved = std::move(pointer);
  CHECK(std::get<2>(copied).use_count() == 2);
  CHECK((moved == copied));
  moved = 7;
  CHECK(std::get<int>(moved) == 7);
  CHECK((moved != copied));
  CHECK(std::get<2>(copied).use_count() == 1);
}

TEST_CASE("TRY evaluates each result once, and returns at the first error") {
  int calls = 0;
  const auto boxed = [&](int number) -> std::expected<std::unique_ptr<int>, std::string> {
    ++calls;
    if (number < 0) return std::unexpected(std::to_string(number));
    return std::make_unique<int>(number);
  };
  const auto sum = [&](int first, int second) -> std::expected<int, std::string> {
    TRY(const auto declared, boxed(first));
    std::unique_ptr<int> assigned;
    TRY(assigned, boxed(second));
    return *declared + *assigned;
  };
  CHECK(*sum(1, 2) == 3);
  CHECK(sum(1, -2).error() == "-2");
  CHECK(sum(-1, -2).error() == "-1");
  CHECK(calls == 5);
}
