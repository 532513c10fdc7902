#!/usr/bin/env bash
# Checks the metrics, alert rules and dashboard with a real Prometheus.
. "$(dirname "$0")/../support/checks"
packaged=$root/packaging/prometheus
metrics=$root/tests/unit/golden/metrics.txt
work=$(mktemp -d -t skep-prometheus.XXXXXX)
trap 'jobs -p | xargs -r kill; wait; rm -rf "$work"' EXIT

expect_success "the metrics are valid" promtool check metrics < "$metrics"
expect_success "the rules are valid" promtool check rules "$packaged/skep.rules.yml"
expect_success "the rules pass their tests" promtool test rules "$packaged/skep.rules.test.yml"
expect_success "the scrape configuration is valid" promtool check config "$packaged/scrape.yml"
expect_success "the dashboard has panels" jq -e '.panels | length > 0' "$packaged/dashboard.json"
expect_eq "the rules and the dashboard use only metrics that Skep exports" \
  "$(grep -ohE 'skep_[a-z_]+' "$packaged/skep.rules.yml" "$packaged/dashboard.json" |
    filter -vxFf <(grep -oP '^# TYPE \Kskep_\w+' "$metrics"))" ""

install -D "$metrics" "$work/www/metrics"
exporter_port=$(free_port) port=$(free_port)
python3 -m http.server --directory "$work/www" --bind 127.0.0.1 "$exporter_port" > "$work/www.log" 2>&1 &
sed "s/127.0.0.1:9641/127.0.0.1:$exporter_port/" "$packaged/scrape.yml" > "$work/prometheus.yml"
cat >> "$work/prometheus.yml" <<YAML
rule_files: [skep.rules.yml]
global: {scrape_interval: 1s, evaluation_interval: 1s}
YAML
# Fire alerts immediately. promtool has already tested their delays.
sed -E 's/for: [0-9]+[sm]/for: 0s/' "$packaged/skep.rules.yml" > "$work/skep.rules.yml"
prometheus --config.file="$work/prometheus.yml" --storage.tsdb.path="$work/data" \
  --web.listen-address="127.0.0.1:$port" > "$work/prometheus.log" 2>&1 &

api() { curl -fsS --max-time 5 "http://127.0.0.1:$port/api/v1/$1"; }
responds() { api "$1" | contains "$2"; } # PATH PATTERN
expect_within "the scrape works" 60 responds targets '"health":"up"'
expect_within "the cluster is shown as serving" 60 responds 'query?query=skep_cluster_serving' '"1"'
expect_within "the lost node raises an alert" 60 responds alerts '"alertname":"SkepNodeLost"'
expect_eq "there is no false outage alert" "$(api alerts | filter SkepClusterNotServing)" ""
report
