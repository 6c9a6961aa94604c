#include "ipam/rules/limits.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <bit>

#include "base/try.hpp"
#include "ipam/model/addresses/duid.hpp"
#include "ipam/model/catalog/field_values.hpp"
#include "ipam/model/records/kinds.hpp"
#include "ipam/model/versions.hpp"
#include "ipam/rules/catalog/vlan_naming.hpp"
#include "ipam/rules/precondition.hpp"

namespace ipam {

namespace {

Error invalid(std::string detail) { return {ErrorCode::invalid_argument, std::move(detail)}; }

Checked check_text(std::string_view name, std::string_view text, std::size_t max) {
  if (text.size() <= max) return {};
  return std::unexpected(invalid(fmt::format("{} is longer than {} bytes", name, max)));
}

Checked check_tags(const std::vector<std::string>& tags) {
  if (tags.size() > tags_max)
    return std::unexpected(invalid(fmt::format("more than {} tags", tags_max)));
  for (const auto& tag : tags) TRY_VOID(check_text("a tag", tag, tag_bytes_max));
  return {};
}

// What names a VRF must not look like its id, or a reference would be ambiguous.
Checked check_vrf_name(const std::string& name) {
  if (name.empty()) return std::unexpected(invalid("the name of a VRF must not be empty"));
  if (parse_vrf_id(name))
    return std::unexpected(invalid("the name of a VRF must not look like an id"));
  return check_text("the name of a VRF", name, vrf_name_bytes_max);
}

Checked check_vrf(const VrfReference& vrf) {
  const auto* name = std::get_if<std::string>(&vrf);
  return name != nullptr ? check_text("the name of a VRF", *name, vrf_name_bytes_max) : Checked();
}

Checked check_group(const std::string& group) {
  if (group.empty()) return std::unexpected(invalid("the name of a group must not be empty"));
  return check_text("the name of a group", group, group_name_bytes_max);
}

Checked check_prefix(const Prefix& prefix) {
  if (is_valid(prefix)) return {};
  return std::unexpected(
      invalid("invalid CIDR: host bits are set or the prefix length is out of range"));
}

Checked check_metadata(const Metadata& metadata) {
  if (metadata.size() > metadata_entries_max)
    return std::unexpected(
        invalid(fmt::format("metadata has more than {} entries", metadata_entries_max)));
  for (const auto& [key, value] : metadata) {
    TRY_VOID(check_text("a key of metadata", key, metadata_key_bytes_max));
    TRY_VOID(check_text("a value of metadata", value, metadata_value_bytes_max));
  }
  return {};
}

Checked check_network_numbers(std::uint32_t quarantine_seconds, std::uint32_t threshold_percent) {
  if (quarantine_seconds > quarantine_seconds_max)
    return std::unexpected(
        invalid(fmt::format("quarantine_seconds must be at most {}", quarantine_seconds_max)));
  if (threshold_percent <= 100) return {};
  return std::unexpected(invalid("threshold_percent must be at most 100"));
}

Checked check_patch(const MetadataPatch& patch) {
  if (patch.entries.size() > 2 * metadata_entries_max)  // all out, as many in
    return std::unexpected(
        invalid(fmt::format("metadata changes more than {} entries", 2 * metadata_entries_max)));
  for (const auto& [key, value] : patch.entries) {
    TRY_VOID(check_text("a key of metadata", key, metadata_key_bytes_max));
    TRY_VOID(check_text("a value of metadata", value.value_or(""), metadata_value_bytes_max));
  }
  return {};
}

Checked check_ttl(std::uint64_t seconds) {
  if (seconds >= 1 && seconds <= ttl_seconds_max) return {};
  return std::unexpected(invalid(fmt::format("ttl must be from 1 to {} seconds", ttl_seconds_max)));
}

Checked check_expiry(const std::optional<TimeMs>& expires_at) {
  if (!expires_at || (*expires_at >= 0 && *expires_at <= time_ms_max)) return {};
  return std::unexpected(invalid("expires_at must be a time from 1970 to 9999"));
}

// What goes together whatever the network is.
Checked check_options(const Allocate& command, const AllocateOptions& options) {
  if (options.align == 0 || !std::has_single_bit(options.align))
    return std::unexpected(invalid("align must be a power of two"));
  if (options.ip && (options.range_start || options.range_end || !options.exclude.empty() ||
                     options.strategy || options.scattered))
    return std::unexpected(
        invalid("ip does not go with range_start, range_end, exclude, strategy or "
                "contiguous: false"));
  if (options.ip && (options.ip->value & (options.align - 1)) != 0)
    return std::unexpected(invalid(fmt::format("ip is no multiple of align {}", options.align)));
  if (options.scattered && (options.align > 1 || options.unique_hostname))
    return std::unexpected(invalid("contiguous: false does not go with align or unique_hostname"));
  if (options.scattered && command.count > scattered_max)
    return std::unexpected(
        invalid(fmt::format("count must be at most {} where contiguous is false", scattered_max)));
  if (options.strategy == Strategy::sticky &&
      (options.owner.empty() || options.scattered || command.count > 1))
    return std::unexpected(invalid("strategy sticky needs an owner, and gives one address"));
  if (options.unique_hostname && command.hostname.empty())
    return std::unexpected(invalid("unique_hostname needs a hostname"));
  if (options.reuses && command.hostname.empty())
    return std::unexpected(invalid("reuse needs a hostname"));
  if (options.reuses && options.scattered)
    return std::unexpected(invalid("reuse cannot be combined with contiguous: false"));
  if (options.twin_of && (command.count != 1 || options.scattered || command.where))
    return std::unexpected(invalid("twin_of allocates one address, and cannot be used with where"));
  if (options.force && !options.ip) return std::unexpected(invalid("force needs an ip"));
  if (options.overrides != Overrides() && !options.ip)
    return std::unexpected(invalid("override needs an ip"));
  if (options.reservation && (options.ip || options.scattered || command.count != 1))
    return std::unexpected(invalid("a reservation gives one address, which cannot be named"));
  if (options.exclude.size() > exclude_max)
    return std::unexpected(invalid(fmt::format("exclude has more than {} elements", exclude_max)));
  for (const AddressRange& range : options.exclude)
    if (range.first.family != range.last.family || range.last < range.first)
      return std::unexpected(invalid("a range of exclude ends before it begins"));
  if (options.range_start && options.range_end &&
      (options.range_start->family != options.range_end->family ||
       *options.range_end < *options.range_start))
    return std::unexpected(invalid("range_end is before range_start"));
  TRY_VOID(check_text("owner", options.owner, owner_bytes_max));
  if (options.expires_at && command.ttl_seconds)
    return std::unexpected(invalid("an allocation has a ttl or an expires_at, not both"));
  for (const Attribute& one : attributes_after_owner)
    TRY_VOID(check_text(one.name, options.*one.member, one.bytes_max));
  TRY_VOID(check_expiry(options.expires_at));
  return check_metadata(options.metadata);
}

Checked check_selector(const NetworkSelector& selector) {
  if (selector.vrf) TRY_VOID(check_vrf(*selector.vrf));
  TRY_VOID(check_text("description", selector.description.value_or(""), description_bytes_max));
  TRY_VOID(check_metadata(selector.metadata));
  return check_tags(selector.tags);
}

Checked check_vid(std::uint32_t vid) {
  if (vid >= vid_min && vid <= vid_max) return {};
  return std::unexpected(invalid(fmt::format("a VID must be from {} to {}", vid_min, vid_max)));
}

template <class Field, class Value>
Checked check_value(const Field& field, const Value& value) {
  if constexpr (std::is_same_v<Value, std::string>) {
    if (field.is_required() && value.empty())
      return std::unexpected(invalid(fmt::format("{} must not be empty", field.name)));
    return check_text(field.name, value, field.max);
  } else if constexpr (std::is_same_v<Value, std::uint32_t>) {
    if (value <= field.max) return {};
    return std::unexpected(invalid(fmt::format("{} must be at most {}", field.name, field.max)));
  } else if constexpr (std::is_same_v<Value, Tags>) {
    if (field.max == 0) return check_tags(value);
    if (value.size() <= field.max) return {};
    return std::unexpected(
        invalid(fmt::format("{} must have at most {} elements", field.name, field.max)));
  } else if constexpr (std::is_same_v<Value, Metadata>) {
    return check_metadata(value);
  } else if constexpr (std::is_same_v<Value, MetadataPatch>) {
    return check_patch(value);
  } else {
    static_assert(std::is_enum_v<Value> || base::OneOf<Value, Address, bool>);
    return {};  // Decoding accepts only valid ones.
  }
}

// Checks a command against the table of fields of its record. The first error is part of the
// decision, and released versions report an error in the tags last.
template <class Body>
Checked check_fields(const Body& command) {
  using Kind = RecordKind<typename Body::Record>;
  Checked others;
  Checked tags;
  Kind::for_each_field([&]<class Field>(const Field& field) {
    auto& first = std::is_same_v<typename Field::Value, Tags> ? tags : others;
    if (!first) return;
    if constexpr (std::is_same_v<Body, typename Kind::Create>) {
      first = check_value(field, command.*field.in_create);
    } else if constexpr (std::is_same_v<Body, typename Kind::Update> && Field::is_editable) {
      if (const auto& value = command.*field.in_update) first = check_value(field, *value);
    }
  });
  return others.has_value() ? tags : others;
}

// An error in the name comes before one in the slug.
Checked check_label_names(const std::optional<std::string>& name, std::string_view slug) {
  TRY_VOID(check_fields(UpdateLabel{.id = {}, .name = name}));
  if (slug.empty() || is_slug(slug)) return {};
  return std::unexpected(
      invalid(fmt::format("slug must have at most {} characters, and only ASCII letters, "
                          "digits, hyphens and underscores",
                          slug_bytes_max)));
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
  Checked operator()(const Body& command) {
    return check_fields(command);
  }

  Checked operator()(const CreateVrf& command) {
    TRY_VOID(check_vrf_name(command.name));
    return check_fields(command);
  }

  Checked operator()(const UpdateVrf& command) {
    TRY_VOID(check_vrf(command.vrf));
    if (command.name) TRY_VOID(check_vrf_name(*command.name));
    return check_fields(command);
  }

  Checked operator()(const DeleteVrf& command) { return check_vrf(command.vrf); }

  Checked operator()(const CreateToken& command) {
    // The name stands in the audit log: nobody shall pass for the cluster itself.
    if (!is_token_name(command.name))
      return std::unexpected(
          invalid("a token has a name, which is not system or cli, has no slash, and does not "
                  "look like an id"));
    TRY_VOID(check_text("the name of a token", command.name, token_name_bytes_max));
    if (command.role == Role::admin && !command.vrfs.empty())
      return std::unexpected(invalid("an admin is not limited to VRFs"));
    if (command.role == Role::backup && !command.vrfs.empty())
      return std::unexpected(invalid("a backup token cannot be limited to VRFs"));
    if (command.vrfs.size() > token_vrfs_max)
      return std::unexpected(
          invalid(fmt::format("a token is limited to at most {} VRFs", token_vrfs_max)));
    for (const VrfReference& vrf : command.vrfs) TRY_VOID(check_vrf(vrf));
    if (command.groups.size() > token_groups_max)
      return std::unexpected(
          invalid(fmt::format("a token can be in at most {} groups", token_groups_max)));
    for (const std::string& group : command.groups) {
      TRY_VOID(check_group(group));
      if (group == everybody_group)
        return std::unexpected(
            invalid("the group * contains every signed-in person, and a token cannot be in it"));
    }
    if (command.ttl_seconds && command.expires_at)
      return std::unexpected(invalid("a token has a ttl or an expires_at, not both"));
    TRY_VOID(check_expiry(command.expires_at));
    return command.ttl_seconds ? check_ttl(*command.ttl_seconds) : Checked();
  }
  Checked operator()(const CreateGrant& command) {
    TRY_VOID(check_group(command.group));
    if (command.role == Role::backup)
      return std::unexpected(
          invalid("a grant cannot have the role backup; create a token with that role"));
    if (command.role == Role::viewer && command.has_scope())
      return std::unexpected(
          invalid("a viewer grant cannot be limited to a CIDR, a site or a tenant, because "
                  "reading is limited only by VRF; put secret data into a VRF of its own"));
    if (command.role == Role::admin && (command.has_scope() || !command.vrfs.empty()))
      return std::unexpected(
          invalid("an admin grant cannot be limited to VRFs, a CIDR, a site or a tenant; use "
                  "the role editor"));
    if (command.vrfs.size() > token_vrfs_max)
      return std::unexpected(
          invalid(fmt::format("a grant can name at most {} VRFs", token_vrfs_max)));
    for (const VrfReference& vrf : command.vrfs) TRY_VOID(check_vrf(vrf));
    if (command.within) TRY_VOID(check_prefix(*command.within));
    TRY_VOID(check_text("site", command.site, label_name_bytes_max));
    return check_text("tenant", command.tenant, label_name_bytes_max);
  }
  Checked operator()(const DeleteGrant&) { return {}; }
  Checked operator()(const SignIn& command) {
    if (command.subject.empty() || is_reserved_actor(command.name))
      return std::unexpected(
          invalid("a person needs a subject and a name other than system and cli"));
    TRY_VOID(check_text("issuer", command.issuer, issuer_bytes_max));
    TRY_VOID(check_text("subject", command.subject, subject_bytes_max));
    TRY_VOID(check_person(command.name, command.groups));
    return check_ttl(command.ttl_seconds);
  }
  static Checked check_person(const std::string& name, const std::vector<std::string>& groups) {
    TRY_VOID(check_text("the name", name, actor_bytes_max));
    if (groups.size() > person_groups_max)
      return std::unexpected(invalid(
          fmt::format("a person can be in at most {} groups with grants", person_groups_max)));
    for (const std::string& group : groups) TRY_VOID(check_group(group));
    return {};
  }
  Checked operator()(const FollowDirectory& command) {
    if (command.size() > directory_updates_max)
      return std::unexpected(
          invalid(fmt::format("a command can have at most {} updates", directory_updates_max)));
    for (const AccountUpdate& one : command.accounts) TRY_VOID(check_person(one.name, one.groups));
    for (const CreatorUpdate& one : command.creators)
      TRY_VOID(check_text("subject", one.subject, subject_bytes_max));
    for (const GroupUpdate& one : command.groups)
      TRY_VOID(check_text("group", one.doubt.spelling, group_name_bytes_max));
    return check_text("issuer", command.issuer, issuer_bytes_max);
  }
  Checked operator()(const CreatePersonalToken& command) {
    if (rules_of(version).personal_tokens_take_reserved_names && is_reserved_actor(command.name))
      return check_ttl(command.ttl_seconds);
    return (*this)(CreateToken{.name = command.name, .ttl_seconds = command.ttl_seconds});
  }
  Checked operator()(const RevokeOwnToken& command) {
    return (*this)(RevokeToken{command.token});
  }
  Checked operator()(const RevokePerson& command) {
    return check_text("the name", command.name, subject_bytes_max);
  }
  Checked operator()(const RevokeToken& command) {
    const auto* name = std::get_if<std::string>(&command.token);
    if (name == nullptr) return {};
    return check_text("the name of a token", *name, token_name_bytes_max);
  }
  Checked operator()(const TouchTokens& command) {
    if (command.tokens.size() <= tokens_max) return {};
    return std::unexpected(invalid(fmt::format("there are at most {} tokens", tokens_max)));
  }

  Checked operator()(const Observe& command) {
    if (command.size() > observe_sightings_max)
      return std::unexpected(
          invalid(fmt::format("at most {} hosts are recorded at once", observe_sightings_max)));
    for (const Sighting& sighting : command.sightings) {
      if (std::max(sighting.mac, sighting.rival) > mac_number_max)
        return std::unexpected(invalid("a MAC address has more than 48 bits"));
      TRY_VOID(check_text("hostname", sighting.hostname, hostname_bytes_max));
      if (!sighting.duid.empty() && parse_duid(sighting.duid) != sighting.duid)
        return std::unexpected(invalid("a DUID is not valid"));
    }
    return check_vrf(command.vrf);
  }
  Checked operator()(const ForgetObservations& command) {
    TRY_VOID(check_prefix(command.within));
    return check_vrf(command.vrf);
  }
  Checked operator()(const ForgetVacated& command) {
    const auto& [first, last] = command.within;
    if (first.family != last.family || last < first ||
        !is_valid(Prefix{last, bits_of(last.family)}))
      return std::unexpected(invalid("the range is not valid"));
    return check_vrf(command.vrf);
  }

  Checked check_model(const base::Boxed<NetworkModel>& like) {
    return like && like->prefix ? check_prefix(*like->prefix) : Checked();
  }

  Checked operator()(const CreateNetwork& command) {
    TRY_VOID(check_model(command.like));
    TRY_VOID(check_vrf(command.vrf));
    TRY_VOID(check_prefix(command.prefix));
    TRY_VOID(check_text("description", command.description, description_bytes_max));
    const std::uint32_t threshold = command.extras ? command.extras->threshold_percent : 0;
    TRY_VOID(check_network_numbers(command.quarantine_seconds, threshold));
    if (command.extras) {
      TRY_VOID(check_metadata(command.extras->metadata));
      TRY_VOID(check_text("comments", command.extras->comments, comments_bytes_max));
    }
    return check_tags(command.tags);
  }

  Checked operator()(const UpdateNetwork& command) {
    TRY_VOID(check_text("description", command.description.value_or(""), description_bytes_max));
    TRY_VOID(check_network_numbers(command.quarantine_seconds.value_or(0),
                                   command.threshold_percent.value_or(0)));
    if (command.metadata) TRY_VOID(check_patch(*command.metadata));
    if (command.prefix) TRY_VOID(check_prefix(*command.prefix));
    if (command.prefix && command.vrf)
      return std::unexpected(
          invalid("a network gets another cidr or another vrf, one after the other"));
    if (command.vrf) TRY_VOID(check_vrf(*command.vrf));
    TRY_VOID(check_text("comments", command.comments.value_or(""), comments_bytes_max));
    return command.tags ? check_tags(*command.tags) : Checked();
  }

  Checked operator()(const CreateVlan& command) {
    if (command.vid != 0 && !command.ranges.empty())
      return std::unexpected(
          invalid("give either a VID or a range for the next free VID, not both"));
    if (command.vid != 0) TRY_VOID(check_vid(command.vid));
    if (command.ranges.size() > vid_ranges_max)
      return std::unexpected(
          invalid(fmt::format("at most {} ranges of VIDs are allowed", vid_ranges_max)));
    for (const VidRange& range : command.ranges) {
      TRY_VOID(check_vid(range.first));
      TRY_VOID(check_vid(range.last));
      if (range.last < range.first)
        return std::unexpected(invalid("a range of VIDs ends before it begins"));
    }
    return check_fields(command);
  }

  Checked operator()(const UpdateVlan& command) {
    TRY_VOID(check_vid(command.vid.value_or(vid_min)));
    return check_fields(command);
  }

  Checked operator()(const CreateLabel& command) {
    TRY_VOID(check_label_names(command.name, command.slug));
    TRY_VOID(check_fields(command));
    return command.kind == LabelKind::tag ? check_tags({command.name}) : Checked();
  }

  Checked operator()(const UpdateLabel& command) {
    TRY_VOID(check_label_names(command.name, command.slug.value_or("")));
    return check_fields(command);
  }

  Checked operator()(const SplitNetwork&) { return {}; }

  Checked operator()(const MergeNetworks& command) {
    if (command.ids.size() < 2 || command.ids.size() > subnets_max)
      return std::unexpected(
          invalid(fmt::format("ids must be from 2 to {} networks", subnets_max)));
    std::vector<NetworkId> ids = command.ids;
    std::sort(ids.begin(), ids.end());
    if (std::adjacent_find(ids.begin(), ids.end()) == ids.end()) return {};
    return std::unexpected(invalid("ids must be different networks"));
  }

  Checked operator()(const CarveNetworks& command) {
    TRY_VOID(check_model(command.like));
    if (command.reuses && command.description.empty())
      return std::unexpected(invalid("reuse needs a description"));
    if (command.count == 0 || command.count > subnets_max)
      return std::unexpected(invalid(fmt::format("count must be from 1 to {}", subnets_max)));
    if (command.where) TRY_VOID(check_selector(*command.where));
    TRY_VOID(check_metadata(command.metadata));
    TRY_VOID(check_text("description", command.description, description_bytes_max));
    return check_tags(command.tags);
  }

  Checked operator()(const DeleteNetwork&) { return {}; }

  Checked operator()(const Allocate& command) {
    if (const auto* prefix = std::get_if<Prefix>(&command.network)) TRY_VOID(check_prefix(*prefix));
    TRY_VOID(check_vrf(command.vrf));
    if (command.count == 0) return std::unexpected(invalid("count must be at least 1"));
    TRY_VOID(check_ttl(command.ttl_seconds.value_or(1)));
    TRY_VOID(check_text("hostname", command.hostname, hostname_bytes_max));
    TRY_VOID(check_text("description", command.description, description_bytes_max));
    if (command.options) TRY_VOID(check_options(command, *command.options));
    if (command.where) {
      if (const auto& options = command.options;
          options && (options->ip || options->range_start || options->range_end ||
                      !options->exclude.empty()))
        return std::unexpected(
            invalid("where cannot be combined with ip, range_start, range_end or exclude"));
      TRY_VOID(check_selector(*command.where));
    }
    return check_tags(command.tags);
  }

  Checked operator()(const CreateReservation& command) {
    TRY_VOID(check_vrf(command.vrf));
    if (command.first.family != command.last.family)
      return std::unexpected(invalid("start and end are not of one address family"));
    if (command.last < command.first) return std::unexpected(invalid("end is before start"));
    return check_fields(command);
  }

  Checked operator()(const Release&) { return {}; }
  Checked operator()(const ReleaseNetwork&) { return {}; }
  Checked operator()(const ExpireLeases&) { return {}; }
  Checked operator()(const AdvanceClock&) { return {}; }
  Checked operator()(const StepClock&) { return {}; }
  Checked operator()(const RequireAuthentication&) { return {}; }
  Checked operator()(const CutAudit& command) {
    return check_expiry(command.cut.time);
  }
  Checked operator()(const SaveRecords& command) {
    if (command.labels.size() + command.vlans.size() <= SaveRecords::batch_max) return {};
    return std::unexpected(
        invalid(fmt::format("at most {} records are saved at once", SaveRecords::batch_max)));
  }

  Checked operator()(const RecordRefusal& command) {
    if (!command.response.empty() && command.response.size() <= RecordRefusal::bytes_max) return {};
    return std::unexpected(
        invalid(fmt::format("a refusal must have 1 to {} bytes", RecordRefusal::bytes_max)));
  }

  Checked operator()(const RecordEvent& command) {
    TRY_VOID(check_text("action", command.action, tag_bytes_max));
    TRY_VOID(check_text("resource", command.resource, tag_bytes_max));
    return check_text("details", command.details, description_bytes_max);
  }

  Checked operator()(const UpdateAllocation& command) {
    const auto of = [](const std::optional<std::string>& text) { return text.value_or(""); };
    TRY_VOID(check_text("hostname", of(command.hostname), hostname_bytes_max));
    TRY_VOID(check_text("description", of(command.description), description_bytes_max));
    for (const Attribute& one : attributes)
      TRY_VOID(check_text(one.name, of(command.attributes[one.member]), one.bytes_max));
    TRY_VOID(check_expiry(command.expires_at.value_or(std::nullopt)));
    if (command.ttl_seconds) TRY_VOID(check_ttl(*command.ttl_seconds));
    if (command.unique_hostname && of(command.hostname).empty())
      return std::unexpected(invalid("unique_hostname needs a hostname"));
    if (command.metadata) TRY_VOID(check_patch(*command.metadata));
    return command.tags ? check_tags(*command.tags) : Checked();
  }

  Checked operator()(const RenewLease& command) {
    return check_ttl(command.ttl_seconds);
  }

  // An earlier version must be an object that a command could have created.
  Checked check_earlier(const HasFieldTable auto& one) {
    return (*this)(command_that_creates(one));
  }
  Checked check_earlier(const Network& one) {
    if (const auto gateway = one.gateway(); gateway && !one.prefix.contains(*gateway))
      return std::unexpected(invalid("the gateway is not in the network"));
    return (*this)(CreateNetwork{one.prefix, one.description, one.tags, one.quarantine_seconds,
                                 one.vrf, one.extras});
  }
  Checked check_earlier(const Allocation& one) {
    if (one.last < one.first || one.status != AllocationStatus::allocated || one.released_at)
      return std::unexpected(invalid("the allocation is not an active range of addresses"));
    AllocateOptions options;
    static_cast<AllocationExtras&>(options) = one.extras.value_or_default();
    options.expires_at = one.expires_at;
    return (*this)(Allocate{one.network_id, 1, one.hostname, one.description, one.tags, {},
                            std::move(options)});
  }
  Checked check_earlier(const Vlan& one) {
    TRY_VOID(check_vid(one.vid));
    return (*this)(command_that_creates(one));
  }
  Checked check_earlier(const CustomField& one) {
    if (!rules_of(version).has_custom_fields)
      return std::unexpected(invalid("there are no custom fields yet"));
    TRY_VOID((*this)(command_that_creates(one)));
    CustomField copy = one;
    return normalize_definition(copy);
  }
  Checked check_earlier(const Label& one) {
    if (one.slug.empty()) return std::unexpected(invalid("slug must not be empty"));
    return (*this)(command_that_creates(one));
  }

  Checked operator()(const Undo& command) {
    if (command.reversals.empty() || command.reversals.size() > undo_objects_max)
      return std::unexpected(
          invalid(fmt::format("an undo changes 1 to {} objects", undo_objects_max)));
    std::vector<ObjectId> ids;
    for (const Reversal& reversal : command.reversals) {
      ids.push_back(reversal.id);
      const auto& earlier = reversal.earlier;
      const auto* const vrf = earlier ? std::get_if<Vrf>(&*earlier) : nullptr;
      if (reversal.id == ObjectId{ObjectKind::vrf, vrf_default.value()} &&
          (vrf == nullptr || vrf->name != vrf_default_name))
        return std::unexpected(invalid("the VRF default cannot be renamed or deleted"));
      if (earlier ? object_id_of(*earlier).kind != reversal.id.kind : !reversal.if_revision)
        return std::unexpected(invalid("an undo has an invalid earlier version"));
      if (is_naming(reversal)) continue;
      if (reversal.later && (!earlier || !reversal.if_revision ||
                             object_id_of(*reversal.later).kind != reversal.id.kind))
        return std::unexpected(invalid("an undo has an invalid later version"));
      if (!earlier) continue;
      TRY_VOID(std::visit([this](const auto& one) { return check_earlier(one); }, *earlier));
    }
    std::ranges::sort(ids);
    if (std::ranges::adjacent_find(ids) == ids.end()) return {};
    return std::unexpected(invalid("an undo names an object twice"));
  }

  Checked operator()(const Import& command) {
    if (command.rows.size() > operations_max)
      return std::unexpected(
          invalid(fmt::format("an import has at most {} rows at a time", operations_max)));
    if (!command.terms.empty() && command.terms.size() != command.rows.size())
      return std::unexpected(invalid("an import has terms for each row, or for none"));
    for (const RowTerms& terms : command.terms)
      if (terms.resets.size() > resets_max || terms.encoded_hints.size() > resets_max)
        return std::unexpected(invalid(fmt::format("a row empties at most {} fields", resets_max)));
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
      if (!is_row || !row.references.empty() || row.if_revision)
        return std::unexpected(invalid("no such row"));
    }
    return {};
  }

