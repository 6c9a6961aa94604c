#include "raft/node/chunk_pacing.hpp"

#include <algorithm>
#include <utility>

namespace raft {
namespace {

// Sending one chunk may occupy the link for the shortest resend timeout divided by this number,
// which is 300 ms with the default settings.
constexpr std::uint64_t link_time_divisor = 6;
// The resend timeout is this many round trips. Two are needed because the next chunk may be twice
// as large, and the third is a safety margin.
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
  chunk_bytes_ = chunk_bytes_min_;
  resend_ticks_ = timeout_ticks_ = timeout_ticks_min_;
  was_resent_ = false;
}

void ChunkPacing::on_acknowledged(std::uint64_t ticks) {
  // After a resend, the acknowledgement may be for the original chunk or for the copy, so it gives
  // no valid round-trip time (RFC 6298 §3).
  if (std::exchange(was_resent_, false)) return;
  resend_ticks_ = timeout_ticks_ =
      std::clamp(round_trips_per_timeout * ticks, timeout_ticks_min_, timeout_ticks_max_);
  latency_ticks_ = chunk_bytes_ == chunk_bytes_min_ ? ticks : std::min(latency_ticks_, ticks);
  const std::uint64_t link_ticks = ticks - latency_ticks_;
  const std::uint64_t link_ticks_max = timeout_ticks_min_ / link_time_divisor;
  if (2 * link_ticks <= link_ticks_max)
    chunk_bytes_ = std::min(2 * chunk_bytes_, chunk_bytes_max_);
  else if (link_ticks > link_ticks_max)
    chunk_bytes_ = std::max(chunk_bytes_ / 2, chunk_bytes_min_);
}

// The chunk that timed out may still occupy the link, so it is resent with the smallest chunk size.
void ChunkPacing::on_timeout() {
  was_resent_ = true;
  chunk_bytes_ = chunk_bytes_min_;
  resend_ticks_ = std::min(2 * resend_ticks_, timeout_ticks_max_);
}

}  // namespace raft
