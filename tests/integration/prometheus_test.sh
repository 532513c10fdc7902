#!/usr/bin/env bash
# Checks the metrics, alert rules and dashboard with a real Prometheus.
set -u
root=$(cd "$(dirname "$0")/../.." && pwd)
packaged=$root/packaging/prometheus
work=$(mktemp -d -t skep-prometheus.XXXXXX)
pids=()
cleanup() { [ ${#pids[@]} -eq 0 ] || kill "${pids[@]}" 2> /dev/null; wait; rm -rf "$work"; }
trap cleanup EXIT
fail() { echo "FAIL $1"; [ -z "${2:-}" ] || tail -n 20 "$2"; exit 1; }
# Polls a URL for up to a minute until the response matches a pattern.
wait_for_match() { for _ in $(seq 240); do curl -fsS --max-time 5 "$1" 2> /dev/null | grep -q "$2" && return 0; sleep 0.25; done; return 1; }
free_port() { python3 -c 'import socket; s = socket.socket(); s.bind(("127.0.0.1", 0)); print(s.getsockname()[1])'; }

promtool check metrics < "$root/tests/unit/golden/metrics.txt" > "$work/metrics" 2>&1 || fail "invalid metrics" "$work/metrics"
promtool check rules "$packaged/skep.rules.yml" > "$work/rules" 2>&1 || fail "invalid rules" "$work/rules"
promtool test rules "$packaged/skep.rules.test.yml" > "$work/test" 2>&1 || fail "rule tests failed" "$work/test"
promtool check config "$packaged/scrape.yml" > "$work/config" 2>&1 || fail "invalid scrape configuration" "$work/config"

# The rules and the dashboard may only use metrics that Skep exports.
jq -e '.panels | length > 0' "$packaged/dashboard.json" > /dev/null || fail "the dashboard is invalid or empty"
for metric in $(grep -ohE 'skep_[a-z_]+' "$packaged/skep.rules.yml" "$packaged/dashboard.json" | sort -u); do
  grep -q "^$metric{" "$root/tests/unit/golden/metrics.txt" || fail "$metric is not exported"
done

mkdir -p "$work/www"; cp "$root/tests/unit/golden/metrics.txt" "$work/www/metrics"
exporter_port=$(free_port) port=$(free_port)
(cd "$work/www" && exec python3 -m http.server --bind 127.0.0.1 "$exporter_port") > "$work/www.log" 2>&1 & pids+=($!)
sed "s/127.0.0.1:9641/127.0.0.1:$exporter_port/" "$packaged/scrape.yml" > "$work/prometheus.yml"
cp "$packaged/skep.rules.yml" "$work/"
cat >> "$work/prometheus.yml" <<YAML
rule_files: [skep.rules.yml]
global: {scrape_interval: 1s, evaluation_interval: 1s}
YAML
# Fire alerts immediately. promtool has already tested their delays.
sed -i -E 's/for: [0-9]+[sm]/for: 0s/' "$work/skep.rules.yml"
prometheus --config.file="$work/prometheus.yml" --storage.tsdb.path="$work/data" --web.listen-address="127.0.0.1:$port" \
  > "$work/prometheus.log" 2>&1 & pids+=($!)
api=http://127.0.0.1:$port/api/v1
wait_for_match "$api/targets" '"health":"up"' || fail "the scrape failed" "$work/prometheus.log"
wait_for_match "$api/query?query=skep_cluster_serving" '"1"' || fail "the cluster is not shown as serving" "$work/prometheus.log"
wait_for_match "$api/alerts" '"alertname":"SkepNodeLost"' || fail "no alert for the lost node" "$work/prometheus.log"
if curl -fsS "$api/alerts" | grep -q SkepClusterNotServing; then fail "false outage alert"; fi
echo "prometheus: passed"
