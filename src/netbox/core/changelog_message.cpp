#include "netbox/core/changelog_message.hpp"

#include <boost/json/parse.hpp>
#include <set>
#include <span>

#include "netbox/core/form.hpp"

namespace netbox {

void use_changelog_message(const http::Request& request, api::Body& body) {
  auto* const write = std::get_if<api::Write>(&body);
  if (write == nullptr || !request.body.contains(changelog_message_field)) return;
  // A parse error is ignored here. The handler reports invalid JSON if it reads the body.
  boost::system::error_code not_json;
  json::value parsed = json::parse(request.body, not_json);
  const std::span<json::value> objects =
      parsed.is_array() ? std::span(parsed.get_array().data(), parsed.get_array().size())
                        : std::span(&parsed, 1);
  std::string joined;
  std::set<std::string> seen = {""};
  for (std::size_t i = 0; i < objects.size(); ++i) {
    const json::value* const given =
        objects[i].is_object() ? objects[i].get_object().if_contains(changelog_message_field)
                               : nullptr;
    if (given == nullptr) continue;
    Form form(json::object{{changelog_message_field, *given}});
    const std::string text =
        form.text(changelog_message_field, ipam::write_message_bytes_max).value();
    if (seen.insert(text).second) joined += (joined.empty() ? "" : "; ") + text;
    form.reject(changelog_message_field,
                api::check_text("the different messages of one request together", joined,
                                ipam::write_message_bytes_max));
    if (const auto error = form.error()) {
      body = api::Answer{field_refusal(*error, parsed.is_array(), i, objects.size())};
      return;
    }
  }
  if (!joined.empty()) write->command.message = std::move(joined);
}

}  // namespace netbox
