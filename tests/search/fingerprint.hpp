// A fingerprint encodes everything in a value that can influence a search. It is not a hash: values
// with equal fingerprints differ only in the fields that fingerprint.cpp skips.
#pragma once

#include <string>

#include "tests/search/machine.hpp"

namespace search {

std::string fingerprint(const Machine& machine);
std::string fingerprint(const raft::Message& message);
std::string fingerprint(const raft::Entry& entry);

}  // namespace search
