#!/usr/bin/env bash
# Sends alerts from `skep serve` to a real Alertmanager, and to a server that records what Slack and
# a heartbeat monitor would get. The problem is a damaged ledger, so no machines are needed.
. "$(dirname "$0")/../support/checks"
program=${BUILD:-$root/build-tests}/bin/skep
work=$(mktemp -d -t skep-alerts.XXXXXX)
trap 'jobs -p | xargs -r kill; wait; rm -rf "$work"' EXIT
cd "$work" || exit
port=$(free_port) recorder_port=$(free_port)

python3 - "$recorder_port" 2> recorder.log <<'PYTHON' &
import http.server, sys

class Recorder(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        with open(self.path.split("/")[1], "ab") as file:
            file.write(self.rfile.read(int(self.headers.get("Content-Length", 0))) + b"\n")
        self.send_response(200)
        self.end_headers()
    do_GET = do_POST

http.server.HTTPServer(("127.0.0.1", int(sys.argv[1])), Recorder).serve_forever()
PYTHON
recorder=http://127.0.0.1:$recorder_port
touch slack heartbeat pager

cat > alertmanager.yml <<YAML
route: {receiver: pager, group_by: [alertname], group_wait: 0s, group_interval: 1s}
receivers: [{name: pager, webhook_configs: [{url: "$recorder/pager"}]}]
YAML
cat > skep.yaml <<YAML
cluster: vega
provider: hosts
nodes: [{name: sw1, address: 10.254.254.1}]
network: {private: 10.254.254.0/24}
console: {listen: off}
watch:
  metrics: off
  slack: $recorder/slack/hunter2
  heartbeat: $recorder/heartbeat/hunter2
  alertmanager: http://skep:hunter2@127.0.0.1:$port
YAML

start_alertmanager() {
  prometheus-alertmanager --config.file=alertmanager.yml --storage.path=data \
    --cluster.listen-address= --web.listen-address="127.0.0.1:$port" >> alertmanager.log 2>&1 &
  alertmanager=$!
  wait_until 60 curl -fso /dev/null "http://127.0.0.1:$port/-/ready"
}
stop_alertmanager() { kill_job "$alertmanager" -TERM; }
active_alerts() { curl -fs "http://127.0.0.1:$port/api/v2/alerts" | jq -r '.[].labels.alertname'; }
pages() { jq -r 'select(.commonLabels.reason == "NotMonitored").status' pager | uniq | xargs; }
slack_states() { jq -r .text slack | grep -F "vega: $1" | cut -d'*' -f2 | xargs; } # REASON
heartbeats() { wc -l < heartbeat; }

start_alertmanager
wait_until 30 curl -fs "$recorder/ready"
expect_success "a test alert is delivered" "$program" alerts test
expect_eq "Alertmanager has it" "$(active_alerts)" SkepTestAlert
expect_eq "Slack gets it and its resolution" "$(slack_states TestAlert)" "WARNING RESOLVED"
expect_eq "it includes one heartbeat" "$(heartbeats)" 1
stop_alertmanager
exits_with 8 "$program" -o json alerts test > test.json
expect_eq "the test names an unreachable receiver" \
  "$(jq -r '.receivers[] | select(.delivered | not).name' test.json)" alertmanager

: > heartbeat
mkdir -p .skep
seq 10000 > .skep/ledger.db
"$program" serve > service.log 2>&1 &
expect_within "Slack gets the problem" 60 prints CRITICAL slack_states NotMonitored
expect_within "the failed delivery is logged" 30 grep -q 'failed.*alertmanager' service.log
start_alertmanager
expect_within "a restarted Alertmanager gets the alert" 60 prints SkepNotMonitored active_alerts
expect_eq "a service that cannot monitor sends no heartbeat" "$(heartbeats)" 0

rm .skep/ledger.db*
expect_within "heartbeats begin after the repair, and repeat" 120 prints 2 heartbeats
expect_within "Alertmanager pages and then resolves" 60 prints "firing resolved" pages
expect_eq "no alert is left" "$(active_alerts)" ""
expect_eq "Slack gets each change once" "$(slack_states NotMonitored)" "CRITICAL RESOLVED"
expect_eq "the URLs stay secret" "$(filter -l hunter2 service.log test.json .skep/ledger.db*)" ""
report
