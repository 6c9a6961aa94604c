// Adapts the chunk size and the resend timeout of one snapshot transfer to the speed of the link.
// SnapshotSender owns this object. This code does no I/O.
//
// A chunk must occupy the link for much less than an election timeout, because heartbeats wait
// behind it on the same connection. A transfer starts with small chunks and doubles their size
// while their link time stays short. The link time of a chunk is its round trip minus the round
// trip of the smallest chunk. Using the full round trip would keep chunks small on a fast link with
// high latency.
#pragma once

#include <cstddef>
#include <cstdint>

namespace raft {

class ChunkPacing {
 public:
  // The size of the first chunk of a transfer. Sending it takes a quarter of a second at 128
  // kbit/s.
  static constexpr std::size_t first_chunk_bytes = 4096;

  ChunkPacing(std::size_t chunk_bytes_max, std::uint64_t timeout_ticks_min,
              std::uint64_t timeout_ticks_max);

  std::size_t chunk_bytes() const { return chunk_bytes_; }
  // Returns how long an acknowledgement may take, based on the latest round trip.
  std::uint64_t timeout_ticks() const { return timeout_ticks_; }
  // Returns the time after which a chunk is sent again. This is the timeout, doubled for each
  // resend (RFC 6298 §5.5).
  std::uint64_t resend_ticks() const { return resend_ticks_; }

  // Forgets all measurements, for a transfer that starts at its first byte.
  void restart();
  // Adjusts the chunk size and the timeout when a chunk is acknowledged. `ticks` is the time since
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
  std::size_t chunk_bytes_ = 0;
  std::uint64_t timeout_ticks_ = 0;
  std::uint64_t resend_ticks_ = 0;
  std::uint64_t latency_ticks_ = 0;  // the round trip of the smallest chunk
  bool was_resent_ = false;
};

}  // namespace raft
