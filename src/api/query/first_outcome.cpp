#include "api/query/first_outcome.hpp"

#include <fmt/format.h>

#include <memory>
#include <utility>

#include "api/core/problems.hpp"
#include "api/core/text.hpp"
#include "api/query/past_plan.hpp"
#include "api/query/reader_at.hpp"
#include "api/steps/reading.hpp"
#include "ipam/rules/limits.hpp"

namespace api {
namespace {

// The first version of commands that has RecordRefusal.
constexpr ipam::CommandVersion refusals_are_recorded = 3;

// This format is stored: the status, the content type and the body, separated by line ends.
std::string pack_refusal(const http::Response& response) {
  return fmt::format("{}\n{}\n{}", response.status, response.content_type, response.body);
}

http::Response unpack_refusal(std::string_view text) {
  const auto take_line = [&text] {
    const std::string_view line = text.substr(0, text.find('\n'));
    text.remove_prefix(std::min(text.size(), line.size() + 1));
    return line;
  };
  http::Response response;
  response.status = static_cast<int>(parse_whole_number(take_line()).value_or(500));
  response.content_type = take_line();
  response.body = text;
  restore_refusal(response);
  return response;
}

// Returns nullptr if the outcome is not a recorded refusal.
const ipam::Error* recorded_refusal(const ipam::Outcome& outcome) {
  const auto* const error = std::get_if<ipam::Error>(&outcome);
  return error != nullptr && error->code == ipam::ErrorCode::refused_by_api ? error : nullptr;
}

// A refusal that cannot be recorded, for example during a rolling upgrade. An empty transaction is
// sent in its place. It replays the outcome of a known key, and otherwise fails and stores nothing.
struct UnrecordedRefusal {
  http::Response response;
  std::optional<ipam::Error> if_key_is_unknown;
};

// Reads the VRFs and networks of the first request, and renders its outcome with them.
class ReplayAt : public ReaderAt {
 public:
  using Render = std::function<http::Response(const ipam::StateMachine&)>;
  ReplayAt(ipam::Revision revision, Render render)
      : ReaderAt(Moment(revision)), render_(std::move(render)) {}

 protected:
  Step go_on(const View& view) override {
    const ipam::StateMachine* const plan = plan_.state(view, revision());
    if (plan == nullptr) return plan_.step();
    return render_(*plan);
  }
  void accept(const ipam::HistoryAnswer& answer) override { (void)plan_.take(answer); }

 private:
  const Render render_;
  PlanAt plan_;
};

Reading<http::Response> replay_at(Steps& steps, ipam::Revision revision, ReplayAt::Render render,
                                  http::Response without_history) {
  co_await steps.yield();  // The entry of the retry is still being applied.
  ReplayAt past(revision, std::move(render));
  http::Response response = co_await steps.read(past);
  if (response.status == row_of(Problem::revision_compacted).status)
    response = std::move(without_history);
  response.headers.push_back({"Idempotent-Replayed", "true"});
  co_return response;
}

}  // namespace

void keep_refusals(Write& write) {
  const auto unrecorded = std::make_shared<UnrecordedRefusal>();
  write.prepare = [unrecorded, prepare = std::move(write.prepare)](
                      const ipam::StateMachine& state, ipam::CommandVersion version,
                      ipam::Command& command) -> std::optional<http::Response> {
    std::optional<http::Response> refusal = prepare(state, version, command);
    // A 503 asks the client to try again, so it must not become the outcome of the key.
    if (!refusal || refusal->status >= 500) return refusal;
    command.precondition.reset();  // A refusal is not about an object.
    command.body = ipam::RecordRefusal{pack_refusal(*refusal)};
    if (version < refusals_are_recorded || ipam::check_limits(command.body, version)) {
      command.body = ipam::Transaction();
      *unrecorded = {*std::move(refusal), ipam::check_limits(command.body, version)};
    }
    return std::nullopt;
  };
  write.render = [unrecorded, render = std::move(write.render)](const ipam::Outcome& outcome) {
    if (const ipam::Error* const recorded = recorded_refusal(outcome))
      return unpack_refusal(recorded->detail);
    const auto* const error = std::get_if<ipam::Error>(&outcome);
    if (error != nullptr && *error == unrecorded->if_key_is_unknown) return unrecorded->response;
    return render(outcome);
  };
}

void replay_with_plan(Write& write, PlanMoment moment, RenderWithPlan render) {
  write.replay = [moment, with_plan = std::move(render), without_plan = write.render](
                     const ipam::Outcome& outcome,
                     ipam::Revision first) -> std::shared_ptr<ListReader> {
    if (recorded_refusal(outcome) != nullptr) return nullptr;
    const ipam::Revision revision(first.value() - (moment == PlanMoment::before ? 1 : 0));
    const auto render_past = [with_plan, outcome](const ipam::StateMachine& plan) {
      return with_plan(plan, outcome);
    };
    return make_reader([revision, render_past, plain = without_plan(outcome)](Steps& steps) {
      return replay_at(steps, revision, render_past, plain);
    });
  };
}

}  // namespace api
