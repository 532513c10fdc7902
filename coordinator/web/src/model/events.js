// Separates the events that an operator wants to see from those that every command causes.

const ROUTINE = new Set([
  "agent_connected",
  "gate_opened",
  "highest_seqno_raised",
  "node_enrolled",
  "reconciler_pending",
  "reconciler_ready",
  "reconciler_started",
  "reconciler_waiting",
  "stage_reached",
]);

export const isFault = ({ kind }) =>
  /_(failed|refused|lost|critical|blocked)$|^fast_failover$/.test(kind);

const keyOf = (node, kind, detail = "") => `${node}/${kind}/${detail}`;

/** Drops routine events, except those with which a node recovers from a fault. Oldest first. */
export function notableEvents(events) {
  const awaited = new Set();
  return events.filter((event) => {
    const { node, kind, reconciler, message } = event;
    if (isFault(event)) {
      awaited.add(keyOf(node, "stage_reached", "serving"));
      awaited.add(keyOf(node, "reconciler_ready", reconciler));
      if (kind === "node_lost") awaited.add(keyOf(node, "agent_connected"));
    }
    const detail = kind === "stage_reached" ? message : reconciler;
    return !ROUTINE.has(kind) || awaited.delete(keyOf(node, kind, detail));
  });
}
