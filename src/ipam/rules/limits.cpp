#include "ipam/rules/limits.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <bit>

#include "ipam/model/catalog/field_values.hpp"
#include "ipam/model/records/kinds.hpp"
#include "ipam/model/versions.hpp"
#include "ipam/rules/catalog/vlan_naming.hpp"
#include "ipam/rules/precondition.hpp"

namespace ipam {

namespace {

Error invalid(std::string detail) { return {ErrorCode::invalid_argument, std::move(detail)}; }

std::optional<Error> check_text(std::string_view name, std::string_view text, std::size_t max) {
  if (text.size() <= max) return std::nullopt;
  return invalid(fmt::format("{} is longer than {} bytes", name, max));
}

std::optional<Error> check_tags(const std::vector<std::string>& tags) {
  if (tags.size() > tags_max) return invalid(fmt::format("more than {} tags", tags_max));
  for (const auto& tag : tags)
    if (auto error = check_text("a tag", tag, tag_bytes_max)) return error;
  return std::nullopt;
}

// What names a VRF must not look like its id, or a reference would be ambiguous.
std::optional<Error> check_vrf_name(const std::string& name) {
  if (name.empty()) return invalid("the name of a VRF must not be empty");
  if (parse_vrf_id(name)) return invalid("the name of a VRF must not look like an id");
  return check_text("the name of a VRF", name, vrf_name_bytes_max);
}

std::optional<Error> check_vrf(const VrfReference& vrf) {
  const auto* name = std::get_if<std::string>(&vrf);
  return name != nullptr ? check_text("the name of a VRF", *name, vrf_name_bytes_max)
                         : std::nullopt;
}

std::optional<Error> check_group(const std::string& group) {
  if (group.empty()) return invalid("the name of a group must not be empty");
  return check_text("the name of a group", group, group_name_bytes_max);
}

std::optional<Error> check_prefix(const Prefix& prefix) {
  if (is_valid(prefix)) return std::nullopt;
  return invalid("invalid CIDR: host bits are set or the prefix length is out of range");
}

std::optional<Error> check_metadata(const Metadata& metadata) {
  if (metadata.size() > metadata_entries_max)
    return invalid(fmt::format("metadata has more than {} entries", metadata_entries_max));
  for (const auto& [key, value] : metadata) {
    if (auto error = check_text("a key of metadata", key, metadata_key_bytes_max)) return error;
    if (auto error = check_text("a value of metadata", value, metadata_value_bytes_max))
      return error;
  }
  return std::nullopt;
}

std::optional<Error> check_network_numbers(std::uint32_t quarantine_seconds,
                                           std::uint32_t threshold_percent) {
  if (quarantine_seconds > quarantine_seconds_max)
    return invalid(fmt::format("quarantine_seconds must be at most {}", quarantine_seconds_max));
  if (threshold_percent <= 100) return std::nullopt;
  return invalid("threshold_percent must be at most 100");
}

std::optional<Error> check_patch(const MetadataPatch& patch) {
  if (patch.entries.size() > 2 * metadata_entries_max)  // all out, as many in
    return invalid(fmt::format("metadata changes more than {} entries", 2 * metadata_entries_max));
  for (const auto& [key, value] : patch.entries) {
    if (auto error = check_text("a key of metadata", key, metadata_key_bytes_max)) return error;
    if (auto error =
            check_text("a value of metadata", value.value_or(""), metadata_value_bytes_max))
      return error;
  }
  return std::nullopt;
}

std::optional<Error> check_ttl(std::uint64_t seconds) {
  if (seconds >= 1 && seconds <= ttl_seconds_max) return std::nullopt;
  return invalid(fmt::format("ttl must be from 1 to {} seconds", ttl_seconds_max));
}

std::optional<Error> check_expiry(const std::optional<TimeMs>& expires_at) {
  if (!expires_at || (*expires_at >= 0 && *expires_at <= time_ms_max)) return std::nullopt;
  return invalid("expires_at must be a time from 1970 to 9999");
}

// What goes together whatever the network is.
std::optional<Error> check_options(const Allocate& command, const AllocateOptions& options) {
  if (options.align == 0 || !std::has_single_bit(options.align))
    return invalid("align must be a power of two");
  if (options.ip && (options.range_start || options.range_end || !options.exclude.empty() ||
                     options.strategy || options.scattered))
    return invalid("ip does not go with range_start, range_end, exclude, strategy or "
                   "contiguous: false");
  if (options.ip && (options.ip->value & (options.align - 1)) != 0)
    return invalid(fmt::format("ip is no multiple of align {}", options.align));
  if (options.scattered && (options.align > 1 || options.unique_hostname))
    return invalid("contiguous: false does not go with align or unique_hostname");
  if (options.scattered && command.count > scattered_max)
    return invalid(
        fmt::format("count must be at most {} where contiguous is false", scattered_max));
  if (options.strategy == Strategy::sticky &&
      (options.owner.empty() || options.scattered || command.count > 1))
    return invalid("strategy sticky needs an owner, and gives one address");
  if (options.unique_hostname && command.hostname.empty())
    return invalid("unique_hostname needs a hostname");
  if (options.reuses && command.hostname.empty()) return invalid("reuse needs a hostname");
  if (options.reuses && options.scattered)
    return invalid("reuse cannot be combined with contiguous: false");
  if (options.force && !options.ip) return invalid("force needs an ip");
  if (options.overrides != Overrides() && !options.ip) return invalid("override needs an ip");
  if (options.reservation && (options.ip || options.scattered || command.count != 1))
    return invalid("a reservation gives one address, which cannot be named");
  if (options.exclude.size() > exclude_max)
    return invalid(fmt::format("exclude has more than {} elements", exclude_max));
  for (const AddressRange& range : options.exclude)
    if (range.first.family != range.last.family || range.last < range.first)
      return invalid("a range of exclude ends before it begins");
  if (options.range_start && options.range_end &&
      (options.range_start->family != options.range_end->family ||
       *options.range_end < *options.range_start))
    return invalid("range_end is before range_start");
  if (auto error = check_text("owner", options.owner, owner_bytes_max)) return error;
  if (options.expires_at && command.ttl_seconds)
    return invalid("an allocation has a ttl or an expires_at, not both");
  for (const Attribute& one : attributes_after_owner)
    if (auto error = check_text(one.name, options.*one.member, one.bytes_max)) return error;
  if (auto error = check_expiry(options.expires_at)) return error;
  return check_metadata(options.metadata);
}

std::optional<Error> check_selector(const NetworkSelector& selector) {
  if (selector.vrf)
    if (auto error = check_vrf(*selector.vrf)) return error;
  if (auto error =
          check_text("description", selector.description.value_or(""), description_bytes_max))
    return error;
  if (auto error = check_metadata(selector.metadata)) return error;
  return check_tags(selector.tags);
}

std::optional<Error> check_vid(std::uint32_t vid) {
  if (vid >= vid_min && vid <= vid_max) return std::nullopt;
  return invalid(fmt::format("a VID must be from {} to {}", vid_min, vid_max));
}

template <class Field, class Value>
std::optional<Error> check_value(const Field& field, const Value& value) {
  if constexpr (std::is_same_v<Value, std::string>) {
    if (field.is_required() && value.empty())
      return invalid(fmt::format("{} must not be empty", field.name));
    return check_text(field.name, value, field.max);
  } else if constexpr (std::is_same_v<Value, std::uint32_t>) {
    if (value <= field.max) return std::nullopt;
    return invalid(fmt::format("{} must be at most {}", field.name, field.max));
  } else if constexpr (std::is_same_v<Value, Tags>) {
    if (field.max == 0) return check_tags(value);
    if (value.size() <= field.max) return std::nullopt;
    return invalid(fmt::format("{} must have at most {} elements", field.name, field.max));
  } else if constexpr (std::is_same_v<Value, Metadata>) {
    return check_metadata(value);
  } else if constexpr (std::is_same_v<Value, MetadataPatch>) {
    return check_patch(value);
  } else {
    static_assert(std::is_enum_v<Value> || base::OneOf<Value, Address, bool>);
    return std::nullopt;  // Decoding accepts only valid ones.
  }
}

// Checks a command against the table of fields of its record. The first error is part of the
// decision, and released versions report an error in the tags last.
template <class Body>
std::optional<Error> check_fields(const Body& command) {
  using Kind = RecordKind<typename Body::Record>;
  std::optional<Error> error, tags_error;
  Kind::for_each_field([&]<class Field>(const Field& field) {
    auto& first = std::is_same_v<typename Field::Value, Tags> ? tags_error : error;
    if (first) return;
    if constexpr (std::is_same_v<Body, typename Kind::Create>) {
      first = check_value(field, command.*field.in_create);
    } else if constexpr (std::is_same_v<Body, typename Kind::Update> && Field::is_editable) {
      if (const auto& value = command.*field.in_update) first = check_value(field, *value);
    }
  });
  return error ? error : tags_error;
}

// An error in the name comes before one in the slug.
std::optional<Error> check_label_names(const std::optional<std::string>& name,
                                       std::string_view slug) {
  if (auto error = check_fields(UpdateLabel{.id = {}, .name = name})) return error;
  if (slug.empty() || is_slug(slug)) return std::nullopt;
  return invalid(fmt::format("slug must have at most {} characters, and only ASCII letters, "
                             "digits, hyphens and underscores",
                             slug_bytes_max));
}

template <HasFieldTable Record>
auto command_that_creates(const Record& record) {
  typename RecordKind<Record>::Create command{};
  RecordKind<Record>::for_each_field(
      [&](const auto& field) { command.*field.in_create = record.*field.member; });
  return command;
}

struct BodyCheck {
  CommandVersion version;

