#include "transfer/rows/fields.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "base/text.hpp"
#include "ipam/model/imports/export_stamp.hpp"
#include "transfer/rows/columns.hpp"
#include "transfer/rows/row_values.hpp"
#include "transfer/rows/tag_lists.hpp"
#include "transfer/rows/values.hpp"

namespace transfer {

namespace {

constexpr std::string_view metadata_prefix = "metadata.";
constexpr std::string_view derived_field_name = "derived";
constexpr std::string_view column_value_name = "column_value";

// A whole number as spreadsheets write it: "120.0".
std::string without_point(std::string text) {
  if (text.ends_with(".0")) text.resize(text.size() - 2);
  return text;
}

std::string text_of_field(const Field& field) {
  return field.is_verbatim ? field.value : cleaned(field.value);
}

// The fields of a record, each taken once; what nobody takes is kept as metadata.
class Record {
 public:
  Record(std::vector<Field> fields, Reading& reading)
      : fields_(std::move(fields)), is_taken_(fields_.size()), reading_(reading) {
    for (Field& field : fields_)
      if (field.label.empty()) field.label = field.name;
    for (std::size_t i = 0; i < fields_.size(); ++i)
      if (is_one_of(fields_[i].name, {"", "setting", shown_field}))
        other_columns_.emplace_back(i, squeezed(fields_[i].label));
  }

  // The first that is not empty.
  std::string_view value_of(std::string_view name) const {
    for (const Field& field : fields_)
      if (field.name == name && (field.is_verbatim || !says_nothing(field.value)))
        return field.value;
    return {};
  }
  bool is_verbatim(std::string_view name) const {
    return std::ranges::any_of(
        fields_, [name](const Field& field) { return field.name == name && field.is_verbatim; });
  }
  bool has(std::string_view name) const { return !value_of(name).empty(); }
  bool has_only(std::initializer_list<std::string_view> names) const {
    return std::all_of(fields_.begin(), fields_.end(), [names](const Field& field) {
      return field.value.empty() || is_one_of(field.name, names);
    });
  }

  // These two read columns that are not fields in every type of row, by their squeezed() names.
  // The first name that has a value wins. A column that is not taken also becomes metadata.
  using Names = std::initializer_list<std::string_view>;
  std::string column(Names names) const {
    for (const std::string_view name : names)
      for (const auto& [index, known] : other_columns_)
        if (known == name && !says_nothing(fields_[index].value))
          return cleaned(base::trim(fields_[index].value));
    return {};
  }
  std::string take_column(Names names) {
    for (const std::string_view name : names)
      for (const auto& [index, known] : other_columns_) {
        if (known != name || fields_[index].value.empty()) continue;
        is_taken_[index] = true;
        return text_of_field(fields_[index]);
      }
    return {};
  }
  // Sets a metadata key unless the row has a value for it.
  void fill(ipam::Metadata& metadata, std::string_view key, std::string_view value) {
    if (value.empty() || ipam::find_value(metadata, key) != nullptr) return;
    transfer::keep(metadata, key, value, reading_.ignored);
  }

  // Stores a column under `key` instead of under its header, because a rename updates only `key`.
  void move_column(ipam::Metadata& metadata, std::string_view key, std::string_view name) {
    const std::string value = column({name});
    if (value.empty()) return;
    const std::string* const stored = ipam::find_value(metadata, key);
    if (stored != nullptr && base::trim(*stored) != value) return;
    for (const auto& [index, known] : other_columns_) {
      const Field& field = fields_[index];
      if (known == name && cleaned(base::trim(field.value)) == value) metadata.erase(key_of(field));
    }
    fill(metadata, key, value);
  }

