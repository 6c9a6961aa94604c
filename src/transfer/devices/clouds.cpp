// Reads the JSON output of the AWS, Azure and Google Cloud command-line tools that lists virtual
// networks and subnets. In this file, "VPC" also means an Azure virtual network.
#include <fmt/format.h>

#include <algorithm>
#include <boost/json/value.hpp>
#include <set>
#include <span>
#include <utility>

#include "base/text.hpp"
#include "ipam/model/plan_limits.hpp"
#include "transfer/devices/readers.hpp"
#include "transfer/documents/document_reader.hpp"
#include "transfer/rows/row_values.hpp"
#include "transfer/rows/secret_values.hpp"
#include "transfer/syntax/lines.hpp"

namespace transfer::devices {
namespace {

void put_metadata(ipam::Metadata& metadata, std::string_view key, std::string_view value,
                  Findings& findings) {
  if (metadata.contains(std::string(key))) return;
  std::vector<std::string> ignored;
  keep(metadata, description_from(key), description_from(value), ignored);
  for (std::string& kind : ignored) findings.ignore(std::move(kind));
}

using Json = boost::json::value;

// Returns the member with this name in any letter case, or null. It also looks inside "properties",
// where Azure's REST API puts most members.
const Json& json_member(const Json& object, std::string_view name) {
  static const Json none;
  if (!object.is_object()) return none;
  for (const Json* level : {&object, object.get_object().if_contains("properties")})
    if (level != nullptr && level->is_object())
      for (const auto& entry : level->get_object())
        if (base::equal_ignoring_case(entry.key(), name)) return entry.value();
  return none;
}

std::string json_text(const Json& object, std::string_view name) {
  return description_from(text_of(json_member(object, name)));
}

// Returns `value` as a list. An array gives its elements, null gives an empty list, and any other
// value gives a list of one element.
std::span<const Json> json_items(const Json& value) {
  if (value.is_array()) return {value.get_array().data(), value.get_array().size()};
  return {&value, value.is_null() ? 0U : 1U};
}

// Returns the part of a resource path that follows "/key/".
std::string path_part(std::string_view path, std::string_view key) {
  const std::vector<std::string_view> parts = base::split_list(path, "/");
  for (std::size_t i = parts.size(); i-- > 1;)
    if (base::equal_ignoring_case(parts[i - 1], key)) return std::string(parts[i]);
  return {};
}

struct Vpc {
  std::string id = {};
  std::string name = {};
  // The resource group or project, which distinguishes VPCs with the same name.
  std::string scope = {};
};

enum class Block : std::uint8_t { subnet, secondary_range, vpc };

// The properties that all the prefixes of a subnet or VPC share.
struct Resource {
  Block block = Block::subnet;
  Vpc vpc = {};
  std::string description = {};
  ipam::Metadata metadata = {};
  // If false, the resource has no description, and its identifier is used instead.
  bool is_described = false;
};

class CloudReader : public DocumentReader {
 protected:
  explicit CloudReader(std::string_view provider) : provider_(provider) {}

  // Reads one JSON object. Returns false if it is neither a subnet nor a VPC.
  virtual bool read_resource(const Json& object, Findings& findings) = 0;

  // Returns the addresses that the cloud provider reserves in a subnet. AWS and Azure reserve the
  // first four addresses and the last address. The result omits the IPv4 network and broadcast
  // addresses.
  virtual std::vector<Range> reserved_in(const ipam::Prefix& prefix) const {
    const auto [family, start] = prefix.base;
    std::vector<Range> ranges = {Range{{family, start + 1}, {family, start + 3}}};
    if (family == ipam::Family::ipv6) ranges.push_back({prefix.last(), prefix.last()});
    return ranges;
  }

  void add_block(const Resource& resource, const std::string& cidr, Findings& findings) {
    if (cidr.empty() || findings.is_over()) return;
    const auto prefix = ipam::parse_prefix(cidr);
    if (!prefix) return findings.refuse(position_, prefix.error());
    NetworkRow row{.prefix = *prefix, .description = resource.description};
    for (const auto& [key, value] : resource.metadata)
      put_metadata(row.metadata, key, value, findings);
    if (resource.block == Block::vpc) row.status = "container";
    // All addresses of a secondary range are usable.
    row.is_pool = resource.block == Block::secondary_range;

    // Estimate the memory use, and stop if it exceeds the limit. Even a small file can need much
    // memory, because each prefix gets a copy of its resource's metadata.
    constexpr std::size_t entry_bytes = 128;
    bytes_ += sizeof(Entry) + row.description.size() + resource.vpc.id.size();
    for (const auto& [key, value] : row.metadata) bytes_ += entry_bytes + key.size() + value.size();
    if (bytes_ > 2 * file_bytes_max)
      return findings.stop(position_, "the file has too many subnets: split the file");
    vpcs_.emplace(resource.vpc.id, resource.vpc);
    entries_.push_back({position_, resource.block, resource.vpc.id, std::move(row),
                        resource.is_described});
  }