  // A command about a record needs an overload below only if it has rules beyond its fields.
  template <class Body>
    requires HasFieldTable<typename Body::Record>
  std::optional<Error> operator()(const Body& command) {
    return check_fields(command);
  }

  std::optional<Error> operator()(const CreateVrf& command) {
    if (auto error = check_vrf_name(command.name)) return error;
    return check_fields(command);
  }

  std::optional<Error> operator()(const UpdateVrf& command) {
    if (auto error = check_vrf(command.vrf)) return error;
    if (command.name)
      if (auto error = check_vrf_name(*command.name)) return error;
    return check_fields(command);
  }

  std::optional<Error> operator()(const DeleteVrf& command) { return check_vrf(command.vrf); }

  std::optional<Error> operator()(const CreateToken& command) {
    // The name stands in the audit log: nobody shall pass for the cluster itself.
    if (!is_token_name(command.name))
      return invalid("a token has a name, which is not system or cli, has no slash, and does not "
                     "look like an id");
    if (auto error = check_text("the name of a token", command.name, token_name_bytes_max))
      return error;
    if (command.role == Role::admin && !command.vrfs.empty())
      return invalid("an admin is not limited to VRFs");
    if (command.role == Role::backup && !command.vrfs.empty())
      return invalid("a backup token cannot be limited to VRFs");
    if (command.vrfs.size() > token_vrfs_max)
      return invalid(fmt::format("a token is limited to at most {} VRFs", token_vrfs_max));
    for (const VrfReference& vrf : command.vrfs)
      if (auto error = check_vrf(vrf)) return error;
    if (command.groups.size() > token_groups_max)
      return invalid(fmt::format("a token can be in at most {} groups", token_groups_max));
    for (const std::string& group : command.groups) {
      if (auto error = check_group(group)) return error;
      if (group == everybody_group)
        return invalid("the group * contains every signed-in person, and a token cannot be in it");
    }
    if (command.ttl_seconds && command.expires_at)
      return invalid("a token has a ttl or an expires_at, not both");
    if (auto error = check_expiry(command.expires_at)) return error;
    return command.ttl_seconds ? check_ttl(*command.ttl_seconds) : std::nullopt;
  }
  std::optional<Error> operator()(const CreateGrant& command) {
    if (auto error = check_group(command.group)) return error;
    if (command.role == Role::backup)
      return invalid("a grant cannot have the role backup; create a token with that role");
    if (command.role == Role::viewer && command.has_scope())
      return invalid("a viewer grant cannot be limited to a CIDR, a site or a tenant, because "
                     "reading is limited only by VRF; put secret data into a VRF of its own");
    if (command.role == Role::admin && (command.has_scope() || !command.vrfs.empty()))
      return invalid("an admin grant cannot be limited to VRFs, a CIDR, a site or a tenant; use "
                     "the role editor");
    if (command.vrfs.size() > token_vrfs_max)
      return invalid(fmt::format("a grant can name at most {} VRFs", token_vrfs_max));
    for (const VrfReference& vrf : command.vrfs)
      if (auto error = check_vrf(vrf)) return error;
    if (auto error = command.within ? check_prefix(*command.within) : std::nullopt) return error;
    if (auto error = check_text("site", command.site, label_name_bytes_max)) return error;
    return check_text("tenant", command.tenant, label_name_bytes_max);
  }
  std::optional<Error> operator()(const DeleteGrant&) { return std::nullopt; }
  std::optional<Error> operator()(const SignIn& command) {
    if (command.subject.empty() || is_reserved_actor(command.name))
      return invalid("a person needs a subject and a name other than system and cli");
    if (auto error = check_text("issuer", command.issuer, issuer_bytes_max)) return error;
    if (auto error = check_text("subject", command.subject, subject_bytes_max)) return error;
    if (auto error = check_person(command.name, command.groups)) return error;
    return check_ttl(command.ttl_seconds);
  }
  static std::optional<Error> check_person(const std::string& name,
                                           const std::vector<std::string>& groups) {
    if (auto error = check_text("the name", name, actor_bytes_max)) return error;
    if (groups.size() > person_groups_max)
      return invalid(
          fmt::format("a person can be in at most {} groups with grants", person_groups_max));
    for (const std::string& group : groups)
      if (auto error = check_group(group)) return error;
    return std::nullopt;
  }
  std::optional<Error> operator()(const FollowDirectory& command) {
    if (command.size() > directory_updates_max)
      return invalid(fmt::format("a command can have at most {} updates", directory_updates_max));
    for (const AccountUpdate& one : command.accounts)
      if (auto error = check_person(one.name, one.groups)) return error;
    for (const CreatorUpdate& one : command.creators)
      if (auto error = check_text("subject", one.subject, subject_bytes_max)) return error;
    for (const GroupUpdate& one : command.groups)
      if (auto error = check_text("group", one.doubt.spelling, group_name_bytes_max)) return error;
    return check_text("issuer", command.issuer, issuer_bytes_max);
  }
  std::optional<Error> operator()(const CreatePersonalToken& command) {
    if (rules_of(version).personal_tokens_take_reserved_names && is_reserved_actor(command.name))
      return check_ttl(command.ttl_seconds);
    return (*this)(CreateToken{.name = command.name, .ttl_seconds = command.ttl_seconds});
  }
  std::optional<Error> operator()(const RevokeOwnToken& command) {
    return (*this)(RevokeToken{command.token});
  }
  std::optional<Error> operator()(const RevokePerson& command) {
    return check_text("the name", command.name, subject_bytes_max);
  }
  std::optional<Error> operator()(const RevokeToken& command) {
    const auto* name = std::get_if<std::string>(&command.token);
    if (name == nullptr) return std::nullopt;
    return check_text("the name of a token", *name, token_name_bytes_max);
  }
  std::optional<Error> operator()(const TouchTokens& command) {
    if (command.tokens.size() <= tokens_max) return std::nullopt;
    return invalid(fmt::format("there are at most {} tokens", tokens_max));
  }

