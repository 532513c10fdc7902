import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import test from "node:test";
import { summarizeBackups } from "../../../../coordinator/web/src/model/backups.js";
import * as cluster from "../../../../coordinator/web/src/model/cluster.js";
import { notableEvents } from "../../../../coordinator/web/src/model/events.js";
import * as format from "../../../../coordinator/web/src/model/format.js";
import { parseRemedy } from "../../../../coordinator/web/src/model/remedy.js";
import { columns, machinesIn } from "../../../../coordinator/web/src/model/series.js";
import { initialState, reduce, staleReason } from "../../../../coordinator/web/src/model/state.js";
import { follow, parseEvents } from "../../../../coordinator/web/src/stream.js";

/** The CLI's own output, in which sw1 is the writer and sw2 is lost. */
const goldenStatus = () =>
  JSON.parse(readFileSync(new URL("../../golden/status.json", import.meta.url)));
const stateAfter = (...events) =>
  events.map(([name, data]) => ({ name, data })).reduce(reduce, initialState);

test("events are parsed wherever the stream is split", () => {
  const text = 'event: status\ndata: "a\u2028b"\n\n: comment\n\nevent: source\ndata: 2\n\n';
  for (let split = 0; split <= text.length; split++) {
    const first = parseEvents(text.slice(0, split));
    const second = parseEvents(first.rest + text.slice(split));
    assert.deepEqual(
      [...first.events, ...second.events],
      [
        { name: "status", data: "a\u2028b" },
        { name: "source", data: 2 },
      ],
    );
  }
});

test("the stream reconnects until the token is rejected", async (t) => {
  const responses = [
    new Response("event: status\ndata: 1\n\n"),
    new Response("", { status: 503 }),
    new Response("", { status: 401 }),
  ];
  const { setTimeout } = globalThis;
  t.mock.method(globalThis, "setTimeout", (callback) => setTimeout(callback));
  globalThis.fetch = async () => responses.shift();
  const seen = [];
  await follow("secret", (events) => seen.push(...events.map((event) => event.data)));
  assert.deepEqual(seen, [1, "lost", "busy", "rejected"]);
});

test("data is current only while both the connection and its source are live", () => {
  const live = ["source", { live: true }];
  const lost = ["connection", "lost"];
  assert.equal(staleReason(stateAfter(lost, live)), null);
  assert.match(staleReason(stateAfter(live, lost, ["status", {}])), /not responding/);
  assert.equal(staleReason(stateAfter(["source", { live: false, message: "Locked" }])), "Locked");
});

test("a rejected token removes the data", () => {
  assert.equal(stateAfter(["status", {}], ["connection", "rejected"]).status, undefined);
});

test("a new stream removes the previous server's bring-up", () => {
  assert.equal(stateAfter(["timeline", { running: true }], ["history", {}]).timeline, null);
});

test("an invalid time from a node is shown as unknown", () => {
  assert.equal(format.dateTime("292277026-01-01T00:00:00Z"), "–");
});

test("the history keeps one hour, in order even if the clock goes back", () => {
  const times = [0, 5_000, 3_604_000, 3_602_000];
  const { history } = stateAfter(...times.map((at_ms) => ["sample", { at_ms }]));
  assert.deepEqual(history.samples, [{ at_ms: 5_000 }, { at_ms: 3_602_000 }]);
});

test("charts have gaps for missing nodes and missing samples", () => {
  const samples = [
    { at_ms: 0, nodes: { sw1: { connections: 0 }, sw2: { connections: 2 } } },
    { at_ms: 60_000, nodes: { sw1: { connections: 1 } } },
  ];
  const history = { interval_s: 5, samples };
  assert.deepEqual(columns(history, machinesIn(history), "connections"), [
    [0, 55_000, 60_000],
    [0, null, 1],
    [2, null, null],
  ]);
});

test("a lost node has no links, whatever it last reported", () => {
  const status = goldenStatus();
  assert.deepEqual(status.nodes.map(cluster.isInPrimaryComponent), [true, false, true]);
  const traffic = status.nodes.map((node) => cluster.clientTraffic(status, node));
  assert.deepEqual(traffic, ["writes", "none", "reads"]);
});

