#include "raft/node/chunk_pacing.hpp"

#include <algorithm>
#include <utility>

namespace raft {
namespace {

// Limits how long the window may occupy the link. The limit is timeout_ticks_min /
// link_time_divisor, which is 300 ms with the default settings.
constexpr std::uint64_t link_time_divisor = 6;
// The resend timeout, measured in round trips. It allows two round trips because the next chunk may
// be twice as large. The third round trip is a safety margin.
constexpr std::uint64_t round_trips_per_timeout = 3;

}  // namespace

ChunkPacing::ChunkPacing(std::size_t chunk_bytes_max, std::uint64_t timeout_ticks_min,
                         std::uint64_t timeout_ticks_max)
    : chunk_bytes_min_(std::min(first_chunk_bytes, chunk_bytes_max)),
      chunk_bytes_max_(chunk_bytes_max),
      timeout_ticks_min_(timeout_ticks_min),
      timeout_ticks_max_(std::max(timeout_ticks_min, timeout_ticks_max)) {
  restart();
}

void ChunkPacing::restart() {
  window_bytes_ = chunk_bytes_min_;
  resend_ticks_ = timeout_ticks_ = timeout_ticks_min_;
  was_resent_ = false;
}

void ChunkPacing::on_acknowledged(std::uint64_t ticks) {
  // Do not measure the round trip of a chunk that was resent. The acknowledgement could be for the
  // original or for the copy (RFC 6298 §3).
  if (std::exchange(was_resent_, false)) return;
  resend_ticks_ = timeout_ticks_ =
      std::clamp(round_trips_per_timeout * ticks, timeout_ticks_min_, timeout_ticks_max_);
  latency_ticks_ = window_bytes_ == chunk_bytes_min_ ? ticks : std::min(latency_ticks_, ticks);
  const std::uint64_t link_ticks = ticks - latency_ticks_;
  const std::uint64_t link_ticks_max = timeout_ticks_min_ / link_time_divisor;
  if (2 * link_ticks <= link_ticks_max)
    window_bytes_ = std::min(window_bytes_ + chunk_bytes(), window_chunks_max * chunk_bytes_max_);
  else if (link_ticks > link_ticks_max)
    window_bytes_ = std::max(window_bytes_ - chunk_bytes() / 2, chunk_bytes_min_);
}

// Returns to the smallest chunk size and doubles the resend timeout. The chunk that timed out may
// still occupy the link.
void ChunkPacing::on_timeout() {
  was_resent_ = true;
  window_bytes_ = chunk_bytes_min_;
  resend_ticks_ = std::min(2 * resend_ticks_, timeout_ticks_max_);
}

}  // namespace raft
