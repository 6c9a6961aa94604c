// Tests snapshot transfers over links of different speeds, with the timeouts of the server.
#include <doctest/doctest.h>

#include <algorithm>
#include <deque>

#include "raft/node/snapshot_transfer.hpp"

using namespace raft;

namespace {

constexpr std::uint64_t link_tick_ms = 50;

// A sender and a receiver, joined by a link that transmits one message after the other.
class LinkedTransfer {
 public:
  LinkedTransfer(std::uint64_t kbit_per_second, std::uint64_t round_trip_ms, std::uint64_t bytes)
      : kbit(kbit_per_second), round_trip_ms_(round_trip_ms) {
    sender.want(NodeId(2));
    sender.advance(Term(1), 5);
    sender.on_made(SnapshotMeta{}, bytes);
  }

  // Returns true if the receiver has the complete snapshot within that time.
  bool run(std::uint64_t seconds) {
    for (const std::uint64_t end_ms = now_ms + seconds * 1000; now_ms < end_ms; ++now_ms) {
      if (now_ms % link_tick_ms == 0) sender.tick();
      send();
      for (; !link_.empty() && link_.front().first <= now_ms; link_.pop_front())
        deliver(link_.front().second);
      if (now_ms % write_ms == 0) finish_write();
      if (receiver_.complete({})) return true;
    }
    return false;
  }

  SnapshotSender sender{NodeId(1), 40, 1200, snapshot_chunk_bytes};
  std::uint64_t kbit;
  bool is_connected = true;
  std::uint64_t write_ms = 1;
  std::uint64_t now_ms = 0;
  std::uint64_t sent_bytes = 0;
  std::uint64_t longest_queue_ms = 0;

 private:
  void send() {
    for (const SnapshotWork& work : sender.take_work())
      if (const auto* read = std::get_if<ReadSnapshot>(&work))
        sender.on_read(read->offset, base::share(base::Bytes(read->size, 'x')));
    for (const Message& message : sender.take_messages()) {
      if (!is_connected) {
        sender.on_chunk_not_sent();
        continue;
      }
      const auto& chunk = std::get<SnapshotChunk>(message.body);
      const std::uint64_t link_ms = chunk.data->size() * 8 / kbit;
      sent_bytes += chunk.data->size();
      busy_until_ms_ = std::max(busy_until_ms_, now_ms) + link_ms;
      longest_queue_ms = std::max(longest_queue_ms, busy_until_ms_ - now_ms);
      link_.emplace_back(busy_until_ms_ + round_trip_ms_, chunk);
    }
  }

  void deliver(const SnapshotChunk& chunk) {
    receiver_.on_chunk(NodeId(1), chunk, true);
    receiver_.on_begun(true);
    is_writing_ = true;
  }

  void finish_write() {
    is_writing_ = false;
    receiver_.on_written(true);
    for (const SnapshotWork& work : receiver_.take_work()) {
      if (std::holds_alternative<BeginReceive>(work)) written_bytes_ = 0;
      if (const auto* write = std::get_if<WriteChunk>(&work)) {
        REQUIRE(write->offset == written_bytes_);
        written_bytes_ += write->data->size();
      }
    }
    for (const Message& message : receiver_.take_messages())
      sender.on_response(NodeId(2), std::get<SnapshotChunkResponse>(message.body));
  }

  const std::uint64_t round_trip_ms_;
  SnapshotReceiver receiver_{NodeId(2)};
  // The chunks in transit, each with its arrival time.
  std::deque<std::pair<std::uint64_t, SnapshotChunk>> link_;
  std::uint64_t busy_until_ms_ = 0;
  std::uint64_t written_bytes_ = 0;
  bool is_writing_ = false;
};

constexpr std::uint64_t one_mebibyte = 1u << 20;

}  // namespace

TEST_CASE("a slow link carries each byte of a snapshot once and stays free for heartbeats") {
  for (const std::uint64_t kbit : {128, 256, 512, 2000, 10'000}) {
    CAPTURE(kbit);
    LinkedTransfer transfer(kbit, 20, one_mebibyte);
    // Another waiting member must not abort a transfer that is making progress.
    transfer.sender.want(NodeId(3));
    CHECK(transfer.run(2 + one_mebibyte * 8 / kbit * 5 / 4 / 1000));
    CHECK(transfer.sent_bytes == one_mebibyte);
    CHECK(transfer.longest_queue_ms < 1000);
  }
}

TEST_CASE("a fast link with a long round trip gets the largest chunks") {
  LinkedTransfer transfer(100'000, 600, 8 * one_mebibyte);
  CHECK(transfer.run(25));  // 38 round trips
}

TEST_CASE("a distant receiver gets several chunks per round trip") {
  LinkedTransfer transfer(10'000'000, 80, 24 * one_mebibyte);
  transfer.write_ms = 5;
  CHECK(transfer.run(2));  // One chunk per round trip would take more than eight seconds.
  CHECK(transfer.sent_bytes == 24 * one_mebibyte);
}

TEST_CASE("a window of several chunks keeps the queue of its link short") {
  LinkedTransfer transfer(30'000, 80, 24 * one_mebibyte);
  CHECK(transfer.run(8));
  CHECK(transfer.longest_queue_ms < 600);
}

TEST_CASE("the resend timeout grows beyond a round trip that exceeds it") {
  LinkedTransfer transfer(100'000, 5000, one_mebibyte);
  CHECK(transfer.run(80));
  CHECK(transfer.sent_bytes <= one_mebibyte + 2 * ChunkPacing::first_chunk_bytes);
}

TEST_CASE("a link that becomes slow during a transfer does not get the large chunk twice") {
  LinkedTransfer transfer(20'000, 20, 3 * one_mebibyte);
  REQUIRE_FALSE(transfer.run(1));
  transfer.kbit = 256;
  CHECK(transfer.run(60));
  CHECK(transfer.sent_bytes < 3 * one_mebibyte + snapshot_chunk_bytes / 4);
}

TEST_CASE("a transfer continues soon after a long disconnection") {
  LinkedTransfer transfer(100'000, 2, one_mebibyte);
  transfer.is_connected = false;
  REQUIRE_FALSE(transfer.run(31));
  transfer.is_connected = true;
  CHECK(transfer.run(3));
}
