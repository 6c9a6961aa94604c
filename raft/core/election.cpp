// Elections: Raft §5.2 and §5.4.1, pre-vote and check-quorum of the thesis §9.6 and §6.2.
#include <algorithm>

#include "base/assert.hpp"
#include "raft/core/node.hpp"

namespace raft {
namespace {

// Returns true if this data directory was in the last joint configuration up to `commit`. A
// leader commits its own removal, so after a restart only its log shows that it was a member.
bool was_outgoing_voter(const Log& log, Index commit, NodeId id, std::uint64_t incarnation) {
  for (Index index = commit; index >= log.first_index(); index = index - 1) {
    if (log.at(index).kind != EntryKind::configuration) continue;
    const auto configuration = decode_configuration(*log.at(index).data);
    ASSERT(configuration);
    if (!configuration->joint) continue;
    const auto self = configuration->members.find(id);
    return self != configuration->members.end() && self->second.incarnation == incarnation;
  }
  return false;
}

}  // namespace

void RaftCore::reset_election_timer() {
  election_elapsed_ticks_ = 0;
  election_deadline_ticks_ = static_cast<unsigned>(
      random_.between(options_.election_timeout_ticks, 2 * options_.election_timeout_ticks - 1));
  if (reluctant_) election_deadline_ticks_ += 2 * options_.election_timeout_ticks;
}

// A node that knows of no configuration was never a voter, or its disk was wiped and it does not
// know how it voted and what it acknowledged: members of long ago could otherwise elect one
// another.
// Nor may one whose data directory is not the one that the members know: it was wiped since.
bool RaftCore::may_vote() const {
  if (stands_aside_) return false;
  const auto& members = membership_.current().members;
  if (members.empty()) return false;
  const auto self = members.find(id());
  return self == members.end() || is_of(self->second, options_.process);
}

void RaftCore::stand_aside() {
  if (std::exchange(stands_aside_, true)) return;
  const bool led = is_leader();
  become_follower(term_, NodeId());
  if (led) note_role(RoleEvent::leads_no_more, RoleCause::set_back, NodeId());
}

// Whoever can be elected has all that is committed: a healthy cluster does not notice this.
void RaftCore::on_committed_elsewhere(const LogPosition& position) {
  if (up_to_date(log_.last(), position) || up_to_date(lost_, position)) return;
  lost_ = position;
}

// Stickiness (thesis §4.2.3): a node that hears from a leader helps nobody to replace it.
bool RaftCore::hears_leader() const {
  if (is_leader()) return true;
  return leader_ && !leader_connection_broken_ &&
         election_elapsed_ticks_ < options_.election_timeout_ticks;
}

void RaftCore::tick_election() {
  ++election_elapsed_ticks_;
  if (election_ticks_left() > 0) return;
  campaign(false);
}

void RaftCore::on_peer_disconnected(NodeId peer) {
  if (auto* progress = progress_of(peer)) progress->disconnected = true;
  if (is_leader() || !peer || peer != leader_) return;
  leader_connection_broken_ = true;
  if (reluctant_) return;
  // All followers notice this at once, so they take turns in the order of their ids. A turn leaves
  // time for a pre-vote and a vote request to reach the next follower.
  unsigned wait = 1;
  for (const auto& [other, member] : membership_.current().members)
    if (other < id() && other != peer && !member.learner()) wait += 2 * options_.heartbeat_ticks;
  election_deadline_ticks_ = std::min(election_deadline_ticks_, election_elapsed_ticks_ + wait);
}

void RaftCore::on_bytes_arriving(NodeId peer) {
  if (auto* progress = progress_of(peer)) {
    progress->recently_active = true;
    progress->ticks_since_heard = 0;
  } else if (!is_leader() && peer && peer == leader_) {
    heard_from_leader(peer);
    send(peer, HeartbeatResponse{});
  }
}

// REQUIRES: before the timer is reset.
RoleChange RaftCore::campaign_reason() const {
  const auto because = [&](RoleCause cause) {
    return RoleChange{RoleEvent::campaigns, cause, term_, leader_, election_elapsed_ticks_};
  };
  if (has_quorum(membership_.current(), [&](NodeId voter) { return voter == this->id(); }))
    return because(RoleCause::only_voter);
  if (leader_connection_broken_) return because(RoleCause::leader_disconnected);
  if (leader_) return because(RoleCause::leader_silent);
  return because(heard_a_leader_ ? RoleCause::no_leader : RoleCause::started);
}

void RaftCore::note_role(RoleEvent event, RoleCause cause, NodeId peer, unsigned ticks) {
  if (role_changes_.size() == role_changes_max) role_changes_.pop_front();
  role_changes_.push_back({event, cause, term_, peer, ticks});
}

void RaftCore::campaign(bool transfer) {
  const RoleChange reason = campaign_reason();
  reset_election_timer();
  // A configuration without this node that is not committed may be known here alone: then nobody
  // else can be elected to commit it (thesis §4.2.2).
  const bool may_lead =
      membership_.current().is_voter(id()) || membership_.at(commit_).is_voter(id());
  if (!may_lead || !may_vote() || !up_to_date(log_.last(), lost_)) {
    // Who may not lead forgets a leader that it has not heard from. Its question is for the answer
    // that it is no member any more (tell_if_removed); a grant would find no candidate.
    leader_ = NodeId();
    request_votes(term_ + 1, true, false);
    return;
  }
  if (!transfer && !campaign_reason_) {
    campaign_reason_ = reason;
    note_role(reason.event, reason.cause, reason.peer, reason.ticks);
  }
  if (transfer)
    begin_vote(true);
  else
    begin_pre_vote();
}

void RaftCore::begin_pre_vote() {
  leader_ = NodeId();
  PreCandidate candidate;
  candidate.votes[id()] = true;
  if (const auto* timed_out = std::get_if<Candidate>(&role_)) candidate.candidacy = *timed_out;
  if (const auto* same = std::get_if<PreCandidate>(&role_)) candidate.candidacy = same->candidacy;
  role_ = std::move(candidate);
  request_votes(term_ + 1, true, false);
  count_votes();
}

// A new cluster has no earlier terms, and a sole voter has no peers whose entries could mix in.
std::uint64_t RaftCore::draw_term_step(bool transfer) {
  if (options_.cold_term_step_max == 1 || heard_a_leader_ || transfer ||
      log_.last_index() == Index() || membership_.current().voter_count() == 1)
    return 1;
  return random_.between(2, options_.cold_term_step_max);
}

void RaftCore::begin_vote(bool transfer) {
  term_ = term_ + draw_term_step(transfer);
  vote_ = id();
  matched_ = Index();
  leader_ = NodeId();
  leader_connection_broken_ = false;
  Candidate candidate;
  candidate.transfer = transfer;
  role_ = std::move(candidate);
  reset_election_timer();
  request_votes(term_, false, transfer);
  // The own vote counts only once it is durable, like everybody else's.
  send_after_persist(id(), RequestVoteResponse{false, true});
}

void RaftCore::request_votes(Term term, bool pre_vote, bool transfer) {
  for (const auto& [peer, member] : membership_.current().members) {
    if (peer == id() || member.learner()) continue;
    Message message{id(), peer, term, RequestVote{log_.last(), pre_vote, transfer},
                    options_.process};
    (pre_vote ? messages_ : messages_after_persist_).push_back(std::move(message));
  }
}

bool RaftCore::is_bootstrapping() const {
  return options_.founders_all_vote && log_.last_index() == Index();
}

// The first entry of a new cluster records the data directories that elected its leader. A node
// whose log is not empty needs only a majority, so it must be able to recognize a wiped voter. The
// voters do not change, so this configuration need not wait for a commit in the leader's term.
// REQUIRES: this node is a candidate that has won.
std::optional<Configuration> RaftCore::first_configuration() const {
  if (!is_bootstrapping()) return std::nullopt;
  Configuration first = membership_.current();
  if (first.voter_count() == 1) return std::nullopt;
  for (const auto& [voter, incarnation] : std::get<Candidate>(role_).incarnations)
    first.members.at(voter).incarnation = incarnation;
  return first;
}

void RaftCore::count_votes() {
  auto* pre_candidate = std::get_if<PreCandidate>(&role_);
  auto* candidate = std::get_if<Candidate>(&role_);
  const auto& votes = pre_candidate != nullptr ? pre_candidate->votes : candidate->votes;
  const auto answer = [&votes](NodeId voter, bool unknown) {
    const auto it = votes.find(voter);
    return it == votes.end() ? unknown : it->second;
  };
  const Configuration& configuration = membership_.current();
  const bool founds = is_bootstrapping();
  const auto wins = [&](bool unknown) {
    const auto granted = [&](NodeId voter) { return answer(voter, unknown); };
    if (!founds) return has_quorum(configuration, granted);
    return std::all_of(
        configuration.members.begin(), configuration.members.end(),
        [&](const auto& member) { return member.second.learner() || granted(member.first); });
  };
  if (wins(false)) {
    if (pre_candidate != nullptr)
      begin_vote(false);
    else
      become_leader();
    return;
  }
  if (!wins(true)) become_follower(term_, NodeId());
}

void RaftCore::handle(NodeId from, Term term, const RequestVote& request) {
  const bool not_voted = vote_ == from || (!vote_ && !leader_);
  const bool as_good =
      up_to_date(request.last_log, log_.last()) && up_to_date(request.last_log, lost_);
  const bool grant = may_vote() && as_good &&
                     (request.pre_vote ? term > term_ || not_voted : not_voted && !is_leader());
  if (grant && !request.pre_vote) {
    vote_ = from;
    reset_election_timer();
    send_after_persist(from, RequestVoteResponse{false, true});
  } else {
    send_with_term(from, grant ? term : term_, RequestVoteResponse{request.pre_vote, grant});
  }
}

void RaftCore::handle(NodeId from, const ProcessInfo& voter,
                      const RequestVoteResponse& response) {
  const auto member = membership_.current().members.find(from);
  if (member == membership_.current().members.end() || !is_of(member->second, voter)) return;
  if (!continue_candidacy(from, response)) return;
  auto* pre_candidate = std::get_if<PreCandidate>(&role_);
  auto* candidate = std::get_if<Candidate>(&role_);
  if (response.pre_vote ? pre_candidate == nullptr : candidate == nullptr) return;
  auto& votes = response.pre_vote ? pre_candidate->votes : candidate->votes;
  votes.emplace(from, response.granted);
  if (!response.pre_vote) candidate->incarnations.emplace(from, voter.incarnation);
  count_votes();
}

// A new term would discard the votes that are still being written, and on slow disks no election
// would ever end. A timed-out election therefore resumes when a vote arrives, and a voter that owes
// its response is asked again before its pre-vote counts. Returns true if `response` is to be
// counted. (Rejected: doubling the timeout. It wastes several terms, needs a limit, and delays the
// election after a network failure.)
bool RaftCore::continue_candidacy(NodeId voter, const RequestVoteResponse& response) {
  auto* waiting = std::get_if<PreCandidate>(&role_);
  if (waiting == nullptr || !waiting->candidacy || waiting->candidacy->votes.contains(voter))
    return true;
  if (response.pre_vote) {
    if (response.granted) send_after_persist(voter, RequestVote{log_.last(), false, false});
    return !response.granted;
  }
  if (response.granted && !lacks_entries())
    role_ = Candidate(*waiting->candidacy);
  else
    waiting->candidacy->votes.emplace(voter, false);
  return true;
}

void RaftCore::handle(NodeId from, const TimeoutNow&) {
  if (is_leader()) return;
  campaign_reason_ = {RoleEvent::campaigns, RoleCause::asked_by_leader, term_, from, 0};
  note_role(RoleEvent::campaigns, RoleCause::asked_by_leader, from);
  campaign(true);
}

// One that was added by an entry that was never committed was not removed: that entry went with the
// leader that had it, and the node waits to be added.
void RaftCore::handle(NodeId, const NotMember& message) {
  const bool was_member = membership_.at(commit_).contains(id());
  const LogPosition& known = membership_.current_position();
  if (membership_.current().contains(id())) {
    if (was_member && !up_to_date(known, message.as_of)) removed_ = true;
  } else if (up_to_date(message.as_of, known)) {
    if (was_member || was_outgoing_voter(log_, commit_, id(), options_.process.incarnation))
      removed_ = true;
  }
}

void RaftCore::become_follower(Term term, NodeId leader) {
  ASSERT(term >= term_);
  if (auto* was_leader = leader_role()) fail_reads(*was_leader);
  if (term > term_) {
    term_ = term;
    vote_ = NodeId();
    matched_ = Index();
  }
  const bool new_leader = leader != leader_;
  leader_ = leader;
  if (leader) {
    heard_a_leader_ = true;
    settled_term_ = term_;
    campaign_reason_.reset();
  }
  if (new_leader) leader_connection_broken_ = false;
  // A short wait, of a node that has just started or has just lost its leader, is over.
  if (new_leader && leader) reset_election_timer();
  if (!std::holds_alternative<Follower>(role_)) {
    role_ = Follower{};
    reset_election_timer();
  }
}

void RaftCore::heard_from_leader(NodeId leader) {
  become_follower(term_, leader);
  if (std::exchange(leader_connection_broken_, false)) reset_election_timer();
  election_elapsed_ticks_ = 0;
}

void RaftCore::become_leader() {
  ASSERT(std::holds_alternative<Candidate>(role_));
  const auto first = first_configuration();
  leader_ = id();
  Leader leader;
  leader.term_start = log_.last_index() + 1;
  for (Index index = commit_ + 1; index <= log_.last_index(); ++index)
    leader.uncommitted_bytes += log_.at(index).data->size();
  role_ = std::move(leader);
  on_configuration_changed();  // a record for each member
  if (first)
    append_configuration(*first);
  else
    append_as_leader(EntryKind::noop, base::share({}));
  const RoleChange why = std::exchange(campaign_reason_, std::nullopt).value_or(RoleChange());
  heard_a_leader_ = true;
  settled_term_ = term_;
  note_role(RoleEvent::leads, why.cause, why.peer, why.ticks);
}

// Raft §5.1. False where the message must not be looked at any further.
bool RaftCore::accept_term(const Message& message) {
  const auto* vote = std::get_if<RequestVote>(&message.body);
  const auto* vote_response = std::get_if<RequestVoteResponse>(&message.body);
  if (vote != nullptr) tell_if_removed(message.from);
  if (vote != nullptr && !vote->leadership_transfer && message.term > term_ && hears_leader() &&
      leader_ != message.from)
    return false;
  if (message.term < term_) {
    answer_lower_term(message);
    return false;
  }
  if (message.term == term_) return true;
  if (vote != nullptr && vote->pre_vote) return true;
  if (vote_response != nullptr && vote_response->pre_vote && vote_response->granted) {
    // A grant names the term that was asked for.
    return std::holds_alternative<PreCandidate>(role_) && message.term == term_ + 1;
  }
  const bool from_leader = std::holds_alternative<AppendEntries>(message.body) ||
                           std::holds_alternative<Heartbeat>(message.body) ||
                           std::holds_alternative<InstallSnapshot>(message.body);
  const auto* leader = leader_role();
  const bool led = leader != nullptr;
  const bool handed_over = led && leader->transfer_target == message.from;
  become_follower(message.term, from_leader ? message.from : NodeId());
  if (led)
    note_role(RoleEvent::leads_no_more,
              handed_over ? RoleCause::handed_over : RoleCause::higher_term, message.from);
  return true;
}

// A sender of an earlier term must learn of ours, or it would neither lead nor follow for ever
// (tests/simulation/scenarios, 05).
void RaftCore::answer_lower_term(const Message& message) {
  if (const auto* vote = std::get_if<RequestVote>(&message.body))
    send(message.from, RequestVoteResponse{vote->pre_vote, false});
  else if (std::holds_alternative<AppendEntries>(message.body) ||
           std::holds_alternative<Heartbeat>(message.body) ||
           std::holds_alternative<InstallSnapshot>(message.body))
    send(message.from, HeartbeatResponse{});
}

}  // namespace raft