  static void add_cloud_tag(Resource& resource, std::string_view key, std::string_view value,
                            Findings& findings) {
    if (const auto stored =
            key_unless_secret(key, fmt::format("tag_{}", key), findings, kind_of_value(value)))
      put_metadata(resource.metadata, *stored, value, findings);
  }

 private:
  struct Entry {
    std::uint64_t position = 0;
    Block block = Block::subnet;
    std::string vpc;
    NetworkRow row;
    bool is_described = false;
  };

  void document(const Json& root, Findings& findings) final {
    walk(root, findings);
    if (entries_.empty() && findings.error_count() == 0)
      return findings.refuse(0, fmt::format("the file has no {} subnets or networks", provider_));
    std::ranges::stable_sort(entries_, [](const Entry& a, const Entry& b) {
      return std::pair(a.row.prefix, a.block) < std::pair(b.row.prefix, b.block);
    });
    const std::map<std::string, std::string> vrfs = separate_vrfs(findings);
    std::set<std::pair<std::string, ipam::Prefix>> added;
    for (Entry& entry : entries_) {
      if (const auto vrf = vrfs.find(entry.vpc); vrf != vrfs.end()) entry.row.vrf = vrf->second;
      // Import each prefix only once per VRF. If a subnet has the same prefix as its VPC, the
      // subnet is imported, because it sorts first.
      if (added.emplace(entry.row.vrf, entry.row.prefix).second)
        add_rows(entry, findings);
      else
        findings.ignore("repeated address range");
    }
  }

  // Searches the JSON recursively for subnets and VPCs, which may be nested in pages and wrapper
  // objects. The JSON parser has limited the depth.
  void walk(const Json& value, Findings& findings) {
    if (findings.is_over()) return;
    if (value.is_array())
      for (const Json& element : value.get_array()) walk(element, findings);
    if (!value.is_object()) return;
    ++position_;
    if (read_resource(value, findings)) return;
    --position_;
    for (const std::string_view token : {"NextToken", "nextLink", "nextPageToken"})
      if (!json_text(value, token).empty())
        findings.warn(0, "the list refers to a further page: check that the file has all subnets");
    for (const auto& entry : value.get_object()) walk(entry.value(), findings);
  }

  // Returns a VRF name for each VPC that overlaps another one. REQUIRES: entries_ is sorted.
  std::map<std::string, std::string> separate_vrfs(Findings& findings) const {
    // Two prefixes overlap only if one contains the other, so it is enough to compare each entry
    // with the outermost entry that contains it.
    std::set<std::string> overlapping;
    const Entry* outer = nullptr;
    for (const Entry& entry : entries_) {
      if (outer == nullptr || !outer->row.prefix.contains(entry.row.prefix)) outer = &entry;
      if (outer->vpc != entry.vpc) overlapping.insert({outer->vpc, entry.vpc});
    }
    std::map<std::string, std::size_t> name_counts;
    for (const auto& entry : vpcs_) ++name_counts[entry.second.name];
    std::map<std::string, std::string> vrfs;
    std::set<std::string> taken;
    for (const std::string& id : overlapping) {
      const Vpc& vpc = vpcs_.at(id);
      std::string name = vpc.name;
      if (name_counts[name] > 1 || name == ipam::vrf_default_name || ipam::parse_vrf_id(name))
        name = fmt::format("{}.{}", vpc.scope.empty() ? provider_ : vpc.scope, vpc.name);
      if (name.empty() || name.size() > ipam::vrf_name_bytes_max || taken.contains(name))
        name = fmt::format("{} network {}", provider_, vrfs.size() + 1);
      taken.insert(name);
      findings.warn(0, fmt::format("the network {:?} overlaps another network in the file, so it "
                                   "is imported into the VRF {:?}", vpc.name, name));
      vrfs.emplace(id, std::move(name));
    }
    return vrfs;
  }

  void add_rows(Entry& entry, Findings& findings) const {
    const ipam::Prefix prefix = entry.row.prefix;
    const std::string vrf = entry.row.vrf;
    constexpr int host_bits_min = 3;  // No provider has subnets smaller than a /29.
    const bool has_reserved = entry.block == Block::subnet &&
                              ipam::bits_of(prefix.base.family) - prefix.length >= host_bits_min;
    if (has_reserved && prefix.base.family == ipam::Family::ipv4)
      entry.row.gateway = ipam::usable_range(prefix).first;
    ipam::RowHints hints{.is_moved = !vrf.empty()};
    if (!entry.is_described) hints.derived = {"description"};
    findings.add(entry.position, std::move(entry.row), {}, std::move(hints));
    if (!has_reserved) return;
    for (const Range& range : reserved_in(prefix))
      findings.add(entry.position,
                   ReservationRow{vrf, range.first, range.last,
                                  fmt::format("Reserved by {}", provider_)},
                   {}, {.derived = {"reason"}});
  }