  std::optional<Error> operator()(const Observe& command) {
    if (command.size() > observe_sightings_max)
      return invalid(fmt::format("at most {} hosts are recorded at once", observe_sightings_max));
    for (const Sighting& sighting : command.sightings) {
      if (std::max(sighting.mac, sighting.rival) > mac_number_max)
        return invalid("a MAC address has more than 48 bits");
      if (auto error = check_text("hostname", sighting.hostname, hostname_bytes_max)) return error;
    }
    return check_vrf(command.vrf);
  }
  std::optional<Error> operator()(const ForgetObservations& command) {
    if (auto error = check_prefix(command.within)) return error;
    return check_vrf(command.vrf);
  }
  std::optional<Error> operator()(const ForgetVacated& command) {
    const auto& [first, last] = command.within;
    if (first.family != last.family || last < first ||
        !is_valid(Prefix{last, bits_of(last.family)}))
      return invalid("the range is not valid");
    return check_vrf(command.vrf);
  }

  std::optional<Error> check_model(const base::Boxed<NetworkModel>& like) {
    return like && like->prefix ? check_prefix(*like->prefix) : std::nullopt;
  }

  std::optional<Error> operator()(const CreateNetwork& command) {
    if (auto error = check_model(command.like)) return error;
    if (auto error = check_vrf(command.vrf)) return error;
    if (auto error = check_prefix(command.prefix)) return error;
    if (auto error = check_text("description", command.description, description_bytes_max))
      return error;
    const std::uint32_t threshold = command.extras ? command.extras->threshold_percent : 0;
    if (auto error = check_network_numbers(command.quarantine_seconds, threshold)) return error;
    if (command.extras) {
      if (auto error = check_metadata(command.extras->metadata)) return error;
      if (auto error = check_text("comments", command.extras->comments, comments_bytes_max))
        return error;
    }
    return check_tags(command.tags);
  }

