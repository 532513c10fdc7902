#!/usr/bin/env bash
# Runs `skep top` and `skep status --watch` in a real terminal (tmux), for a cluster without machines.
. "$(dirname "$0")/../support/checks"
PATH=${BUILD:-$root/build-tests}/bin:$PATH
work=$(mktemp -d -t skep-screen.XXXXXX)
terminal() { tmux -u -f /dev/null -S "$work/tmux" "$@"; }
trap 'terminal kill-server; jobs -p | xargs -r kill -KILL; rm -rf "$work"' EXIT
cd "$work" || exit
cat > skep.yaml <<YAML
cluster: vega
provider: hosts
nodes: [$(for i in {1..9}; do printf '{name: sw%d, address: 10.254.254.%d}, ' "$i" "$i"; done)]
network: {private: 10.254.254.0/24}
console: {listen: off}
watch: {metrics: off}
YAML

shows() { terminal capture-pane -p | contains -E "$1"; }
terminal_mode() {
  stty -g -F "$(terminal display -p '#{pane_tty}')"
  terminal display -p '#{alternate_on} #{wrap_flag}'
}
start() { # COMMAND
  terminal send-keys "clear; skep $1; echo status=\$?" Enter
  wait_until 30 shows 'q to quit'
  expect_within "$1 shows the nodes" 30 shows '^sw9 +pending'
}
expect_exit_on() { # KEY STATUS
  terminal send-keys "$1"
  expect_within "$1 ends it with status $2" 30 shows "^status=$2"
  expect_eq "the terminal is restored" "$(terminal_mode)" "$initial_mode"
}

terminal new-session -d -x 80 -y 24 dash
wait_until 30 shows .
initial_mode=$(terminal_mode)

expect_eq "top prints one frame to a pipe" "$(timeout 30 skep top | grep -c '^NODE')" 1
start top
terminal resize-window -x 40 -y 8
expect_within "it follows the height" 10 shows 'more lines'
expect_success "it follows the width" shows '^NODE .* RECVQ$'
terminal resize-window -x 80 -y 24
expect_exit_on q 0
start "status --watch --exit-code"
expect_exit_on C-c 8

skep serve 2> service.log &
service=$!
wait_until 30 grep -q service_started service.log
start top
kill -STOP $service
expect_within "the screen is marked as stale while the service hangs" 15 shows STALE
expect_exit_on q 0
report
