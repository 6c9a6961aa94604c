// Turns the text of an Operation into a request.
#include "operations.hpp"
#include "tests/unit/api/harness.hpp"

namespace hosts {
namespace {

auto id_of_found(const auto* object) {
  if (object == nullptr) throw NothingToDraw();
  return object->id;
}

std::string placeholder_value(Draw& draw, const std::string& name, const std::string& argument) {
  constexpr std::string_view number_of = "number_of_";
  if (name.starts_with(number_of)) {
    const std::string id = placeholder_value(draw, name.substr(number_of.size()), argument);
    return id.substr(id.find('-') + 1);
  }
  if (name == "label") {
    for (const auto& [id, label] : draw.plan().labels)
      if (label.name == argument) return ipam::to_string(id);
    throw NothingToDraw();
  }
  const int number = std::stoi(argument);
  if (name == "net") return ipam::to_string(network_at(draw, number));
  if (name == "host") return ipam::to_string(host_at(draw, number));
  if (name == "range") return ipam::to_string(range_at(draw, number));
  if (name == "time") return ipam::to_rfc3339(draw.now + ipam::TimeMs{1000} * number);
  if (name == "epoch") return std::to_string(draw.now / 1000 + number);
  if (name == "revision") return std::to_string(draw.undo(number).value());
  return draw.earlier_export(name, number);
}

std::string without_placeholders(Draw& draw, std::string_view text) {
  std::string result;
  for (std::size_t at = 0; at < text.size(); ++at) {
    if (text[at] == '~') {
      result += "10.0.0.";
    } else if (text[at] == '@') {
      const std::size_t open = text.find('(', at);
      const std::size_t close = text.find(')', open);
      result += placeholder_value(draw, std::string(text.substr(at + 1, open - at - 1)),
                                  std::string(text.substr(open + 1, close - open - 1)));
      at = close;
    } else {
      result += text[at];
    }
  }
  return result;
}

}  // namespace

http::Request Operation::request(Draw& draw) const {
  using enum http::Method;
  const std::string line = without_placeholders(draw, text);
  const std::size_t target = line.find(' ') + 1;
  const std::size_t end = line.find(' ', target);
  for (const Declaration& declare : declarations) declare(draw);
  return api_test::request(
      line.starts_with("POST") ? post : line.starts_with("PATCH") ? patch : delete_,
      line.substr(target, end - target), end == line.npos ? "" : line.substr(end + 1));
}

void set_option(http::Request& request, Intent& intent, const std::string& name,
                const json::value& value) {
  intent.is_dry_run = name == "dry_run" && value == true;
  if (name == "vacated") intent.forgets_vacated = value == true;
  if (name == "force") intent.ignores_leases = value == true;
  if (request.method == http::Method::delete_ || request.path.ends_with("/import") ||
      name == "expand") {
    request.query += (request.query.empty() ? "" : "&") + name + "=" +
                     (value.is_string() ? std::string(value.get_string()) : json::serialize(value));
    return;
  }
  json::value body = json::parse(request.body);
  body.as_object()[name] = value;
  request.body = json::serialize(body);
}

Spot spot_at(int number) {
  return {ipam::vrf_default, {ipam::Family::ipv4, static_cast<ipam::U128>((10 << 24) + number)}};
}

ipam::NetworkId network_at(const Draw& draw, int number) {
  return id_of_found(draw.plan().network_of(spot_at(number)));
}

ipam::AllocationId host_at(const Draw& draw, int number) {
  return id_of_found(draw.plan().holder_of(spot_at(number)));
}

ipam::ReservationId range_at(const Draw& draw, int number) {
  return id_of_found(draw.plan().reservation_of(spot_at(number)));
}

}  // namespace hosts
