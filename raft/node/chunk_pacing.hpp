// Adapts the window, which is the number of bytes in flight, and the resend timeout of one snapshot
// transfer to the speed of the link. SnapshotSender owns this object. This code does no I/O.
//
// Other messages wait behind the chunks on the same connection, so the queue must stay short. The
// window starts as one small chunk and doubles with each round trip while the link time stays
// short. Beyond the largest chunk size, it holds several chunks. The link time of a chunk is its
// round trip minus the round trip of the smallest chunk. Using the full round trip would keep the
// window small on a fast link with high latency.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>

namespace raft {

class ChunkPacing {
 public:
  // The size of the first chunk of a transfer. Sending it takes a quarter of a second at 128
  // kbit/s.
  static constexpr std::size_t first_chunk_bytes = 4096;
  // Bounds the memory that a transfer takes on each side, to 8 MiB with the default chunk size.
  static constexpr std::size_t window_chunks_max = 32;

  ChunkPacing(std::size_t chunk_bytes_max, std::uint64_t timeout_ticks_min,
              std::uint64_t timeout_ticks_max);

  std::size_t chunk_bytes() const { return std::min(window_bytes_, chunk_bytes_max_); }
  std::size_t window_chunks() const { return window_bytes_ / chunk_bytes(); }
  // Returns how long an acknowledgement may take, based on the latest round trip.
  std::uint64_t timeout_ticks() const { return timeout_ticks_; }
  // Returns the time after which a chunk is sent again. This is the timeout, doubled for each
  // resend (RFC 6298 §5.5).
  std::uint64_t resend_ticks() const { return resend_ticks_; }

  // Forgets all measurements, for a transfer that starts at its first byte.
  void restart();
  // Adjusts the window and the timeout when a chunk is acknowledged. `ticks` is the time since
  // that chunk was last sent.
  void on_acknowledged(std::uint64_t ticks);
  void on_timeout();
  // Cancels the backoff of the resend timeout. Call this when a chunk could not be sent because the
  // connection is down. No backoff is needed then, because further attempts put no load on the
  // link.
  void on_not_sent() { resend_ticks_ = timeout_ticks_; }

 private:
  const std::size_t chunk_bytes_min_;
  const std::size_t chunk_bytes_max_;
  const std::uint64_t timeout_ticks_min_;
  const std::uint64_t timeout_ticks_max_;
  std::size_t window_bytes_ = 0;
  std::uint64_t timeout_ticks_ = 0;
  std::uint64_t resend_ticks_ = 0;
  std::uint64_t latency_ticks_ = 0;  // the round trip of the smallest chunk
  bool was_resent_ = false;
};

}  // namespace raft
