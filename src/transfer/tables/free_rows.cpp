#include "transfer/tables/free_rows.hpp"

#include <algorithm>
#include <optional>

#include "transfer/rows/columns.hpp"
#include "transfer/rows/values.hpp"
#include "transfer/tables/table_words.hpp"

namespace transfer {
namespace {

// The minimum number of consecutive addresses in a table that lists every address, whether used or
// free. Shorter runs also occur in tables that list only used addresses.
constexpr std::size_t listed_addresses_min = 4;
constexpr unsigned smallest_subnet_size = 4;  // Smaller subnets have no network address.
constexpr unsigned octet_size = 256;

// Parses the address in a cell. A cell with only a last octet gives an address in 0.0.0.0/24.
std::optional<ipam::Address> listed_address(std::string_view cell) {
  if (const auto address = ipam::parse_address(cell)) return address;
  if (const auto interface = read_interface(cell)) return interface->address;
  return ipam::parse_address((cell.starts_with('.') ? "0.0.0" : "0.0.0.") + std::string(cell));
}

bool has_consecutive_addresses(const std::vector<CsvRecord>& sample, std::size_t column) {
  std::size_t addresses = 0;
  std::size_t consecutive = 1;
  ipam::U128 previous = 0;
  for (const CsvRecord& row : sample) {
    const auto address =
        column < row.cells.size() ? listed_address(row.cells[column]) : std::nullopt;
    if (!address) continue;
    if (addresses++ > 0 && address->value == previous + 1) ++consecutive;
    previous = address->value;
  }
  // At least 80% of the addresses must be the previous address plus one. The others may begin
  // another network or follow a pool.
  return consecutive >= listed_addresses_min && 5 * consecutive >= 4 * addresses;
}

}  // namespace

struct FreeRows::Evidence {
  std::string_view address;
  std::string_view network;
  std::string_view mask;
  bool is_stated = false;  // True if the row states an object type or a reservation reason.
  bool has_free_status = false;
  bool has_free_flag = false;
  bool has_free_word = false;
  bool has_network_word = false;
  bool has_broadcast_word = false;
  bool has_name = false;
  bool has_detail = false;