  // A text for people, as it stands there.
  std::string take_text(std::string_view name) {
    for (std::size_t i = 0; i < fields_.size(); ++i) {
      if (fields_[i].name != name || is_taken_[i]) continue;
      is_taken_[i] = true;
      return text_of_field(fields_[i]);
    }
    return {};
  }
  // "" where it is missing or says that there is nothing. Columns must not contradict one another;
  // of "10.0.0.0" and "10.0.0.0/24" it is the second, which says more.
  std::string take(std::string_view name) {
    if (std::ranges::find(fields_, name, &Field::name) == fields_.end()) return {};
    const std::string_view first = value_of(name);
    std::string value = first.empty() ? std::string() : cleaned(base::trim(first));
    for (std::size_t i = 0; i < fields_.size(); ++i) {
      if (fields_[i].name != name) continue;
      is_taken_[i] = true;
      if (fields_[i].value == first) continue;
      std::string other = cleaned(base::trim(fields_[i].value));
      if (!value.empty() && other.starts_with(value + "/"))
        value = std::move(other);
      else if (!says_nothing(other) && other != value && !value.starts_with(other + "/") &&
               word_of(other) != word_of(value))
        refuse(name, fmt::format("one column has {:?}, but another has {:?}: remove one of the two "
                                 "values",
                                 value, other));
    }
    return value;
  }

  void refuse(std::string_view name, std::string_view text) {
    std::string_view label = name;
    for (const Field& field : fields_)
      if (!name.empty() && field.name == name) label = field.label;
    reading_.error_of_field[std::string(name)] = reading_.errors.size();
    reading_.errors.push_back(label.empty() ? std::string(text)
                                            : fmt::format("{}: {}", label, text));
  }
  // The value; where there is none, any, for the record is refused then.
  template <class T>
  T checked(std::string_view name, const std::expected<T, std::string>& result) {
    if (result) return *result;
    refuse(name, result.error());
    return {};
  }
  std::uint32_t take_number(std::string_view name) {
    const std::string text = without_point(take(name));
    if (text.empty()) return 0;
    const auto parsed = base::parse_integer<std::uint32_t>(text);
    const std::uint32_t number = parsed.value_or(0);
    if (!parsed) refuse(name, fmt::format("this must be a whole number, not {:?}", text));
    if (number == 0) reading_.resets.emplace_back(name);
    return number;
  }

  bool take_flag(std::string_view name) {
    const std::string text = take(name);
    if (text.empty()) return false;
    const bool is_set = is_one_of(word_of(text), {"true", "yes", "1"});
    if (!is_set) reading_.resets.emplace_back(name);
    return is_set;
  }
  std::optional<ipam::TimeMs> take_time(std::string_view name) {
    const std::string text = take(name);
    if (text.empty()) return std::nullopt;
    const auto time = ipam::parse_rfc3339(text);
    if (!time) refuse(name, fmt::format("{:?} is not a time such as 2030-01-31T12:00:00Z", text));
    return time;
  }

  // Of these fields, which the object has, those that are empty empty them.
  void clear(std::initializer_list<std::string_view> names) {
    if (std::ranges::none_of(fields_, &Field::clears)) return;
    for (const std::string_view name : names)
      if (is_empty(name)) reading_.resets.emplace_back(name);
  }
  bool is_empty(std::string_view name) const {
    const auto clears = [name](const Field& field) { return field.clears && field.name == name; };
    return std::any_of(fields_.begin(), fields_.end(), clears) && !has(name);
  }

  // All that is left.
  ipam::Metadata take_metadata() {
    ipam::Metadata metadata;
    for (const Field& field : fields_)
      if (field.name.starts_with(metadata_prefix) && !field.clears)
        metadata.emplace(field.name.substr(metadata_prefix.size()), text_of_field(field));
    for (std::size_t i = 0; i < fields_.size(); ++i)
      if (!is_taken_[i] && !fields_[i].name.starts_with(metadata_prefix))
        keep(fields_[i], metadata);
    if (metadata.empty() && is_empty("metadata")) {
      reading_.resets.emplace_back("metadata");
      return metadata;
    }
    for (std::size_t i = 0; i < fields_.size(); ++i) {
      const Field& field = fields_[i];
      if (!field.clears || is_taken_[i] || !would_be_kept(field.name)) continue;
      const std::string key = key_of(field);
      if (!metadata.contains(key)) reading_.resets.push_back(std::string(metadata_prefix) + key);
    }
    return metadata;
  }
  // Of an object that has no metadata.
  void ignore_rest(std::string_view type) {
    for (std::size_t i = 0; i < fields_.size(); ++i)
      if (!is_taken_[i] && !fields_[i].value.empty() && fields_[i].name != shown_field)
        reading_.ignored.push_back(fmt::format("{} of a {}", fields_[i].label, type));
  }
  void ignore(std::string kind) { reading_.ignored.push_back(std::move(kind)); }

