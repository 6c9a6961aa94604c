#include "raft/node/snapshot_transfer.hpp"

#include <algorithm>
#include <utility>

#include "base/coverage.hpp"
#include "base/crc32c.hpp"

namespace raft {
namespace {

// So often who is silent is asked before another one, that waits, gets its turn.
constexpr std::uint64_t questions_while_others_wait = 3;

}  // namespace

// ---- SnapshotSender ----

void SnapshotSender::want(NodeId peer) {
  // One that is given up already is not what is wanted, were it for the same peer.
  const bool is_under_way = active() && !abandoned_ && peer_ == peer;
  if (is_under_way || std::ranges::count(waiting_, peer) > 0) return;
  waiting_.push_back(peer);
}

// Whose turn it is.
std::deque<NodeId>::const_iterator SnapshotSender::next_waiting() const {
  const auto pauses = [this](NodeId where) {
    const auto pause = pauses_.find(where);
    return pause != pauses_.end() && pause->second.ticks_left > 0;
  };
  return pauses(self_) ? waiting_.end() : std::ranges::find_if_not(waiting_, pauses);
}

void SnapshotSender::advance(Term term, std::uint64_t progress_id) {
  if (state_ == State::idle) {
    const auto next = next_waiting();
    if (next == waiting_.end()) return;
    peer_ = *next;
    waiting_.erase(next);
    state_ = State::making;
    offset_ = 0;
    in_flight_.clear();
    reading_.reset();
    ticks_since_sent_ = ticks_since_progress_ = 0;
    work_.push_back(MakeSnapshot{});
    return;
  }
  term_ = term;
  progress_id_ = progress_id;
  if (progress_id == 0) finish();
}

void SnapshotSender::tick() {
  for (auto& [where, pause] : pauses_)
    if (pause.ticks_left > 0) --pause.ticks_left;
  // However long the host takes to make the file, it will say when it is there.
  if (!active() || state_ == State::making) return;
  ++ticks_since_sent_;
  for (SentChunk& chunk : in_flight_) ++chunk.age_ticks;
  const std::uint64_t patience_ticks =
      next_waiting() == waiting_.end() ? give_up_ticks_
                                       : questions_while_others_wait * pacing_.timeout_ticks();
  if (++ticks_since_progress_ > patience_ticks) return fail();
  if (state_ == State::streaming && !reading_ && ticks_since_sent_ >= pacing_.resend_ticks()) {
    COVER(snapshot_chunk_resent);
    pacing_.on_timeout();
    in_flight_.clear();
    read_next();
  }
  // This message is small, so it is repeated without a backoff.
  if (state_ == State::installing && ticks_since_sent_ >= resend_ticks_) {
    ticks_since_sent_ = 0;
    messages_.push_back({self_, peer_, term_, InstallSnapshot{meta_, progress_id_}});
  }
}

void SnapshotSender::on_made(std::optional<SnapshotMeta> meta, std::uint64_t total_bytes) {
  if (state_ != State::making) return;
  if (std::exchange(abandoned_, false)) {
    work_.push_back(DropSnapshot{});
    state_ = State::idle;
    return;
  }
  if (!meta) {
    // There is no file, and nothing more to be heard of it.
    failed_ = peer_;
    state_ = State::idle;
    return pause(self_);
  }
  meta_ = std::move(*meta);
  total_bytes_ = total_bytes;
  state_ = State::streaming;
  ticks_since_progress_ = 0;
  pacing_.restart();
  read_next();
}

void SnapshotSender::read_next() {
  const std::uint64_t offset = in_flight_.empty() ? offset_ : in_flight_.back().end;
  const auto left = total_bytes_ - offset;
  if (reading_ == offset || left == 0 || in_flight_.size() >= pacing_.window_chunks()) return;
  reading_ = offset;
  work_.push_back(ReadSnapshot{
      offset, static_cast<std::size_t>(std::min<std::uint64_t>(left, pacing_.chunk_bytes()))});
}

void SnapshotSender::on_read(std::uint64_t offset, std::optional<base::SharedBytes> data) {
  // A read from before the receiver went back is of no use; another one is under way.
  if (state_ != State::streaming || reading_ != offset) return;
  reading_.reset();
  if (!data) return fail();
  ticks_since_sent_ = 0;
  SnapshotChunk chunk{meta_, progress_id_, offset, total_bytes_, base::crc32c(**data), *data};
  messages_.push_back({self_, peer_, term_, std::move(chunk)});
  in_flight_.push_back({offset + (*data)->size(), 0});
  read_next();
}

void SnapshotSender::on_response(NodeId from, const SnapshotChunkResponse& response) {
  if (state_ != State::streaming && state_ != State::installing) return;
  if (from != peer_ || response.last != meta_.last) return;
  if (response.rejected) return fail();
  if (response.next_offset > total_bytes_) return;
  // The receiver has it all, and is still installing it.
  if (state_ == State::installing && response.next_offset == offset_) ticks_since_progress_ = 0;
  // An answer to a repeated chunk says nothing new; one that goes back means the receiver lost it.
  if (response.next_offset == offset_) return;
  if (response.next_offset < offset_) in_flight_.clear();
  if (response.next_offset == 0) pacing_.restart();
  offset_ = response.next_offset;
  for (; !in_flight_.empty() && in_flight_.front().end <= offset_; in_flight_.pop_front())
    if (in_flight_.front().end == offset_) pacing_.on_acknowledged(in_flight_.front().age_ticks);
  state_ = State::streaming;
  ticks_since_sent_ = ticks_since_progress_ = 0;
  if (offset_ < total_bytes_) return read_next();
  state_ = State::installing;
  reading_.reset();
  messages_.push_back({self_, peer_, term_, InstallSnapshot{meta_, progress_id_}});
}

bool SnapshotSender::on_appended(NodeId from, const AppendEntriesResponse& response) {
  if (state_ != State::installing || from != peer_ || response.rejected) return false;
  if (response.progress_id != progress_id_ || response.index < meta_.last.index) return false;
  finish();
  pauses_.erase(from);
  pauses_.erase(self_);
  return true;
}

void SnapshotSender::finish() {
  if (!active()) return;
  // Two files at once would be mixed up: the next transfer waits until the host has made this one.
  abandoned_ = state_ == State::making;
  if (abandoned_) return;
  work_.push_back(DropSnapshot{});
  state_ = State::idle;
}

void SnapshotSender::fail() {
  failed_ = peer_;
  finish();
  pause(peer_);
}

void SnapshotSender::pause(NodeId where) {
  Pause& pause = pauses_[where];
  pause.ticks_left = std::max(pause.next_ticks, resend_ticks_);
  pause.next_ticks = std::min(2 * pause.ticks_left, give_up_ticks_);
}

// ---- SnapshotReceiver ----

void SnapshotReceiver::on_chunk(NodeId from, const SnapshotChunk& chunk, bool wanted) {
  if (!wanted) {
    messages_.push_back({self_, from, Term(), SnapshotChunkResponse{chunk.meta.last, 0, true}});
    return;
  }
  if (base::crc32c(*chunk.data) != chunk.crc) return;  // sent again after a while
  if (chunk.offset > chunk.total_bytes || chunk.data->size() > chunk.total_bytes - chunk.offset)
    return;  // the codec lets none such in
  const bool is_same_state = state_ != State::idle && last_ == chunk.meta.last &&
                             total_bytes_ == chunk.total_bytes;
  if (is_same_state && state_ == State::complete) {
    from_ = from;
    return answer(false);
  }
  // Files of the same state are not the same bytes, also where they are of the same size: those of
  // another leader, or of another try, which begins at 0, must not be mixed.
  const bool is_same_transfer =
      is_same_state && from_ == from && progress_id_ == chunk.progress_id;
  if (is_same_transfer && (state_ == State::beginning || state_ == State::writing)) {
    const bool is_next = chunk.offset == held_.back().offset + held_.back().data->size();
    if (is_next && !chunk.data->empty() && held_.size() < ChunkPacing::window_chunks_max)
      held_.push_back({chunk.offset, chunk.data});
    return;
  }
  if (!is_same_transfer || chunk.offset == 0) {
    if (chunk.offset != 0 || chunk.data->empty()) {
      // The sender goes on with a transfer that this process does not know: begin anew.
      messages_.push_back({self_, from, Term(), SnapshotChunkResponse{chunk.meta.last, 0, false}});
      return;
    }
    from_ = from;
    progress_id_ = chunk.progress_id;
    last_ = chunk.meta.last;
    total_bytes_ = chunk.total_bytes;
    next_offset_ = 0;
    state_ = State::beginning;
    held_ = {WriteChunk{chunk.offset, chunk.data}};
    work_.push_back(BeginReceive{total_bytes_});
    return;
  }
  if (chunk.offset != next_offset_ || next_offset_ + chunk.data->size() > total_bytes_)
    return answer(false);
  held_ = {WriteChunk{chunk.offset, chunk.data}};
  write_next();
}

void SnapshotReceiver::write_next() {
  state_ = State::writing;
  work_.push_back(held_.front());
}

void SnapshotReceiver::on_begun(bool ok) {
  if (state_ != State::beginning) return;
  if (!ok) {
    state_ = State::idle;
    return answer(true);
  }
  write_next();
}

void SnapshotReceiver::on_written(bool ok) {
  if (state_ != State::writing) return;
  if (!ok) {
    state_ = State::idle;
    return answer(true);
  }
  next_offset_ += held_.front().data->size();
  held_.pop_front();
  state_ = next_offset_ == total_bytes_ ? State::complete : State::receiving;
  if (!held_.empty()) write_next();
  answer(false);
}

void SnapshotReceiver::tell_missing(NodeId from, const InstallSnapshot& install) {
  const bool is_under_way = state_ != State::idle && from_ == from &&
                            last_ == install.meta.last && progress_id_ == install.progress_id;
  if (is_under_way) return answer(false);
  messages_.push_back({self_, from, Term(), SnapshotChunkResponse{install.meta.last, 0, false}});
}

void SnapshotReceiver::on_committed(Index commit) {
  if (state_ == State::idle || commit < last_.index) return;
  state_ = State::idle;
  held_.clear();
  work_.push_back(DropReceived{});
}

void SnapshotReceiver::answer(bool rejected) {
  messages_.push_back(
      {self_, from_, Term(), SnapshotChunkResponse{last_, next_offset_, rejected}});
}

}  // namespace raft
