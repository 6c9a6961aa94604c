// Random values that a process does not repeat, even after its virtual machine is reverted to a
// snapshot with memory. Such a snapshot restores every counter and generator of the process, so
// each call asks the kernel. Linux reseeds itself after a revert only if the hypervisor provides a
// VM generation ID, so the exact time of the call is mixed in too. Any thread may call these
// functions, but pure code may not.
#pragma once

#include <cstdint>

#include "base/sha256.hpp"

namespace base {

// Returns a number that identifies something and need not be secret. It is never 0.
std::uint64_t fresh_id();

// Returns 256 bits for a secret or a nonce.
Sha256 fresh_secret();

}  // namespace base
