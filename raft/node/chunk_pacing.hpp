// Adapts the chunk size and the resend timeout of one snapshot transfer to the link. Pure; owned by
// SnapshotSender.
//
// Heartbeats wait behind a chunk on the same connection, so a chunk must occupy the link for much
// less than an election timeout. A transfer starts with small chunks and doubles them while that
// holds. The link time of a chunk is its round trip minus the round trip of the smallest chunk.
// (Rejected: judging by the round trip, which would keep chunks small on a fast, distant link.)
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
  // Called when a chunk could not be sent because the connection is down. Further attempts put no
  // load on the link, so the resend timeout returns to its value without backoff.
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
