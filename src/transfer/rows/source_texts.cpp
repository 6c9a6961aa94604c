#include "transfer/rows/source_texts.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <utility>

#include "base/text.hpp"
#include "ipam/model/addresses/dhcp_pool.hpp"
#include "ipam/model/plan_limits.hpp"
#include "transfer/rows/row_values.hpp"
#include "transfer/rows/tag_lists.hpp"

namespace transfer {

bool blank_control_characters(std::string& text) {
  const auto is_control = [](unsigned char c) {
    return (c < ' ' && c != '\t' && c != '\n') || c == 0x7f;
  };
  if (std::ranges::none_of(text, is_control)) return false;
  std::ranges::replace_if(text, is_control, ' ');
  return true;
}

void Overflow::add(std::string_view field, const std::string& value) {
  if (!value.empty()) values_.emplace(field, value);
}

void Overflow::keep(ipam::Metadata& metadata, std::string_view key, const std::string& value) {
  if (value.empty()) return;
  std::vector<std::string> losses;
  transfer::keep(metadata, key, value, losses);
  const std::string* const stored = ipam::find_value(metadata, key);
  if (stored == nullptr || *stored != value) add(key, value);
}

std::string Overflow::fit_description(std::string text) {
  if (text.size() <= ipam::description_bytes_max) return text;
  add("description", text);
  return description_from(text);
}

std::vector<std::string> Overflow::move_into(std::string* comments) {
  std::vector<std::string> incomplete;
  for (const auto& [field, value] : std::exchange(values_, {})) {
    if (comments == nullptr)
      incomplete.push_back(field);
    else
      *comments += fmt::format("{}{}: {}", comments->empty() ? "" : "\n\n", field, value);
  }
  if (comments != nullptr && comments->size() > ipam::comments_bytes_max) {
    comments->resize(beginning_within(*comments, ipam::comments_bytes_max).size());
    incomplete.emplace_back("comments");
  }
  return incomplete;
}

std::string incomplete_text_warning(std::string_view object,
                                    const std::vector<std::string>& fields) {
  return fmt::format("{:?} is imported, but has no room for the complete text of: {}",
                     description_from(object),
                     description_from(fmt::format("{}", fmt::join(fields, ", "))));
}

bool UniqueNames::contains(std::string_view name) const {
  return names_.contains(base::lower_case(name));
}

std::string UniqueNames::add(std::string name, std::uint64_t id) {
  while (name.empty() || !names_.insert(base::lower_case(name)).second)
    name += fmt::format("{}({})", name.empty() ? "" : " ", id);
  return name;
}

std::string changed_name_warning(std::string_view given, std::string_view name) {
  return fmt::format("the name {:?} is not available, so it becomes {:?}", description_from(given),
                     description_from(name));
}

std::string unknown_status_warning(std::string_view status) {
  return fmt::format("objects with the status {:?} count as active, and keep that status as "
                     "metadata. The NetBox API shows it only for addresses, and only if their "
                     "status is a custom field", description_from(status));
}

void recognize_dhcp_tag(ReservationRow& range) {
  if (range.tags.size() < ipam::tags_max && std::ranges::any_of(range.tags, ipam::means_dhcp_pool))
    add_tag(range.tags, ipam::dhcp_pool_tag);
}

}  // namespace transfer