  Checked operator()(const Transaction& command) {
    if (command.operations.empty())
      return std::unexpected(invalid("a transaction needs at least one operation"));
    if (command.operations.size() > operations_max)
      return std::unexpected(
          invalid(fmt::format("a transaction has at most {} operations", operations_max)));
    std::uint64_t records = 0;
    for (std::size_t i = 0; i < command.operations.size(); ++i) {
      const Operation& operation = command.operations[i];
      const auto* allocate = std::get_if<Allocate>(&operation.body);
      const bool scatters = allocate && allocate->options && allocate->options->scattered;
      const auto* carve = std::get_if<CarveNetworks>(&operation.body);
      records += scatters ? std::min(allocate->count, scattered_max)
                 : carve  ? std::min(carve->count, subnets_max)
                          : 1;
      if (!traits_of(operation.body).in_transaction)
        return std::unexpected(invalid("no such operation"));
      if (operation.if_revision && !takes_precondition(operation.body))
        return std::unexpected(invalid("the operation takes no precondition"));
      if (operation.references.size() > references_max)
        return std::unexpected(
            invalid(fmt::format("an operation has at most {} references", references_max)));
      for (const Reference& reference : operation.references)
        if (reference.operation >= i)
          return std::unexpected(invalid("an operation can refer to earlier ones alone"));
    }
    if (records <= transaction_records_max) return {};
    return std::unexpected(invalid(fmt::format("a transaction makes at most {} records, not {}",
                                               transaction_records_max, records)));
  }
};

}  // namespace

