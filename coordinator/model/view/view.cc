#include "coordinator/model/view/view.h"

namespace skep::coordinator {

std::string_view to_string(Activity activity) {
  switch (activity) {
    case Activity::Waiting:
      return "waiting";
    case Activity::Boot:
      return "boot";
    case Activity::Install:
      return "install";
    case Activity::Identity:
      return "identity";
    case Activity::Packages:
      return "packages";
    case Activity::Disk:
      return "disk";
    case Activity::Docker:
      return "docker";
    case Activity::Images:
      return "images";
    case Activity::Position:
      return "position";
    case Activity::Consul:
      return "consul";
    case Activity::Swarm:
      return "swarm";
    case Activity::Network:
      return "network";
    case Activity::Bootstrap:
      return "bootstrap";
    case Activity::Join:
      return "join";
    case Activity::Other:
      return "other";
  }
  return "";
}

std::string_view to_string(PositionSource source) {
  switch (source) {
    case PositionSource::Unknown:
      return "unknown";
    case PositionSource::RunningPrimary:
      return "running_primary";
    case PositionSource::RunningNonPrimary:
      return "running_non_primary";
    case PositionSource::LastKnown:
      return "last_known";
    case PositionSource::Recovered:
      return "recovered";
    case PositionSource::StoppedLast:
      return "stopped_last";
    case PositionSource::Empty:
      return "empty";
    case PositionSource::IncompleteCopy:
      return "incomplete_copy";
    case PositionSource::Excluded:
      return "excluded";
    case PositionSource::AheadOfCluster:
      return "ahead_of_cluster";
    case PositionSource::InSchemaChange:
      return "in_schema_change";
  }
  return "";
}

std::string_view to_string(PlanAction action) {
  switch (action) {
    case PlanAction::Keep:
      return "keep";
    case PlanAction::Skip:
      return "skip";
    case PlanAction::Create:
      return "create";
    case PlanAction::Order:
      return "order";
    case PlanAction::Price:
      return "price";
    case PlanAction::Start:
      return "start";
    case PlanAction::Install:
      return "install";
    case PlanAction::Prepare:
      return "prepare";
    case PlanAction::Bootstrap:
      return "bootstrap";
    case PlanAction::Remove:
      return "remove";
    case PlanAction::AddSetting:
      return "add_setting";
    case PlanAction::ChangeSetting:
      return "change_setting";
    case PlanAction::RemoveSetting:
      return "remove_setting";
    case PlanAction::Restart:
      return "restart";
  }
  return "";
}

}  // namespace skep::coordinator