  std::optional<Error> operator()(const UpdateNetwork& command) {
    if (auto error =
            check_text("description", command.description.value_or(""), description_bytes_max))
      return error;
    if (auto error = check_network_numbers(command.quarantine_seconds.value_or(0),
                                           command.threshold_percent.value_or(0)))
      return error;
    if (command.metadata)
      if (auto error = check_patch(*command.metadata)) return error;
    if (command.prefix)
      if (auto error = check_prefix(*command.prefix)) return error;
    if (command.prefix && command.vrf)
      return invalid("a network gets another cidr or another vrf, one after the other");
    if (command.vrf)
      if (auto error = check_vrf(*command.vrf)) return error;
    if (auto error = check_text("comments", command.comments.value_or(""), comments_bytes_max))
      return error;
    return command.tags ? check_tags(*command.tags) : std::nullopt;
  }

  std::optional<Error> operator()(const CreateVlan& command) {
    if (command.vid != 0 && !command.ranges.empty())
      return invalid("give either a VID or a range for the next free VID, not both");
    if (auto error = command.vid != 0 ? check_vid(command.vid) : std::nullopt) return error;
    if (command.ranges.size() > vid_ranges_max)
      return invalid(fmt::format("at most {} ranges of VIDs are allowed", vid_ranges_max));
    for (const VidRange& range : command.ranges) {
      if (auto error = check_vid(range.first)) return error;
      if (auto error = check_vid(range.last)) return error;
      if (range.last < range.first) return invalid("a range of VIDs ends before it begins");
    }
    return check_fields(command);
  }