 private:
  // As metadata, if it had a value. Where a row is placed, a value would make it another row.
  static bool would_be_kept(std::string_view name) {
    return !is_one_of(name, {shown_field, "expires_at", "metadata", "type", "cidr", "mask", "ip",
                             "end_ip", "range", "start", "end"});
  }
  // Of an entry of metadata.
  static std::string key_of(const Field& field) {
    return is_one_of(field.name, {"mac", "vlan"}) ? field.name : metadata_key(field.label);
  }

  void keep(const Field& field, ipam::Metadata& metadata) {
    const std::string_view name = field.name;
    if (field.value.empty() || name == shown_field) return;
    if (name == "expires_at") return ignore("end of a lease");  // of what is no allocation
    if (is_one_of(name, {"mac", "vlan", "gateway", "mask", "setting"}) && says_nothing(field.value))
      return;
    // What an installation leaves as it was at first: "no", or 0 as spreadsheets write it.
    if (is_one_of(name, {"setting", "gateway"}) &&
        (word_of(field.value).find_first_not_of("0.,e+") == std::string::npos ||
         is_one_of(word_of(field.value), {"no", "false", "default"})))
      return;
    if (name == "vlan")
      return transfer::keep(metadata, "vlan", without_point(cleaned(field.value)),
                            reading_.ignored);
    if (name == "mac") return keep_macs(metadata, field.value, reading_.ignored);
    transfer::keep(metadata, key_of(field), cleaned(field.value), reading_.ignored);
  }

