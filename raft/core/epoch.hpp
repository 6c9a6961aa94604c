// Defines how an epoch (Configuration::epoch) shows that a forced recovery began it. Epochs are
// divided into eras. A recovery moves to the next odd era, and a restore leaves an odd era. Every
// later member therefore knows of the recovery, and no stored format needs a field for it.
#pragma once

#include <cstdint>

namespace raft {

// An era has room for at least 512 random steps of up to 2^31 epochs.
inline constexpr std::uint64_t epochs_per_era = std::uint64_t{1} << 40;

constexpr std::uint64_t era_of(std::uint64_t epoch) { return epoch / epochs_per_era; }
constexpr bool is_recovered(std::uint64_t epoch) { return era_of(epoch) % 2 == 1; }

// These two return what a recovery or a restore adds to `epoch`, besides its random step.
constexpr std::uint64_t epochs_for_recovery(std::uint64_t epoch) {
  return (is_recovered(epoch) ? 2 : 1) * epochs_per_era - epoch % epochs_per_era;
}
constexpr std::uint64_t epochs_for_restore(std::uint64_t epoch) {
  return is_recovered(epoch) ? epochs_per_era - epoch % epochs_per_era : 0;
}

}  // namespace raft