  std::string provider_;
  std::uint64_t position_ = 0;  // The number of the current resource, counted from 1.
  std::size_t bytes_ = 0;
  std::vector<Entry> entries_;
  std::map<std::string, Vpc> vpcs_;  // The VPCs by ID.
};

class AwsReader final : public CloudReader {
 public:
  AwsReader() : CloudReader("AWS") {}

 private:
  bool read_resource(const Json& object, Findings& findings) override {
    const std::string vpc = json_text(object, "VpcId");
    const std::string subnet = json_text(object, "SubnetId");
    const std::string cidr = json_text(object, "CidrBlock");
    const Json& ipv6_blocks = json_member(object, "Ipv6CidrBlockAssociationSet");
    if ((vpc.empty() && subnet.empty()) || (cidr.empty() && ipv6_blocks.is_null())) return false;
    // Treat the object as a subnet if it has a subnet ID or an availability zone. The ID alone is
    // not reliable, because the AWS option `--query` can remove it from the output.
    const std::string zone = json_text(object, "AvailabilityZone");
    Resource resource{subnet.empty() && zone.empty() ? Block::vpc : Block::subnet,
                      {vpc, vpc},
                      subnet.empty() ? vpc : subnet,
                      {{"vpc", vpc}, {"subnet_id", subnet}, {"availability_zone", zone},
                       {"account", json_text(object, "OwnerId")}}};
    if (std::string name = json_text(object, "Name"); !name.empty())
      resource.description = std::move(name);
    for (const Json& tag : json_items(json_member(object, "Tags"))) {
      const std::string key = json_text(tag, "Key");
      if (key == "Name")
        resource.description = json_text(tag, "Value");
      else
        add_cloud_tag(resource, key, json_text(tag, "Value"), findings);
    }
    resource.is_described = resource.description != (subnet.empty() ? vpc : subnet);
    add_block(resource, cidr, findings);
    const auto add_associations = [&](const Json& associations, const std::string& field) {
      for (const Json& association : json_items(associations)) {
        const std::string state = json_text(json_member(association, field + "State"), "State");
        if (is_one_of(state, {"disassociated", "failed"}))
          findings.ignore("address range that is not associated");
        else if (const std::string more = json_text(association, field); more != cidr)
          add_block(resource, more, findings);
      }
    };
    add_associations(json_member(object, "CidrBlockAssociationSet"), "CidrBlock");
    add_associations(ipv6_blocks, "Ipv6CidrBlock");
    return true;
  }
};

class AzureReader final : public CloudReader {
 public:
  AzureReader() : CloudReader("Azure") {}

 private:
  static Vpc vpc_of(const Json& object) {
    const std::string id = json_text(object, "id");
    const std::string name = path_part(id, "virtualNetworks");
    std::string group = path_part(id, "resourceGroups");
    if (group.empty()) group = json_text(object, "resourceGroup");
    const std::string own = name.empty() && !json_member(object, "addressSpace").is_null()
                                ? json_text(object, "name")
                                : name;
    return {base::lower_case(fmt::format("{}/{}/{}", path_part(id, "subscriptions"), group, own)),
            own, group};
  }

  bool read_subnet(const Json& subnet, const Vpc& vpc, Findings& findings) {
    const Resource resource{Block::subnet, vpc, json_text(subnet, "name"),
                            {{"vnet", vpc.name}, {"resource_group", vpc.scope}}};
    bool has_prefix = false;
    for (const std::string_view field : {"addressPrefix", "addressPrefixes"})
      for (const Json& cidr : json_items(json_member(subnet, field))) {
        add_block(resource, text_of(cidr), findings);
        has_prefix = true;
      }
    return has_prefix;
  }

  bool read_resource(const Json& object, Findings& findings) override {
    const Json& space = json_member(object, "addressSpace");
    // An object with a nextHopType is a route and not a subnet, although it also has an
    // addressPrefix.
    if (space.is_null())
      return json_member(object, "nextHopType").is_null() &&
             read_subnet(object, vpc_of(object), findings);
    const Vpc vpc = vpc_of(object);
    Resource resource{Block::vpc, vpc, vpc.name,
                      {{"vnet", vpc.name}, {"resource_group", vpc.scope},
                       {"region", json_text(object, "location")}}};
    if (const Json& tags = json_member(object, "tags"); tags.is_object())
      for (const auto& tag : tags.get_object())
        add_cloud_tag(resource, tag.key(), text_of(tag.value()), findings);
    for (const Json& cidr : json_items(json_member(space, "addressPrefixes")))
      add_block(resource, text_of(cidr), findings);
    for (const Json& subnet : json_items(json_member(object, "subnets")))
      if (!read_subnet(subnet, vpc, findings)) findings.ignore("subnet without an address range");
    return true;
  }
};

class GcpReader final : public CloudReader {
 public:
  GcpReader() : CloudReader("Google Cloud") {}