  std::optional<Error> operator()(const UpdateVlan& command) {
    if (auto error = check_vid(command.vid.value_or(vid_min))) return error;
    return check_fields(command);
  }

  std::optional<Error> operator()(const CreateLabel& command) {
    if (auto error = check_label_names(command.name, command.slug)) return error;
    if (auto error = check_fields(command)) return error;
    return command.kind == LabelKind::tag ? check_tags({command.name}) : std::nullopt;
  }

  std::optional<Error> operator()(const UpdateLabel& command) {
    if (auto error = check_label_names(command.name, command.slug.value_or(""))) return error;
    return check_fields(command);
  }

  std::optional<Error> operator()(const SplitNetwork&) { return std::nullopt; }

  std::optional<Error> operator()(const MergeNetworks& command) {
    if (command.ids.size() < 2 || command.ids.size() > subnets_max)
      return invalid(fmt::format("ids must be from 2 to {} networks", subnets_max));
    std::vector<NetworkId> ids = command.ids;
    std::sort(ids.begin(), ids.end());
    if (std::adjacent_find(ids.begin(), ids.end()) == ids.end()) return std::nullopt;
    return invalid("ids must be different networks");
  }

  std::optional<Error> operator()(const CarveNetworks& command) {
    if (auto error = check_model(command.like)) return error;
    if (command.reuses && command.description.empty()) return invalid("reuse needs a description");
    if (command.count == 0 || command.count > subnets_max)
      return invalid(fmt::format("count must be from 1 to {}", subnets_max));
    if (command.where)
      if (auto error = check_selector(*command.where)) return error;
    if (auto error = check_metadata(command.metadata)) return error;
    if (auto error = check_text("description", command.description, description_bytes_max))
      return error;
    return check_tags(command.tags);
  }