  // Returns whether a word of the row fits the position of the address in a subnet of this size.
  bool names_boundary(const ipam::Address& listed, unsigned size) const {
    return (has_network_word && listed.value % size == 0) ||
           (has_broadcast_word && listed.value % size == size - 1);
  }
};

FreeRows::FreeRows(const TableColumns& columns, const std::vector<CsvRecord>& sample)
    : has_networks_(has_column_for(columns, {"cidr"})) {
  for (std::size_t i = 0; i < columns.size(); ++i) {
    const Judged& judged = columns_.emplace_back(judge(columns[i], i, sample));
    const bool is_unnamed = columns[i].header.starts_with("column ") && judged.role == Role::detail;
    const auto is_filled = [i](const CsvRecord& row) {
      return i < row.cells.size() && !row.cells[i].empty();
    };
    if (judged.role > Role::context && judged.constant.empty() &&
        (!is_unnamed || std::ranges::any_of(sample, is_filled)))
      lists_hosts_ = true;
    if (columns[i].field == "ip" && has_consecutive_addresses(sample, i))
      lists_every_address_ = true;
  }
  lists_hosts_ = lists_hosts_ && has_column_for(columns, {"ip"});
  survey_boundaries(sample);
}

void FreeRows::survey_boundaries(const std::vector<CsvRecord>& sample) {
  std::vector<ipam::Address> starts;
  for (const CsvRecord& row : sample) {
    const Evidence evidence = evidence_of(row);
    const auto address = listed_address(evidence.address);
    if (!address || (!evidence.has_network_word && !evidence.has_broadcast_word)) continue;
    if (!evidence.names_boundary(*address, smallest_subnet_size)) {
      has_words_for_hosts_ = true;
    } else if (evidence.has_network_word) {
      starts.push_back(*address);
    } else if (!starts.empty()) {
      const ipam::U128 host_bits = address->value - starts.back().value;
      if ((host_bits & (host_bits + 1)) == 0 && (starts.back().value & host_bits) == 0)
        paired_boundaries_.insert(paired_boundaries_.end(), {starts.back(), *address});
    }
  }
}

bool FreeRows::is_boundary(const Evidence& evidence,
                           const std::vector<ipam::Prefix>& networks) const {
  const auto address = listed_address(evidence.address);
  if (!address) return false;
  const bool is_named = evidence.names_boundary(*address, smallest_subnet_size);
  if (!is_named && !lists_every_address_) return false;
  if (is_named && !has_words_for_hosts_ &&
      (!evidence.has_detail || std::ranges::contains(paired_boundaries_, *address)))
    return true;
  // Outside a list of all addresses, such a row can define its network.
  if (evidence.has_network_word && evidence.has_detail && !lists_every_address_) return false;
  std::vector<ipam::Prefix> known = networks;
  if (const auto own = ipam::parse_prefix(evidence.network))
    known = {*own};
  else if (const auto masked = read_interface(evidence.address, evidence.mask);
           is_named && masked && masked->has_network)
    known = {masked->network};
  if (known.empty()) return evidence.names_boundary(*address, octet_size);
  const auto is_at = [&](const ipam::Address& end) {
    return *address == end || (is_named && address->value == end.value % octet_size);
  };
  return std::ranges::any_of(known, [&](const ipam::Prefix& network) {
    return network.length < ipam::bits_of(network.base.family) - 1 &&
           (is_at(network.base) ||
            (is_at(network.last()) && network.base.family == ipam::Family::ipv4));
  });
}

FreeRows::Judged FreeRows::judge(const TableColumn& column, std::size_t index,
                                 const std::vector<CsvRecord>& sample) {
  const std::string& field = column.field;
  std::string name = squeezed(column.header);
  if (name.ends_with('?')) name.pop_back();
  if (is_one_of(field, {"ip", "range", "start"})) return {Role::address, {}};
  if (field == "cidr") return {Role::network, {}};
  if (field == "mask") return {Role::mask, {}};
  if (field == "type") return {Role::type, {}};
  if (field == "reason") return {Role::reason, {}};
  if (field == "status") return {Role::status, {}};
  if (is_one_of(field, {"hostname", "name", "mac"})) return {Role::name, {}};
  if (is_one_of(field, {"gateway", "vlan", "vid", "vrf", "end", "end_ip"}) ||
      is_one_of(name, {"#", "no", "nr", "n°", "序号", "stt", "index"}))
    return {Role::context, {}};
  if (is_one_of(name, {"used", "inuse", "assigned", "allocated", "belegt", "vergeben"}))
    return {Role::used_flag, {}};
  if (says_free(name)) return {Role::free_flag, {}};
  if (!field.empty() || sample.size() < listed_addresses_min) return {Role::detail, {}};
  const auto cell_of = [index](const CsvRecord& row) {
    return index < row.cells.size() ? std::string_view(row.cells[index]) : std::string_view();
  };
  const std::string_view first = cell_of(sample.front());
  const auto is_same = [&](const CsvRecord& row) { return cell_of(row) == first; };
  const bool is_constant = std::ranges::all_of(sample, is_same) && !says_free(first);
  return {Role::detail, std::string(is_constant ? first : std::string_view())};
}

FreeRows::Evidence FreeRows::evidence_of(const CsvRecord& row) const {
  Evidence evidence;
  for (std::size_t i = 0; i < row.cells.size(); ++i) {
    const std::string& cell = row.cells[i];
    const Role role = i < columns_.size() ? columns_[i].role : Role::detail;
    if (role == Role::context || (i < columns_.size() && cell == columns_[i].constant)) continue;
    const bool may_be_device = role != Role::status && !lists_every_address_;
    if (role == Role::address) {
      if (evidence.address.empty() && (ipam::parse_address(cell) || !says_nothing(cell)))
        evidence.address = cell;
    } else if (role == Role::network) {
      evidence.network = cell;
    } else if (role == Role::mask) {
      evidence.mask = cell;
    } else if ((role == Role::used_flag && (cell == "0" || says_no(cell) || says_free(cell))) ||
               (role == Role::free_flag && says_yes(cell))) {
      evidence.has_free_flag = true;
    } else if (cell.find_first_of("0123456789") != std::string::npos) {
      // A cell with a digit cannot be one of the keywords that are checked below. This shortcut
      // handles most cells.
      (role == Role::name ? evidence.has_name : evidence.has_detail) = true;
    } else if (says_nothing(cell)) {
      continue;
    } else if (role == Role::reason ||
               (role == Role::type && is_one_of(cell, {"allocation", "reservation", "network"}))) {
      evidence.is_stated = true;
    } else if (says_free(cell) && !(may_be_device && word_of(cell) == "spare")) {
      (role == Role::status ? evidence.has_free_status : evidence.has_free_word) = true;
    } else if (says_network_address(cell)) {
      evidence.has_network_word = true;
    } else if (says_broadcast(cell)) {
      evidence.has_broadcast_word = true;
    } else {
      const bool is_name = role == Role::name && word_of(cell) != "reserved";
      (is_name ? evidence.has_name : evidence.has_detail) = true;
    }
  }
  return evidence;
}

std::vector<std::string_view> FreeRows::addresses_with_name(const CsvRecord& row) const {
  std::vector<std::string_view> addresses;
  if (!evidence_of(row).has_name) return addresses;
  for (std::size_t i = 0; i < std::min(row.cells.size(), columns_.size()); ++i)
    if (columns_[i].role == Role::address && !says_nothing(row.cells[i]))
      addresses.push_back(row.cells[i]);
  return addresses;
}

RowUse FreeRows::use_of(const CsvRecord& row, const std::vector<ipam::Prefix>& networks) const {
  const Evidence evidence = evidence_of(row);
  if (evidence.is_stated || evidence.address.empty()) return RowUse::used;
  if (evidence.has_name && evidence.has_free_status && lists_hosts_) return RowUse::free;
  if (evidence.has_name)
    return evidence.has_free_flag && lists_hosts_ ? RowUse::disputed : RowUse::used;
  if (is_boundary(evidence, networks)) return RowUse::boundary;
  // In a table of networks, a word such as "free" describes the network, so the row is still
  // imported.
  if (has_networks_ && !lists_hosts_) return RowUse::used;
  // A column such as "In Use" marks only a single address as free. Next to a range, it may be a
  // count of the used addresses.
  if (evidence.has_free_status || (evidence.has_free_flag && listed_address(evidence.address)))
    return RowUse::free;
  if (evidence.has_detail || evidence.has_network_word || evidence.has_broadcast_word)
    return RowUse::used;
  if (evidence.has_free_word || evidence.has_free_flag) return RowUse::free;
  if (!lists_hosts_) return RowUse::used;
  if (lists_every_address_) return RowUse::empty;
  return has_networks_ ? RowUse::used : RowUse::unclear;
}

}  // namespace transfer
