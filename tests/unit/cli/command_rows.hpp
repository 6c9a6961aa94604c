// Runs a command against prepared responses, and compares its requests and its output.
#pragma once

#include <doctest/doctest.h>

#include <string>
#include <vector>

#include "world.hpp"

namespace command_rows {

struct Answer {
  int status;
  std::string body;
};

struct Row {
  std::vector<std::string> args;
  std::vector<Answer> answers;
  std::vector<std::string> requests;
  std::string out;
};

inline void check(const Row& row) {
  World world;
  CAPTURE(row.args);
  for (const Answer& answer : row.answers) world.answer(answer.status, answer.body);
  CHECK(world.run(row.args) == 0);
  CHECK(world.err == "");
  CHECK(world.requests == row.requests);
  CHECK(world.out == row.out);
}

// Fails with this code and line, after exactly these requests.
inline void check_failure(const Row& row, int code) {
  World world;
  CAPTURE(row.args);
  for (const Answer& answer : row.answers) world.answer(answer.status, answer.body);
  CHECK(world.run(row.args) == code);
  CHECK(world.err == "Error: " + row.out + "\n");
  CHECK(world.requests == row.requests);
  CHECK(world.out == "");
}

}  // namespace command_rows
