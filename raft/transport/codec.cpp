#include "raft/transport/codec.hpp"

#include <algorithm>
#include <limits>

#include "base/assert.hpp"
#include "base/codec.hpp"
#include "base/crc32c.hpp"

namespace raft {

namespace {

constexpr std::uint8_t format_version = 1;

bool fits(const base::SharedBytes& data) { return data->size() <= data_bytes_max; }

// What is beyond a limit is neither sent nor taken from others.
struct WithinLimits {
  bool operator()(const auto&) const { return true; }
  bool operator()(const AppendEntries& body) const {
    return body.entries.size() <= message_elements_max &&
           std::ranges::all_of(body.entries, [](const Entry& one) { return fits(one.data); });
  }
  bool operator()(const ForwardProposals& body) const {
    return body.proposals.size() <= message_elements_max &&
           std::ranges::all_of(body.proposals, [](const auto& one) { return fits(one.command); });
  }
  bool operator()(const ForwardRefused& body) const {
    return body.ids.size() <= message_elements_max;
  }
  bool operator()(const SnapshotChunk& body) const { return fits(body.data); }
  bool operator()(const HostMessage& body) const { return fits(body.data); }
  bool operator()(const SilentMembers& body) const { return body.nodes.size() <= members_max; }
  bool operator()(const ChangeMembersRequest& body) const {
    return body.address.size() <= address_bytes_max;
  }
};

// Refuses too many before there is memory for them.
template <class T>
void get_elements(base::Decoder& in, std::vector<T>& elements) {
  if (base::Decoder(in).varint() > message_elements_max) return in.fail();
  base::get(in, elements);
}

}  // namespace

// ---- what is not written field by field, or checked beyond its fields ----

void put(base::Encoder& out, const Configuration& configuration) {
  out.string(encode(configuration));
}
void get(base::Decoder& in, Configuration& configuration) {
  std::optional<Configuration> read = decode_configuration(in.string());
  if (!read) return in.fail();
  configuration = *std::move(read);
}

void get(base::Decoder& in, std::vector<Entry>& entries) { get_elements(in, entries); }
void get(base::Decoder& in, std::vector<Proposal>& proposals) { get_elements(in, proposals); }
void get(base::Decoder& in, std::vector<ProposalId>& ids) { get_elements(in, ids); }

void put(base::Encoder& out, const AppendEntries& body) {
  Index index = body.previous.index;
  for (const Entry& entry : body.entries)
    ASSERT_MSG(entry.index == ++index, "entries of a message must be contiguous");
  put_fields(out, body);
}
void get(base::Decoder& in, AppendEntries& body) {
  get_fields(in, body);
  Index index = body.previous.index;
  if (body.entries.size() > std::numeric_limits<std::uint64_t>::max() - index.value()) in.fail();
  for (Entry& entry : body.entries) entry.index = ++index;
}

void get(base::Decoder& in, SnapshotChunk& body) {
  get_fields(in, body);
  if (!in.ok()) return;
  if (body.offset > body.total_bytes || body.data->size() > body.total_bytes - body.offset ||
      base::crc32c(*body.data) != body.crc)
    in.fail();
}

void get(base::Decoder& in, ChangeMembersRequest& body) {
  get_fields(in, body);
  if (!body.node_id && body.action != MemberAction::lead) in.fail();
}

bool encode(const Message& message, base::Bytes& out) {
  ASSERT(message.from && message.to);
  if (!std::visit(WithinLimits(), message.body)) return false;
  const std::size_t before = out.size();
  base::Encoder encoder(format_version, std::move(out));
  encoder.u8(format_version);
  encoder.u8(static_cast<std::uint8_t>(1 + message.body.index()));
  encoder.u64(message.from.value());
  encoder.u64(message.to.value());
  put(encoder, message.term);
  put_alternative(encoder, message.body);
  out = encoder.take();
  if (encoder.ok() && out.size() - before <= frame_bytes_max) return true;
  out.resize(before);
  return false;
}

std::optional<Message> decode(base::BytesView bytes) {
  base::Decoder in(bytes, format_version);
  if (in.u8() != format_version) return std::nullopt;
  const std::uint8_t type = in.u8();
  std::optional<Message> message(std::in_place);
  message->from = NodeId{in.u64()};
  message->to = NodeId{in.u64()};
  get(in, message->term);
  if (!message->from || !message->to) return std::nullopt;
  get_alternative(in, type - std::size_t{1}, message->body);
  if (!in.at_end() || !std::visit(WithinLimits(), message->body)) message.reset();
  return message;
}

}  // namespace raft