  std::optional<Error> operator()(const DeleteNetwork&) { return std::nullopt; }

  std::optional<Error> operator()(const Allocate& command) {
    if (const auto* prefix = std::get_if<Prefix>(&command.network))
      if (auto error = check_prefix(*prefix)) return error;
    if (auto error = check_vrf(command.vrf)) return error;
    if (command.count == 0) return invalid("count must be at least 1");
    if (auto error = check_ttl(command.ttl_seconds.value_or(1))) return error;
    if (auto error = check_text("hostname", command.hostname, hostname_bytes_max)) return error;
    if (auto error = check_text("description", command.description, description_bytes_max))
      return error;
    if (command.options)
      if (auto error = check_options(command, *command.options)) return error;
    if (command.where) {
      if (const auto& options = command.options;
          options && (options->ip || options->range_start || options->range_end ||
                      !options->exclude.empty()))
        return invalid("where cannot be combined with ip, range_start, range_end or exclude");
      if (auto error = check_selector(*command.where)) return error;
    }
    return check_tags(command.tags);
  }

  std::optional<Error> operator()(const CreateReservation& command) {
    if (auto error = check_vrf(command.vrf)) return error;
    if (command.first.family != command.last.family)
      return invalid("start and end are not of one address family");
    if (command.last < command.first) return invalid("end is before start");
    return check_fields(command);
  }

  std::optional<Error> operator()(const Release&) { return std::nullopt; }
  std::optional<Error> operator()(const ReleaseNetwork&) { return std::nullopt; }
  std::optional<Error> operator()(const ExpireLeases&) { return std::nullopt; }
  std::optional<Error> operator()(const AdvanceClock&) { return std::nullopt; }
  std::optional<Error> operator()(const StepClock&) { return std::nullopt; }
  std::optional<Error> operator()(const RequireAuthentication&) { return std::nullopt; }
  std::optional<Error> operator()(const CutAudit& command) {
    return check_expiry(command.cut.time);
  }
  std::optional<Error> operator()(const SaveRecords& command) {
    if (command.labels.size() + command.vlans.size() <= SaveRecords::batch_max) return std::nullopt;
    return invalid(fmt::format("at most {} records are saved at once", SaveRecords::batch_max));
  }

  std::optional<Error> operator()(const RecordRefusal& command) {
    if (!command.response.empty() && command.response.size() <= RecordRefusal::bytes_max)
      return std::nullopt;
    return invalid(fmt::format("a refusal must have 1 to {} bytes", RecordRefusal::bytes_max));
  }

  std::optional<Error> operator()(const RecordEvent& command) {
    if (auto error = check_text("action", command.action, tag_bytes_max)) return error;
    if (auto error = check_text("resource", command.resource, tag_bytes_max)) return error;
    return check_text("details", command.details, description_bytes_max);
  }

  std::optional<Error> operator()(const UpdateAllocation& command) {
    const auto of = [](const std::optional<std::string>& text) { return text.value_or(""); };
    if (auto error = check_text("hostname", of(command.hostname), hostname_bytes_max)) return error;
    if (auto error = check_text("description", of(command.description), description_bytes_max))
      return error;
    for (const Attribute& one : attributes)
      if (auto error = check_text(one.name, of(command.attributes[one.member]), one.bytes_max))
        return error;
    if (auto error = check_expiry(command.expires_at.value_or(std::nullopt))) return error;
    if (auto error = command.ttl_seconds ? check_ttl(*command.ttl_seconds) : std::nullopt)
      return error;
    if (command.unique_hostname && of(command.hostname).empty())
      return invalid("unique_hostname needs a hostname");
    if (command.metadata)
      if (auto error = check_patch(*command.metadata)) return error;
    return command.tags ? check_tags(*command.tags) : std::nullopt;
  }

