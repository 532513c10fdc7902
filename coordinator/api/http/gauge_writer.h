// Collects gauges, labels them with the cluster's name, and writes Prometheus's text format.

#pragma once

#include <prometheus/metric_family.h>
#include <prometheus/text_serializer.h>

#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "coordinator/model/view/view.h"

namespace skep::coordinator {

class GaugeWriter {
 public:
  using Labels = std::vector<prometheus::ClientMetric::Label>;

  explicit GaugeWriter(std::string cluster) : cluster_(std::move(cluster)) {}

  void declare(std::string_view name, std::string_view help) {
    families_.push_back({std::string(name), std::string(help), prometheus::MetricType::Gauge});
  }
  /// Adds a series to the most recently declared gauge.
  void value(double number, Labels labels = {}) {
    labels.insert(labels.begin(), {"cluster", cluster_});
    families_.back().metric.push_back({.label = std::move(labels), .gauge = {number}});
  }
  void flag(bool is_set, const Labels& labels = {}) { value(is_set ? 1 : 0, labels); }

  /// Declares a gauge with one series for each node for which `read` returns a value.
  void per_node(const View& view, std::string_view name, std::string_view help,
                const std::function<std::optional<double>(const NodeView&)>& read) {
    declare(name, help);
    for (const NodeView& node : view.nodes) {
      if (const auto number = read(node)) value(*number, {{"node", node.name.value}});
    }
  }

  std::string serialize() const { return prometheus::TextSerializer().Serialize(families_); }

 private:
  std::string cluster_;
  std::vector<prometheus::MetricFamily> families_;
};

}  // namespace skep::coordinator
