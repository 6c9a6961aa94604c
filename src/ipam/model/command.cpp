#include "ipam/model/command.hpp"

#include "base/codec.hpp"
#include "ipam/model/binary.hpp"
#include "ipam/model/command_header.hpp"
#include "ipam/model/versions.hpp"

namespace ipam {

namespace {

// Beside the status of an update, where few have a prefix.
constexpr std::uint8_t has_prefix = 128;
enum class NetworkReference : std::uint8_t {
  by_id = 0,
  by_prefix = 1,
  by_prefix_in_vrf = 2,
  by_id_in_vrf = 3,
};
// In the place of the family, which is 4 or 6: what few networks have comes before the prefix, the
// VRF or the VRF and the extras.
constexpr std::uint8_t vrf_before_prefix = 0;
constexpr std::uint8_t extras_before_prefix = 1;

// 1 + the index in CommandBody, for which values are never used again.
std::uint64_t kind_of(const CommandBody& body) { return 1 + body.index(); }
template <class Body>
constexpr std::uint64_t kind_of() {
  return 1 + CommandBody::index_of<Body>();
}

constexpr CommandVersion version_with_more_roles = 4;
constexpr CommandVersion version_with_later_objects = 4;

bool is_known_in(unsigned version, const CommandBody& body) {
  if (const auto* token = std::get_if<CreateToken>(&body); token && token->role > Role::admin)
    return version >= version_with_more_roles;
  // The kinds before CreateVlan are encoded in every version if all their fields are empty.
  return version >= traits_of(body).since || kind_of(body) < kind_of<CreateVlan>();
}

bool is_known_in(unsigned version, const Reference& reference) {
  if (reference.into == OperationField::like) return rules_of(version).networks_have_models;
  if (reference.into == OperationField::twin_of) return rules_of(version).has_twins;
  return rules_of(version).has_vlans_and_labels || reference.into != OperationField::vlan;
}

}  // namespace

// ---- what is written otherwise than field by field ----

// u8 0 and the id, or u8 1 and the name.
void put(base::Encoder& out, const VrfReference& vrf) {
  out.u8(static_cast<std::uint8_t>(vrf.index()));
  put_alternative(out, vrf);
}
void get(base::Decoder& in, VrfReference& vrf) { get_alternative(in, in.u8(), vrf); }

// Where the default one is not written.
static void get_other_vrf(base::Decoder& in, VrfReference& vrf) {
  get(in, vrf);
  if (vrf == VrfReference(vrf_default)) in.fail();
}

// Whether it is the id, and that or the name.
void put(base::Encoder& out, const TokenReference& token) {
  out.boolean(token.index() == 0);
  put_alternative(out, token);
}
void get(base::Decoder& in, TokenReference& token) {
  get_alternative(in, in.boolean() ? 0 : 1, token);
}

void put(base::Encoder& out, const CreateNetwork& command) {
  const bool is_in_default = command.vrf == VrfReference(vrf_default);
  if (command.extras || !is_in_default) {
    out.u8(command.extras ? extras_before_prefix : vrf_before_prefix);
    put(out, command.vrf);
    if (command.extras) put(out, *command.extras);
  }
  put_fields(out, command);
}
void get(base::Decoder& in, CreateNetwork& command) {
  base::Decoder ahead = in;
  const std::uint8_t first = ahead.u8();
  if (ahead.ok() && (first == vrf_before_prefix || first == extras_before_prefix)) {
    in = ahead;
    if (first == vrf_before_prefix) {
      get_other_vrf(in, command.vrf);
    } else {
      get(in, command.vrf);
      NetworkExtras extras;
      get(in, extras);
      command.extras = std::move(extras);
      if (!command.extras) in.fail();
    }
  }
  get_fields(in, command);
}

void put(base::Encoder& out, const Allocate& command) {
  const bool by_id = std::holds_alternative<NetworkId>(command.network);
  const bool is_in_default = command.vrf == VrfReference(vrf_default);
  const NetworkReference reference =
      by_id ? (is_in_default ? NetworkReference::by_id : NetworkReference::by_id_in_vrf)
            : (is_in_default ? NetworkReference::by_prefix : NetworkReference::by_prefix_in_vrf);
  out.u8(static_cast<std::uint8_t>(reference));
  put_alternative(out, command.network);
  if (!is_in_default) put(out, command.vrf);
  put_fields(out, command);
}
void get(base::Decoder& in, Allocate& command) {
  const auto reference = static_cast<NetworkReference>(in.u8());
  if (reference > NetworkReference::by_id_in_vrf) in.fail();
  const bool by_id =
      reference == NetworkReference::by_id || reference == NetworkReference::by_id_in_vrf;
  get_alternative(in, by_id ? 0 : 1, command.network);
  if (reference >= NetworkReference::by_prefix_in_vrf) get_other_vrf(in, command.vrf);
  get_fields(in, command);
}

void put(base::Encoder& out, const StatusAndPrefix<const std::optional<NetworkStatus>,
                                                   const std::optional<Prefix>>& field) {
  out.u8(static_cast<std::uint8_t>(field.status.value_or(NetworkStatus())) |
         (field.prefix ? has_prefix : std::uint8_t{0}));
  if (field.prefix) put(out, *field.prefix);
}
void get(base::Decoder& in,
         StatusAndPrefix<std::optional<NetworkStatus>, std::optional<Prefix>>& field) {
  const std::uint8_t byte = in.u8();
  const auto status = static_cast<NetworkStatus>(byte & ~has_prefix);
  if (status != NetworkStatus()) field.status = status;
  if (field.status && !is_valid(status)) in.fail();
  if (byte & has_prefix) get(in, field.prefix.emplace());
}

void put(base::Encoder& out, const Reference& reference) {
  put_fields(out, reference);
  if (!is_known_in(out.version(), reference)) out.fail();
}
void get(base::Decoder& in, Reference& reference) {
  get_fields(in, reference);
  if (reference.operation >= operations_max || !is_known_in(in.version(), reference)) in.fail();
}

// Each version is of the kind of the id.
static void put_version(base::Encoder& out, const ObjectId& id,
                        const std::optional<PlanObject>& version) {
  out.boolean(version.has_value());
  if (!version) return;
  if (object_id_of(*version).kind != id.kind) out.fail();
  put_alternative(out, *version);
}
static void get_version(base::Decoder& in, const ObjectId& id, std::optional<PlanObject>& version) {
  if (in.boolean()) get_alternative(in, static_cast<std::size_t>(id.kind) - 1, version.emplace());
}

void put(base::Encoder& out, const Reversal& reversal) {
  put(out, reversal.id);
  put(out, reversal.if_revision);
  put_version(out, reversal.id, reversal.earlier);
  if (out.version() >= version_with_later_objects)
    put_version(out, reversal.id, reversal.later);
  else if (reversal.later)
    out.fail();
}
void get(base::Decoder& in, std::vector<Reversal>& reversals) {
  const std::size_t count = in.count(4);
  if (count > undo_objects_max) return in.fail();
  for (std::size_t left = count; left > 0 && in.ok(); --left) {
    Reversal& reversal = reversals.emplace_back();
    get(in, reversal.id);
    get(in, reversal.if_revision);
    get_version(in, reversal.id, reversal.earlier);
    if (in.version() >= version_with_later_objects)
      get_version(in, reversal.id, reversal.later);
  }
}

// u8 kind, and the object.
void put(base::Encoder& out, const PlanObject& object) {
  put(out, object_id_of(object).kind);
  put_alternative(out, object);
}
void get(base::Decoder& in, std::vector<PlanObject>& objects) {
  const std::size_t count = in.count(4);
  if (count > undo_objects_max) return in.fail();
  for (std::size_t left = count; left > 0 && in.ok(); --left)
    get_alternative(in, in.u8() - std::size_t{1}, objects.emplace_back());
}

void put(base::Encoder& out, const Operation& operation) {
  out.varint(kind_of(operation.body));
  put_alternative(out, operation.body);
  put(out, operation.references);
  put(out, base::since(3, operation.if_revision));
  if (!is_known_in(out.version(), operation.body)) out.fail();
}
void get(base::Decoder& in, Operation& operation) {
  const std::uint64_t kind = in.varint();
  // Before it is read: transactions in transactions would nest as deep as the bytes go.
  if (kind == kind_of<Transaction>() || kind == kind_of<Import>()) return in.fail();
  get_alternative(in, kind - std::size_t{1}, operation.body);
  if (!traits_of(operation.body).in_transaction || !is_known_in(in.version(), operation.body))
    in.fail();
  get(in, operation.references);
  auto if_revision = base::since(3, operation.if_revision);
  get(in, if_revision);
}
void get(base::Decoder& in, std::vector<Operation>& operations) {
  const std::size_t count = in.count(3);
  if (count > operations_max) return in.fail();
  operations.reserve(count);
  for (std::size_t left = count; left > 0 && in.ok(); --left) get(in, operations.emplace_back());
}

Metadata patched(Metadata metadata, const MetadataPatch& patch) {
  if (patch.clears) metadata.clear();
  for (const auto& [key, value] : patch.entries) {
    if (value)
      metadata[key] = *value;
    else
      metadata.erase(key);
  }
  return metadata;
}

template <class... Bodies>
static const CommandTraits& traits_in(const std::variant<Bodies...>& body) {
  static constexpr CommandTraits all[] = {Bodies::traits...};
  return all[body.index()];
}

const CommandTraits& traits_of(const CommandBody& body) { return traits_in(body); }

std::optional<base::Bytes> encode(const Command& command, CommandVersion version,
                                  const std::optional<BootGuard>& boot_guard) {
  base::Encoder out(version);
  out.u8(version);
  put_header(out, kind_of(command.body), command);
  put_alternative(out, command.body);
  if (const auto& guard = command.boot_guard ? command.boot_guard : boot_guard) put(out, *guard);
  if (!out.ok() || !is_known_in(version, command.body)) return std::nullopt;
  return out.take();
}

static bool decode_into(VersionedCommand& decoded, base::BytesView bytes, CommandVersion latest) {
  if (bytes.empty()) return false;
  auto& [command, version] = decoded;
  version = static_cast<CommandVersion>(bytes.front());
  if (version < command_version_first || version > latest) return false;
  base::Decoder in(bytes.substr(1), version);
  const std::uint64_t kind = get_header(in, command);
  get_alternative(in, kind - 1, command.body);
  if (rules_of(version).has_boot_guards && in.ok() && !in.at_end())
    get(in, command.boot_guard.emplace());
  return in.at_end() && is_known_in(version, command.body);
}

// With a single return statement, the command is decoded in the caller's memory and never moved.
std::optional<VersionedCommand> decode_command(base::BytesView bytes, CommandVersion latest) {
  std::optional<VersionedCommand> decoded(std::in_place);
  if (!decode_into(*decoded, bytes, latest)) decoded.reset();
  return decoded;
}

bool operator==(const Transaction& a, const Transaction& b) {
  return a.operations == b.operations && a.omits_results == b.omits_results;
}

bool operator==(const Import& a, const Import& b) {
  return a.on_conflict == b.on_conflict && a.rows == b.rows && a.terms == b.terms &&
         a.is_strict == b.is_strict;
}

}  // namespace ipam