bool is_reserved_actor(std::string_view name) { return name == "system" || name == "cli"; }

bool is_token_name(std::string_view name) {
  return !name.empty() && !is_reserved_actor(name) && !parse_token_id(name) &&
         name.find('/') == std::string_view::npos;
}

Checked check_limits(const Command& command, CommandVersion version) {
  TRY_VOID(check_text("actor", command.actor, actor_bytes_max));
  TRY_VOID(check_text("the message", command.message, write_message_bytes_max));
  if (command.groups.size() > grants_max)
    return std::unexpected(
        invalid(fmt::format("a command can name at most {} groups", grants_max)));
  for (const std::string& group : command.groups) TRY_VOID(check_group(group));
  const IdempotencyKey& idempotency = command.idempotency;
  TRY_VOID(check_text("the idempotency key", idempotency.key, idempotency_key_bytes_max));
  if (idempotency.retention_seconds > idempotency_seconds_max)
    return std::unexpected(invalid(
        fmt::format("an idempotency key is kept for {} seconds at most", idempotency_seconds_max)));
  if (idempotency.keys_max > idempotency_keys_max)
    return std::unexpected(
        invalid(fmt::format("at most {} idempotency keys can be stored", idempotency_keys_max)));
  if (command.precondition) {
    if (!takes_precondition(command.body))
      return std::unexpected(invalid("the command takes no precondition"));
    if (command.precondition->revisions.size() > precondition_revisions_max)
      return std::unexpected(invalid(
          fmt::format("a precondition names at most {} revisions", precondition_revisions_max)));
  }
  return check_limits(command.body, version);
}

Checked check_limits(const PlanObject& object, CommandVersion version) {
  return std::visit([version](const auto& one) { return BodyCheck{version}.check_earlier(one); },
                    object);
}

Checked check_limits(const CommandBody& body, CommandVersion version) {
  return std::visit(BodyCheck{version}, body);
}

}  // namespace ipam