  std::optional<Error> operator()(const RenewLease& command) {
    return check_ttl(command.ttl_seconds);
  }

  // An earlier version must be an object that a command could have created.
  std::optional<Error> check_earlier(const HasFieldTable auto& one) {
    return (*this)(command_that_creates(one));
  }
  std::optional<Error> check_earlier(const Network& one) {
    if (const auto gateway = one.gateway(); gateway && !one.prefix.contains(*gateway))
      return invalid("the gateway is not in the network");
    return (*this)(CreateNetwork{one.prefix, one.description, one.tags, one.quarantine_seconds,
                                 one.vrf, one.extras});
  }
  std::optional<Error> check_earlier(const Allocation& one) {
    if (one.last < one.first || one.status != AllocationStatus::allocated || one.released_at)
      return invalid("the allocation is not an active range of addresses");
    AllocateOptions options;
    static_cast<AllocationExtras&>(options) = one.extras.value_or_default();
    options.expires_at = one.expires_at;
    return (*this)(Allocate{one.network_id, 1, one.hostname, one.description, one.tags, {},
                            std::move(options)});
  }
  std::optional<Error> check_earlier(const Vlan& one) {
    if (auto error = check_vid(one.vid)) return error;
    return (*this)(command_that_creates(one));
  }
  std::optional<Error> check_earlier(const CustomField& one) {
    if (!rules_of(version).has_custom_fields) return invalid("there are no custom fields yet");
    if (auto error = (*this)(command_that_creates(one))) return error;
    CustomField copy = one;
    return normalize_definition(copy);
  }
  std::optional<Error> check_earlier(const Label& one) {
    if (one.slug.empty()) return invalid("slug must not be empty");
    return (*this)(command_that_creates(one));
  }

  std::optional<Error> operator()(const Undo& command) {
    if (command.reversals.empty() || command.reversals.size() > undo_objects_max)
      return invalid(fmt::format("an undo changes 1 to {} objects", undo_objects_max));
    std::vector<ObjectId> ids;
    for (const Reversal& reversal : command.reversals) {
      ids.push_back(reversal.id);
      const auto& earlier = reversal.earlier;
      const auto* const vrf = earlier ? std::get_if<Vrf>(&*earlier) : nullptr;
      if (reversal.id == ObjectId{ObjectKind::vrf, vrf_default.value()} &&
          (vrf == nullptr || vrf->name != vrf_default_name))
        return invalid("the VRF default cannot be renamed or deleted");
      if (earlier ? object_id_of(*earlier).kind != reversal.id.kind : !reversal.if_revision)
        return invalid("an undo has an invalid earlier version");
      if (is_naming(reversal)) continue;
      if (reversal.later && (!earlier || !reversal.if_revision ||
                             object_id_of(*reversal.later).kind != reversal.id.kind))
        return invalid("an undo has an invalid later version");
      if (!earlier) continue;
      if (auto error = std::visit([this](const auto& one) { return check_earlier(one); }, *earlier))
        return error;
    }
    std::ranges::sort(ids);
    if (std::ranges::adjacent_find(ids) == ids.end()) return std::nullopt;
    return invalid("an undo names an object twice");
  }

