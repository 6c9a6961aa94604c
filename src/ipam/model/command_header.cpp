#include "ipam/model/command_header.hpp"

#include "base/assert.hpp"

namespace ipam {
namespace {

constexpr CommandVersion version_with_groups_and_messages = 4;
constexpr CommandVersion version_with_tagged_header = 5;

// No positional header begins with this byte, because no command has the kind 0.
constexpr std::uint8_t tagged_header_mark = 0;
constexpr std::uint8_t end_of_header = 0;

constexpr std::uint8_t precondition_flag = 128;
constexpr std::uint8_t token_flag = 64;
constexpr std::uint8_t positional_kind_mask = 63;

// Tags are stored, so never reuse one. Visit a new field only in the versions that have it.
void visit_tagged_fields(auto& command, auto visit) {
  visit(1, command.idempotency);
  visit(2, command.precondition);
  visit(3, command.token);
  visit(4, command.groups);
  visit(5, command.message);
}

bool is_omitted(const IdempotencyKey& idempotency) { return idempotency.key.empty(); }
template <class Field>
bool is_omitted(const Field& field) {
  return field == Field();
}

std::uint64_t get_tagged_header(base::Decoder& in, Command& command) {
  const std::uint64_t kind = in.varint();
  get(in, command.actor);
  std::uint8_t next = in.u8();
  visit_tagged_fields(command, [&](std::uint8_t tag, auto& field) {
    if (next != tag) return;
    get(in, field);
    if (is_omitted(field)) in.fail();
    next = in.u8();
  });
  if (next != end_of_header || in.version() < version_with_tagged_header) in.fail();
  return kind;
}

void get_positional_fields(base::Decoder& in, std::uint8_t flags, Command& command) {
  get(in, command.actor);
  get(in, command.idempotency);
  if ((flags & precondition_flag) != 0) get(in, command.precondition.emplace());
  if ((flags & token_flag) == 0) return;
  get(in, command.token);
  if (command.token) return;
  if (in.version() < version_with_groups_and_messages) in.fail();
  get(in, command.token);
  get(in, command.groups);
  if (!command.groups.empty()) return;
  get(in, command.groups);
  get(in, command.message);
  if (command.message.empty()) in.fail();
}

}  // namespace

void put_header(base::Encoder& out, std::uint64_t kind, const Command& command) {
  ASSERT(out.version() >= version_with_tagged_header);
  out.u8(tagged_header_mark);
  out.varint(kind);
  put(out, command.actor);
  visit_tagged_fields(command, [&](std::uint8_t tag, const auto& field) {
    if (is_omitted(field)) return;
    out.u8(tag);
    put(out, field);
  });
  out.u8(end_of_header);
}

std::uint64_t get_header(base::Decoder& in, Command& command) {
  const std::uint8_t first = in.u8();
  if (first == tagged_header_mark) return get_tagged_header(in, command);
  // Development builds of 1.3.0 also wrote positional headers in version 5.
  if (in.version() > version_with_tagged_header) in.fail();
  get_positional_fields(in, first, command);
  return first & positional_kind_mask;
}

}  // namespace ipam
