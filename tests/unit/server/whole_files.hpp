// Reads and writes whole files for the tests of the server.
#pragma once

#include <fstream>
#include <iterator>
#include <string>

inline void write_file(const std::string& file, const std::string& text) {
  std::ofstream(file, std::ios::binary) << text;
}

// Returns an empty string if the file cannot be read.
inline std::string read_file(const std::string& file) {
  std::ifstream in(file, std::ios::binary);
  return {std::istreambuf_iterator<char>(in), {}};
}
