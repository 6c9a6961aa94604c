#include "ipam/model/imports/export_stamp.hpp"

#include <fmt/format.h>

#include "base/text.hpp"

namespace ipam {

bool is_stamped_version(const PlanObject& version, const ExportStamp& stamp) {
  const auto found = std::visit([](const auto& one) { return export_stamp_of(one); }, version);
  return found.is_same_object(stamp) && found.revision == stamp.revision;
}

std::string to_string(const ExportStamp& stamp) {
  std::string text =
      fmt::format("{}@{}/{}", to_string(stamp.id), stamp.revision.value(), stamp.created_at);
  if (stamp.edited_at > stamp.created_at)
    text += fmt::format("+{}", stamp.edited_at - stamp.created_at);
  return text;
}

std::optional<ExportStamp> parse_export_stamp(std::string_view text) {
  const auto id = parse_object_id(base::take_until(text, '@'));
  const auto revision = base::parse_integer<std::uint64_t>(base::take_until(text, '/')).value_or(0);
  const TimeMs created = base::parse_integer<TimeMs>(base::take_until(text, '+')).value_or(-1);
  const TimeMs age = text.empty() ? 0 : base::parse_integer<TimeMs>(text).value_or(-1);
  if (!id || revision == 0 || created < 0 || age < 0 || age > time_ms_max - created)
    return std::nullopt;
  return ExportStamp{*id, Revision(revision), created, created + age};
}

}  // namespace ipam
