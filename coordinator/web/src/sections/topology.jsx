import { Badge, tone } from "../components/badge.jsx";
import { Section } from "../components/layout.jsx";
import { clientTraffic, currentHealth, isInPrimaryComponent, isSlow } from "../model/cluster.js";
import { bytes, duration, label, number } from "../model/format.js";

/** The nodes, between the clients that use them and the Galera group that connects them. */
export function Topology({ status }) {
  const { nodes } = status;
  const traffic = nodes.map((node) => clientTraffic(status, node));
  const members = nodes.filter(isInPrimaryComponent);
  const legend = (
    <ul class="legend">
      {["writes", "reads", "replication"].map((kind) => (
        <li class={kind}>{label(kind)}</li>
      ))}
    </ul>
  );
  return (
    <Section id="topology" title="Topology" aside={legend}>
      <div class="diagram">
        <Hub name="Clients" detail="via HAProxy" />
        <Links kinds={traffic} />
        <ul class="nodes">
          {nodes.map((node, index) => (
            <Node key={node.machine} node={node} writer={traffic[index] === "writes"} />
          ))}
        </ul>
        <Links kinds={nodes.map((node) => (members.includes(node) ? "replication" : "none"))} />
        <Hub name="Galera" detail={`${members.length} of ${nodes.length} Primary`} />
      </div>
    </Section>
  );
}

function Hub({ name, detail }) {
  return (
    <div class="hub">
      <strong>{name}</strong> <small>{detail}</small>
    </div>
  );
}

/** A curve from a hub to each node. All nodes are equally tall, so one unit is one node. */
function Links({ kinds }) {
  const hub = kinds.length / 2;
  const curve = (y) => `M 0 ${hub} C 0.6 ${hub} 0.4 ${y} 1 ${y}`;
  return (
    <svg viewBox={`0 0 1 ${kinds.length}`} preserveAspectRatio="none" aria-hidden="true">
      {kinds.map((kind, index) => (
        <path class={kind} d={curve(index + 0.5)} />
      ))}
    </svg>
  );
}

function Node({ node, writer }) {
  const { severity } = node.verdict;
  const troubled = ["warning", "critical"].includes(severity) && tone(node.status) !== "critical";
  return (
    <li class={`node ${tone(troubled ? severity : node.status)}`} data-node={node.machine}>
      <div class="row">
        <strong class="dot grow">
          {node.machine} <small>{node.address}</small>
        </strong>
        {writer && <Badge state="writer" />}
        {node.role === "arbitrator" && <Badge state="arbitrator" />}
        {isSlow(node) && <Badge state="slow" />}
        <Badge state={node.status} />
      </div>
      {node.transfer ? (
        <Transfer {...node.transfer} />
      ) : (
        <p title={describe(node)}>{describe(node)}</p>
      )}
    </li>
  );
}

function Transfer({ donor, copied_bytes, total_bytes, remaining_s }) {
  return (
    <>
      <p>
        Copying data{donor && ` from ${donor}`}: {bytes(copied_bytes)}
        {remaining_s != null && `, about ${duration(remaining_s)} left`}
      </p>
      {total_bytes > 0 && <progress aria-label="Copied" value={copied_bytes} max={total_bytes} />}
    </>
  );
}

/** Returns what keeps the node from serving, or else its main figures. */
function describe(node) {
  const health = currentHealth(node);
  const obstacle = node.message || node.activity;
  if (!health || (obstacle && node.status !== "serving")) return obstacle || "No report yet";
  if (node.role === "arbitrator") return "Votes for the quorum and stores no data";
  const { galera, disk_percent } = health;
  const figures = [
    galera.responding ? galera.state : "MariaDB is not responding",
    galera.last_committed >= 0 && `seqno ${galera.last_committed}`,
    node.database && `${number(node.database.queries_per_second)} queries/s`,
    disk_percent.mysql != null && `disk ${disk_percent.mysql}%`,
  ];
  return figures.filter(Boolean).join(" · ");
}