  std::optional<Error> operator()(const Import& command) {
    if (command.rows.size() > operations_max)
      return invalid(fmt::format("an import has at most {} rows at a time", operations_max));
    if (!command.terms.empty() && command.terms.size() != command.rows.size())
      return invalid("an import has terms for each row, or for none");
    for (const RowTerms& terms : command.terms)
      if (terms.resets.size() > resets_max || terms.encoded_hints.size() > resets_max)
        return invalid(fmt::format("a row empties at most {} fields", resets_max));
    for (const Operation& row : command.rows) {
      const auto* allocate = std::get_if<Allocate>(&row.body);
      const auto* vlan = std::get_if<CreateVlan>(&row.body);
      const bool is_row = std::holds_alternative<CreateVrf>(row.body) ||
                          std::holds_alternative<CreateLabel>(row.body) ||
                          std::holds_alternative<CreateCustomField>(row.body) ||
                          (vlan != nullptr && vlan->vid != 0) ||
                          std::holds_alternative<CreateNetwork>(row.body) ||
                          std::holds_alternative<CreateReservation>(row.body) ||
                          (allocate && allocate->options && allocate->options->ip);
      if (!is_row || !row.references.empty() || row.if_revision) return invalid("no such row");
    }
    return std::nullopt;
  }

  std::optional<Error> operator()(const Transaction& command) {
    if (command.operations.empty()) return invalid("a transaction needs at least one operation");
    if (command.operations.size() > operations_max)
      return invalid(fmt::format("a transaction has at most {} operations", operations_max));
    std::uint64_t records = 0;
    for (std::size_t i = 0; i < command.operations.size(); ++i) {
      const Operation& operation = command.operations[i];
      const auto* allocate = std::get_if<Allocate>(&operation.body);
      const bool scatters = allocate && allocate->options && allocate->options->scattered;
      const auto* carve = std::get_if<CarveNetworks>(&operation.body);
      records += scatters ? std::min(allocate->count, scattered_max)
                 : carve  ? std::min(carve->count, subnets_max)
                          : 1;
      if (!traits_of(operation.body).in_transaction) return invalid("no such operation");
      if (operation.if_revision && !takes_precondition(operation.body))
        return invalid("the operation takes no precondition");
      if (operation.references.size() > references_max)
        return invalid(fmt::format("an operation has at most {} references", references_max));
      for (const Reference& reference : operation.references)
        if (reference.operation >= i)
          return invalid("an operation can refer to earlier ones alone");
    }
    if (records <= transaction_records_max) return std::nullopt;
    return invalid(fmt::format("a transaction makes at most {} records, not {}",
                               transaction_records_max, records));
  }
};

}  // namespace

bool is_reserved_actor(std::string_view name) { return name == "system" || name == "cli"; }

bool is_token_name(std::string_view name) {
  return !name.empty() && !is_reserved_actor(name) && !parse_token_id(name) &&
         name.find('/') == std::string_view::npos;
}

std::optional<Error> check_limits(const Command& command, CommandVersion version) {
  if (auto error = check_text("actor", command.actor, actor_bytes_max)) return error;
  if (auto error = check_text("the message", command.message, write_message_bytes_max))
    return error;
  if (command.groups.size() > grants_max)
    return invalid(fmt::format("a command can name at most {} groups", grants_max));
  for (const std::string& group : command.groups)
    if (auto error = check_group(group)) return error;
  const IdempotencyKey& idempotency = command.idempotency;
  if (auto error = check_text("the idempotency key", idempotency.key, idempotency_key_bytes_max))
    return error;
  if (idempotency.retention_seconds > idempotency_seconds_max)
    return invalid(
        fmt::format("an idempotency key is kept for {} seconds at most", idempotency_seconds_max));
  if (idempotency.keys_max > idempotency_keys_max)
    return invalid(fmt::format("at most {} idempotency keys can be stored", idempotency_keys_max));
  if (command.precondition) {
    if (!takes_precondition(command.body)) return invalid("the command takes no precondition");
    if (command.precondition->revisions.size() > precondition_revisions_max)
      return invalid(fmt::format("a precondition names at most {} revisions",
                                 precondition_revisions_max));
  }
  return check_limits(command.body, version);
}

std::optional<Error> check_limits(const PlanObject& object, CommandVersion version) {
  return std::visit([version](const auto& one) { return BodyCheck{version}.check_earlier(one); },
                    object);
}

std::optional<Error> check_limits(const CommandBody& body, CommandVersion version) {
  return std::visit(BodyCheck{version}, body);
}

}  // namespace ipam