  std::vector<Field> fields_;
  std::vector<bool> is_taken_;
  std::vector<std::pair<std::size_t, std::string>> other_columns_;  // index and squeezed() name
  Reading& reading_;
};

// A column such as "Lease End" makes its table a list of DHCP leases.
bool is_end_of_lease(const Field& field) {
  return field.name == "expires_at" && !field.value.empty() &&
         squeezed(field.label).find("lease") != std::string::npos;
}

// Returns nullopt if the row leaves its site to the column Location.
std::optional<std::string> stated_site_of(const Record& record) {
  // NetBox 4.2 and later write "dcim.site" or "DCIM | site" as the type of a scope.
  if (word_of(record.column({"scopetype"})).ends_with("site")) return record.column({"scope"});
  std::string site = record.column({"site", "sitename"});
  if (site.empty()) return std::nullopt;
  return site;
}

std::string site_named_by(const Record& record) {
  return stated_site_of(record).value_or(record.column({"location"}));
}

// Returns the metadata of a row, with the site and the tenant under their documented keys as well.
// A host or a range passes its hints, because its Location is its site only if its network has none
// (api/import/host_sites.hpp).
ipam::Metadata take_described_metadata(Record& record, ipam::RowHints* hints = nullptr) {
  ipam::Metadata metadata = record.take_metadata();
  const std::size_t entries = metadata.size();
  record.fill(metadata, ipam::site_key, site_named_by(record));
  if (hints != nullptr && metadata.size() > entries && !stated_site_of(record))
    hints->derived.emplace_back(ipam::site_key);
  record.fill(metadata, ipam::tenant_key, record.column({"tenantname", "customer"}));
  return metadata;
}

// The default L2 domain of phpIPAM corresponds to no group.
std::string group_of_domain(const std::string& domain) {
  return word_of(domain) == "default" ? "" : domain;
}

// Sets the keys that link a network to its VLAN from the columns that have other names.
void add_vlan_link(Record& record, ipam::Metadata& metadata) {
  if (const auto vid = read_vid(record.value_of("vid")))
    record.fill(metadata, ipam::vlan_key, std::to_string(*vid));
  if (!ipam::vlan_place_of(metadata)) return;
  record.move_column(metadata, ipam::vlan_name_key, "vlanname");
  record.move_column(metadata, ipam::vlan_group_key, "vlangroup");
  const std::string domain = record.column({"vlandomain", "l2domain"});
  record.fill(metadata, ipam::vlan_group_key, group_of_domain(domain));
  // In the default domain, the site must not act as the group.
  if (!domain.empty() && ipam::find_value(metadata, ipam::site_key) != nullptr)
    metadata.emplace(ipam::vlan_group_key, "");
}

// "" is the default one.
std::string vrf_named_by(Record& record) {
  std::string name = record.take_text("vrf");
  return name == ipam::vrf_default_name || (name == "-" && !record.is_verbatim("vrf")) ? "" : name;
}

Object vrf_of(Record& record) {
  VrfRow row{record.take_text("name"), record.take_text("description")};
  if (row.name.empty()) record.refuse("name", "a VRF needs a name");
  if (const std::string rd = record.take("rd"); !rd.empty())
    row.description += fmt::format("{}rd {}", row.description.empty() ? "" : "; ", rd);
  if (const std::string comments = record.take_text("comments"); !comments.empty())
    row.description += (row.description.empty() ? "" : "; ") + comments;
  record.clear({"description"});
  record.ignore_rest("vrf");
  return row;
}

// In the languages that other tools speak.
bool is_active(std::string_view word) {
  return is_one_of(word, {"active", "aktiv", "actif", "activo", "attivo", "ativo", "actief"});
}

// Words that a status is called by elsewhere; another one is refused later, and named.
std::string network_status_of(std::string_view text) {
  if (text.empty()) return {};
  const std::string word = word_of(text);
  if (is_one_of(word, {"in use", "used", "live", "online", "up", "enabled"}) || is_active(word))
    return "active";
  return says_nothing(word) ? "" : word;
}

Object network_of(Record& record) {
  NetworkRow row;
  row.vrf = vrf_named_by(record);
  const std::string_view place = record.has("cidr") ? "cidr" : record.has("ip") ? "ip" : "range";
  const std::string text = record.take(place);
  row.prefix = record.checked(place, read_network(text, record.take("mask")));
  row.description = record.take_text("description");
  row.tags = split_tags(record.take_text("tags"));
  row.status = network_status_of(record.take("status"));
  row.strategy = word_of(record.take("strategy"));
  if (const std::string gateway = record.take("gateway"); !gateway.empty())
    row.gateway = record.checked("gateway", read_interface(gateway)).address;
  row.quarantine_seconds = record.take_number("quarantine_seconds");
  row.threshold_percent = record.take_number("threshold_percent");
  row.is_pool = record.take_flag("pool");
  row.comments = record.take_text("comments");
  row.is_implied = record.value_of("implied") == "true";
  if (row.is_implied) (void)record.take("implied");
  record.clear({"description", "tags", "status", "strategy", "gateway", "quarantine_seconds",
                "threshold_percent", "pool", "comments"});
  row.metadata = take_described_metadata(record);
  add_vlan_link(record, row.metadata);
  return row;
}

enum class Use : std::uint8_t { held, free, ended, other };

Use use_of(std::string_view status) {
  const std::string word = word_of(status);
  if (says_nothing(word) || is_active(word) ||
      is_one_of(word, {"allocated", "used", "in use", "assigned", "online", "static", "up"}))
    return Use::held;
  if (is_one_of(word, {"free", "available", "unused", "unassigned"})) return Use::free;
  if (is_one_of(word, {"released", "expired"})) return Use::ended;
  return Use::other;
}

std::optional<Object> allocation_of(Record& record, Reading& reading) {
  const std::string_view status = record.value_of("status");
  const Use use = use_of(status);
  if (use == Use::ended)
    record.refuse("status",
                  fmt::format("an allocation with the status {:?} has ended and cannot be "
                              "imported: remove this row", status));
  if (use == Use::free) {
    record.ignore("free address");
    return std::nullopt;
  }
  if (use == Use::held) (void)record.take("status");
  AllocationRow row;
  row.vrf = vrf_named_by(record);
  const std::string ip = record.take("ip");
  if (ip.empty()) {
    record.refuse("", "an allocation needs an address in the column ip");
    return std::nullopt;
  }
  const Range range = record.checked("ip", read_range(ip, record.take("end_ip")));
  row.first = range.first;
  row.last = range.last;
  // A subnet in a column of its own, a mask, or the length in "10.0.0.5/24" name the network.
  const std::string mask = record.take("mask");
  if (const std::string cidr = record.take("cidr"); !cidr.empty()) {
    if (!ipam::parse_network_id(cidr)) {
      row.network = record.checked("cidr", read_network(cidr, mask));
      row.has_network = true;
    }
  } else if (const auto interface = read_interface(ip, mask)) {
    row.network = interface->network;
    row.has_network = interface->has_network;
    const bool is_network = row.has_network && row.first == row.network.base && mask.empty() &&
                            row.network.length < ipam::bits_of(row.first.family) - 1;
    if (is_network)
      record.refuse("ip", fmt::format("{:?} could mean a network or the address {} in that "
                                      "network. For a network, rename the column to cidr. For an "
                                      "address, remove the prefix length",
                                      ip, ipam::to_string(row.first)));
  }
  if (reading.errors.empty() && row.has_network &&
      !(row.network.contains(row.first) && row.network.contains(row.last)))
    record.refuse("ip", fmt::format("{} is not in {}", ip, ipam::to_string(row.network)));
  const std::string hostname = record.take("hostname");
  if (record.is_verbatim("name") && (hostname.empty() || read_hostname(hostname))) {
    row.hostname = read_hostname(hostname).value_or("");
    row.name = record.take_text("name");
  } else {
    set_names(row, hostname, record.take("name"), reading.ignored);
  }
  row.description = record.take_text("description");
  row.tags = split_tags(record.take_text("tags"));
  row.expires_at = record.take_time("expires_at");
  record.clear({"hostname", "name", "description", "tags"});
  for (const ipam::Attribute& one : ipam::attributes) {
    if (one.name == "name") continue;  // It is already stored.
    row.*one.member = record.take_text(one.name);
    record.clear({one.name});
  }
  record.clear({"expires_at"});
  row.metadata.merge(take_described_metadata(record, &reading.hints));
  return row;
}

Object reservation_of(Record& record, Reading& reading) {
  ReservationRow row;
  row.vrf = vrf_named_by(record);
  const std::string_view place = record.has("start") ? "start" : record.has("ip") ? "ip" : "range";
  const std::string first = record.take(place);
  const bool uses_end_ip = place == "ip" || (place == "start" && !record.has("end"));
  const std::string last = record.take(uses_end_ip ? "end_ip" : "end");
  if (first.empty()) {
    record.refuse("", "a reservation needs addresses in the columns start and end, or in the "
                      "column range");
    return row;
  }
  const auto block = read_network(first);
  const Range range = last.empty() && block ? Range{block->base, block->last()}
                                            : record.checked(place, read_range(first, last));
  row.first = range.first;
  row.last = range.last;
  // It is in the network that has its addresses.
  if (const auto network = read_network(record.value_of("cidr"), record.value_of("mask"));
      network && network->contains(row.first))
    (void)(record.take("cidr") + record.take("mask"));
  if (is_active(word_of(record.value_of("status")))) (void)record.take("status");
  row.reason = record.take_text(record.has("reason") ? "reason" : "description");
  row.tags = split_tags(record.take_text("tags"));
  record.clear({"tags"});
  if (row.reason.empty() && (record.is_empty("reason") || record.is_empty("description")))
    reading.resets.emplace_back("reason");
  row.metadata = take_described_metadata(record, &reading.hints);
  return row;
}

// If the file does not state the type of the row, an unknown status is kept as metadata.
std::optional<Object> vlan_of(Record& record, bool is_type_stated) {
  const std::string status = network_status_of(record.value_of("status"));
  if (!is_type_stated && is_one_of(status, {"free", "available"})) {
    record.ignore("free VLAN ID");
    return std::nullopt;
  }
  // These columns hold at most a placeholder such as "-".
  for (const std::string_view name : {"cidr", "ip", "start", "range"}) (void)record.take(name);
  VlanRow row;
  const std::string_view place = record.has("vid") || !record.has("vlan") ? "vid" : "vlan";
  const std::string vid = record.take(place);
  row.vid = read_vid(vid).value_or(0);
  if (row.vid == 0)
    record.refuse(place, fmt::format("a VLAN needs a VID from {} to {}, not {:?}", ipam::vid_min,
                                     ipam::vid_max, vid));
  row.name = record.take_text("name");
  if (row.name.empty()) row.name = record.take_column({"vlanname"});
  row.group = record.take_column({"vlangroup", "group"});
  if (row.group.empty()) {
    const std::string domain = record.take_column({"vlandomain", "domain", "l2domain"});
    row.group = domain.empty() ? site_named_by(record) : group_of_domain(domain);
  }
  row.status = ipam::parse_vlan_status(status);
  if (is_type_stated && !row.status && !status.empty())
    record.refuse("status", fmt::format("the status of a VLAN must be active, reserved or "
                                        "deprecated, not {:?}", status));
  if (row.status) (void)record.take("status");
  row.description = record.take_text("description");
  row.tags = split_tags(record.take_text("tags"));
  row.is_implied = record.take("implied") == "true";
  row.is_name_inherited = record.column({"kind"}) == inherited_name_kind;
  if (row.is_name_inherited) (void)record.take_column({"kind"});
  record.clear({"name", "description", "tags", "status"});
  row.metadata = take_described_metadata(record);
  return row;
}

Object label_of(Record& record) {
  LabelRow row;
  const std::string kind = record.take_column({"kind"});
  if (const auto known = ipam::parse_label_kind(word_of(kind)))
    row.kind = *known;
  else
    record.refuse("kind", fmt::format("the kind of a label must be site, tenant, role, vlan_group "
                                      "or tag, not {:?}", kind));
  row.name = record.take_text("name");
  if (row.name.empty()) record.refuse("name", "a label needs a name");
  row.slug = record.take_column({"slug"});
  row.description = record.take_text("description");
  row.is_implied = record.take("implied") == "true";
  record.clear({"description"});
  row.metadata = record.take_metadata();
  return row;
}

enum class Type : std::uint8_t { unknown, vrf, network, allocation, reservation, vlan, label };

Type named_type(const Record& record) {
  const std::string word = word_of(record.value_of("type"));
  // In a row with addresses, these two words describe the network or the host.
  if (is_one_of(word, {"vlan", "label"})) {
    if (record.has("cidr") || record.has("ip") || record.has("start") || record.has("range"))
      return Type::unknown;
    return word == "vlan" ? Type::vlan : Type::label;
  }
  const std::string_view type = row_type_named(word);
  if (type == "vrf") return Type::vrf;
  if (type == "network") return Type::network;
  if (type == "allocation") return Type::allocation;
  return type == "reservation" ? Type::reservation : Type::unknown;
}

Type guessed_type(const Record& record) {
  if (record.has("ip")) return Type::allocation;
  if (record.has("cidr")) return Type::network;
  if (record.has("start")) return Type::reservation;
  if (record.has("range"))
    return read_network(record.value_of("range")) ? Type::network : Type::reservation;
  if (!record.has("rd") && (record.has("vid") || record.has("vlan"))) return Type::vlan;
  // A list of sites or customers has names, too.
  const bool is_vrf = record.has("name") &&
                      (record.has("rd") ||
                       record.has_only({"name", "description", "type", "tags", shown_field}));
  return is_vrf ? Type::vrf : Type::unknown;
}

void add_column_value(const Field& field, Reading& reading) {
  const std::string key = metadata_key(field.label);
  std::string& value = reading.column_values[key];
  if (value.empty()) value = field.value;
  if (field.value.empty() || field.value == value) return;
  reading.errors.push_back(
      fmt::format("{}: one column has {:?}, but another has {:?}: remove one of the two values",
                  key, value, field.value));
}

}  // namespace

std::string_view row_type_named(std::string_view text) {
  const std::string word = word_of(text);
  if (word == "vrf") return "vrf";
  if (is_one_of(word, {"network", "subnet", "prefix"})) return "network";
  if (is_one_of(word, {"allocation", "address", "ip", "ip address", "host"})) return "allocation";
  if (is_one_of(word, {"reservation", "range", "ip range", "dhcp range", "pool"}))
    return "reservation";
  return {};
}

std::optional<std::uint32_t> read_vid(std::string_view text) {
  return ipam::parse_vid(without_point(std::string(base::trim(text))));
}

void add_routers(std::string_view routers, std::vector<Field>& fields) {
  const std::size_t end = routers.find(',');
  const std::string_view first = base::trim(routers.substr(0, end));
  if (!read_address(first)) return fields.push_back({"", std::string(routers), "routers"});
  fields.push_back({"gateway", std::string(first), {}});
  if (end != std::string_view::npos)
    fields.push_back({"", std::string(base::trim(routers.substr(end + 1))), "more routers"});
}

Field hints_field(const ipam::RowHints& hints) {
  return {std::string(derived_field_name), join_tags(ipam::encode_hints(hints)), {}};
}

Field unknown_revision_field() { return {"revision", std::string(unknown_revision), {}}; }

Field column_value_field(std::string_view key, std::string value) {
  return {std::string(column_value_name), std::move(value),
          std::string(metadata_prefix).append(key)};
}

Reading object_of(std::vector<Field> fields) {
  Reading reading;
  std::string revision;
  std::erase_if(fields, [&](const Field& field) {
    const std::string_view name = field.name;
    if (name == "revision" && !says_nothing(field.value))
      revision = ipam::parse_export_stamp(field.value) ? field.value : unknown_revision;
    if (name == derived_field_name)
      reading.hints.merge(ipam::decode_hints(split_tags(field.value)));
    if (const auto id = field.label == "id" ? parse_netbox_id(field.value) : std::nullopt)
      reading.netbox_id = id;
    if (name == column_value_name) add_column_value(field, reading);
    return name == derived_field_name || name == "revision" || name == column_value_name;
  });
  if (std::ranges::any_of(fields, is_end_of_lease)) reading.hints = ipam::lease_hints();
  Record record(std::move(fields), reading);
  const Type named = named_type(record);
  if (named != Type::unknown) (void)record.take("type");
  switch (named != Type::unknown ? named : guessed_type(record)) {
    case Type::vrf: reading.object = vrf_of(record); break;
    case Type::network: reading.object = network_of(record); break;
    case Type::allocation: reading.object = allocation_of(record, reading); break;
    case Type::reservation: reading.object = reservation_of(record, reading); break;
    case Type::vlan: reading.object = vlan_of(record, named == Type::vlan); break;
    case Type::label: reading.object = label_of(record); break;
    case Type::unknown:
      record.refuse("", "the row needs a network (cidr), an address (ip), a range (start) or the "
                        "name of a VRF");
  }
  if (!reading.errors.empty()) reading.object.reset();
  if (reading.object && std::holds_alternative<VrfRow>(*reading.object))
    for (const auto& entry : std::exchange(reading.column_values, {}))
      record.ignore(fmt::format("{}{} of a vrf", metadata_prefix, entry.first));
  // A program writes "active" for every address that is in use, whatever its metadata says.
  if (const std::string_view status = record.value_of("status");
      !status.empty() && revision.empty() && use_of(status) == Use::held && reading.object &&
      (std::holds_alternative<AllocationRow>(*reading.object) ||
       std::holds_alternative<ReservationRow>(*reading.object)))
    reading.hints.merge({.stated_status = cleaned(base::trim(status))});
  if (reading.object) set_revision(*reading.object, revision);
  return reading;
}

ipam::Metadata metadata_of_fields(std::vector<Field> fields, ipam::RowHints* of_host,
                                  Findings& findings) {
  Reading reading;
  Record record(std::move(fields), reading);
  ipam::Metadata metadata = take_described_metadata(record, of_host);
  if (of_host == nullptr) add_vlan_link(record, metadata);
  for (std::string& kind : reading.ignored) findings.ignore(std::move(kind));
  return metadata;
}

void mark_verbatim(std::vector<Field>& fields) {
  constexpr std::string_view never_exported("\x1b\0", 2);
  for (Field& field : fields) {
    const bool is_text = field.name.starts_with(metadata_prefix) || field.label == "group" ||
                         is_one_of(field.name, {"name", "vrf", "hostname", "description", "owner",
                                                "reason", "comments", "tags"});
    field.is_verbatim = is_text && !field.value.empty() &&
                        field.value.find_first_of(never_exported) == std::string::npos;
  }
}

void clear_empty(std::vector<Field>& fields, const Findings& findings) {
  if (findings.clears_empty())
    for (Field& field : fields) field.clears = field.value.empty();
}

void add_object(std::vector<Field> fields, std::uint64_t position, Findings& findings) {
  add_reading(object_of(std::move(fields)), position, findings);
}

void add_reading(Reading reading, std::uint64_t position, Findings& findings) {
  for (std::string& error : reading.errors) findings.refuse(position, std::move(error));
  for (std::string& kind : reading.ignored) findings.ignore(std::move(kind));
  if (reading.object)
    findings.add(position, *std::move(reading.object), std::move(reading.resets),
                 std::move(reading.hints), reading.netbox_id, std::move(reading.column_values));
}

}  // namespace transfer