 private:
  // Returns the addresses that Google Cloud reserves in addition to the gateway. For IPv4, this is
  // the second-to-last address. For IPv6, these are the first and the last /96.
  std::vector<Range> reserved_in(const ipam::Prefix& prefix) const override {
    const ipam::UsableRange usable = ipam::usable_range(prefix);
    if (prefix.base.family == ipam::Family::ipv4) return {{usable.last, usable.last}};
    constexpr int host_length = 96;
    if (prefix.length >= host_length) return {};
    const ipam::Prefix first{prefix.base, host_length};
    return {{usable.first, first.last()},
            {{ipam::Family::ipv6, usable.last.value & first.mask()}, usable.last}};
  }

  bool read_resource(const Json& object, Findings& findings) override {
    std::set<std::string> cidrs;
    for (const std::string_view field :
         {"ipCidrRange", "ipv6CidrRange", "internalIpv6Prefix", "externalIpv6Prefix"})
      if (std::string cidr = json_text(object, field); !cidr.empty()) cidrs.insert(std::move(cidr));
    if (cidrs.empty()) return false;
    const std::string url = json_text(object, "network");
    const std::string project = path_part(url, "projects");
    const std::string network = url.substr(url.rfind('/') + 1);
    const std::string region = json_text(object, "region");
    const std::string name = json_text(object, "name");
    Resource resource{Block::subnet, {project + "/" + network, network, project}, name,
                      {{"vpc", network}, {"project", project},
                       {"region", region.substr(region.rfind('/') + 1)},
                       {"subnet_description", json_text(object, "description")}}};
    for (const std::string& cidr : cidrs) add_block(resource, cidr, findings);
    resource.block = Block::secondary_range;
    resource.metadata["secondary_range_of"] = name;
    for (const Json& range : json_items(json_member(object, "secondaryIpRanges"))) {
      resource.description = json_text(range, "rangeName");
      add_block(resource, json_text(range, "ipCidrRange"), findings);
    }
    return true;
  }
};

// Returns the position of the first JSON member with this name, or npos.
std::size_t json_key_at(std::string_view head, std::string_view name) {
  const std::string quoted = fmt::format("\"{}\"", name);
  for (std::size_t at = 0; (at = head.find(quoted, at)) != head.npos; at += quoted.size())
    if (base::trim(head.substr(at + quoted.size())).starts_with(':')) return at;
  return head.npos;
}

// Scores the start of a file as a cloud provider's JSON by looking for one of the member names in
// `keys`. ipam exports and NetBox documents are excluded, because their metadata or custom fields
// can use the same names.
Match match_cloud(std::string_view head, std::initializer_list<std::string_view> keys) {
  const std::size_t first = head.find_first_not_of(" \t\n");
  if (first == head.npos || (head[first] != '{' && head[first] != '[')) return Match::none;
  std::size_t foreign = head.npos;
  for (const std::string_view key : {"cidr", "metadata", "custom_fields", "custom_field_data"})
    foreign = std::min(foreign, json_key_at(head, key));
  const auto is_there = [&](std::string_view key) { return json_key_at(head, key) < foreign; };
  return std::ranges::any_of(keys, is_there) ? Match::certain : Match::none;
}

}  // namespace

Match match_aws(std::string_view head) {
  if (match_cloud(head, {"VpcId", "SubnetId"}) == Match::none) return Match::none;
  return match_cloud(head, {"CidrBlock", "Ipv6CidrBlock"});
}

Match match_azure(std::string_view head) {
  return match_cloud(head, {"addressSpace", "addressPrefix", "addressPrefixes", "AddressPrefixes"});
}

Match match_gcp(std::string_view head) {
  return match_cloud(head, {"ipCidrRange", "internalIpv6Prefix", "externalIpv6Prefix"});
}

std::unique_ptr<FormatReader> make_aws(std::string_view /*head*/) {
  return std::make_unique<AwsReader>();
}

std::unique_ptr<FormatReader> make_azure(std::string_view /*head*/) {
  return std::make_unique<AzureReader>();
}

std::unique_ptr<FormatReader> make_gcp(std::string_view /*head*/) {
  return std::make_unique<GcpReader>();
}

}  // namespace transfer::devices