test("a closed site shows no node that takes writes", () => {
  assert.equal(cluster.describeWriter(goldenStatus()), "sw1");
  const status = { ...goldenStatus(), site: { writable: false } };
  const traffic = status.nodes.map((node) => cluster.clientTraffic(status, node));
  assert.deepEqual(traffic, ["reads", "none", "reads"]);
  assert.equal(cluster.describeWriter(status), "sw1 (read-only)");
});

test("nodes are counted by status", () => {
  const nodes = ["lost", "serving", "in_maintenance"].map((status) => ({ status }));
  assert.equal(cluster.countNodes({ nodes }), "1 of 3 members serving, 1 lost, 1 in maintenance");
});

test("only the command of a remedy is copied", () => {
  for (const [fix, ...commands] of [
    ["skep up  # bring the node back", "skep up"],
    ["Check the log: skep logs sw2 --container db", "skep logs sw2 --container db"],
    ["Run `skep down`, set `layout: plain`, then run `skep up`.", "skep down", "skep up"],
    ["skep sql sw1 -e 'DROP TABLE `a`'", "skep sql sw1 -e 'DROP TABLE `a`'"],
    ["skep why sw1\nreboot\n", "skep why sw1 reboot"],
    [`skep status${" ".repeat(300)};reboot`, "skep status  ;reboot"],
    ["Put the previous password back."],
  ]) {
    assert.deepEqual(parseRemedy(fix).commands, commands);
  }
});

test("unknown figures are not shown as zero", () => {
  assert.equal(cluster.total({ nodes: [{ database: null }] }, "connections"), null);
  assert.deepEqual([null, 0, 0.25, 1234.5].map(format.number), ["–", "0", "0.3", "1,235"]);
});

test("durations and sizes use suitable units", () => {
  assert.deepEqual([-1, 59.6, 200, 90_000].map(format.duration), ["0s", "1m", "3m 20s", "1d 1h"]);
  assert.deepEqual([0, 1536, 2 ** 30].map(format.bytes), ["0 B", "1.5 KiB", "1 GiB"]);
});

test("text from a node cannot change the writing direction", () => {
  const { events } = parseEvents('event: events\ndata: ["a\u202eb", "\\u2067"]\n\n');
  assert.deepEqual(events[0].data, ["a\ufffdb", "\ufffd"]);
});

test("without a backup node, the backups remain and no outdated range is shown", () => {
  const ranges = [
    { from: "01", to: "02" },
    { from: "03", to: "04" },
  ];
  const list = { backups: [{ id: "a" }], ranges };
  const restorable = { from: "03", to: "09" };
  assert.deepEqual(summarizeBackups({ restorable }, list).ranges, [restorable, ranges[0]]);
  const offline = summarizeBackups({ restorable: null, last_backup: null }, list);
  assert.deepEqual([offline.last.id, offline.ranges], ["a", []]);
});

test("routine events are notable once after a fault", () => {
  const event = (kind, reconciler = "", message = "") => ({
    node: "sw1",
    kind,
    reconciler,
    message,
  });
  const faults = [event("node_lost"), event("reconciler_failed", "engine")];
  const start = [
    event("agent_connected"),
    event("reconciler_ready", "engine"),
    event("stage_reached", "", "serving"),
  ];
  assert.deepEqual(notableEvents([...start, ...faults, ...start, ...start]), [...faults, ...start]);
});

test("a bring-up shows a new cluster as starting, but does not hide an outage", () => {
  const during = (status) => cluster.clusterState({ status }, { running: true });
  assert.deepEqual(["not_started", "down"].map(during), ["starting", "down"]);
});

test("any outage keeps the availability below 100%", () => {
  assert.deepEqual([1, 0.9999999, 0.5].map(format.availability), ["100%", "99.999%", "50%"]);
  assert.equal(format.availability(null), format.percent(null));
});
