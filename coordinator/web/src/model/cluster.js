// Questions about the `status` document and its nodes.

export const dataNodes = (status) => status.nodes.filter((node) => node.role === "data");

export const isSlow = (node) => node.database?.slow ?? false;

/** Returns null for a lost node, whose `health` is only its last report. */
export const currentHealth = (node) => (node.stage === "lost" ? null : node.health);

export function isInPrimaryComponent(node) {
  const galera = currentHealth(node)?.galera;
  if (!galera?.running) return false;
  if (node.role === "arbitrator") return node.reached_stage === "serving";
  return galera.responding && galera.cluster_status === "Primary";
}

/** Returns whether the cluster is a paired site that refuses writes. */
const isClosed = (status) => status.site?.writable === false;

export function describeWriter(status) {
  if (!status.writer) return "None";
  return isClosed(status) ? `${status.writer} (read-only)` : status.writer;
}

/** Returns what clients can send to the node: "writes", "reads" or "none". */
export function clientTraffic(status, node) {
  if (node.role !== "data" || !isInPrimaryComponent(node)) return "none";
  // During a replacement, two machines have the writer's name.
  const named = status.nodes.filter((other) => other.name === status.writer);
  const writer = named.find((other) => !other.maintenance) ?? named[0];
  if (node === writer) return isClosed(status) ? "reads" : "writes";
  return ["serving", "paused"].includes(node.status) && !node.maintenance ? "reads" : "none";
}

/** Returns the cluster's status, or "starting" while a bring-up has yet to start it. */
export function clusterState(status, timeline) {
  const idle = ["not_started", "stopped"].includes(status.status);
  return idle && timeline?.running ? "starting" : status.status;
}

/** Returns a phrase such as "2 of 3 members serving, 1 lost". */
export function countNodes({ nodes }) {
  const counts = {};
  for (const { status } of nodes) counts[status] = (counts[status] ?? 0) + 1;
  const { serving = 0, ...others } = counts;
  return [
    `${serving} of ${nodes.length} ${nodes.length === 1 ? "member" : "members"} serving`,
    ...Object.entries(others).map(([status, count]) => `${count} ${status.replace("_", " ")}`),
  ].join(", ");
}

/** Returns the sum of a database figure over the nodes that report it, or null if none does. */
export function total(status, figure) {
  const values = status.nodes.flatMap((node) => node.database?.[figure] ?? []);
  return values.length > 0 ? values.reduce((sum, value) => sum + value) : null;
}
