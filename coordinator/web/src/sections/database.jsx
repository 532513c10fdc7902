import { Badge } from "../components/badge.jsx";
import { Section, Table } from "../components/layout.jsx";
import { dataNodes, isSlow } from "../model/cluster.js";
import { duration, number, percent } from "../model/format.js";

/** The coordinator reports no longer window than this. */
const MAX_IST_WINDOW_S = 86_400;
const MAX_STATEMENTS = 10;

const istWindow = (seconds) => (seconds >= MAX_IST_WINDOW_S ? ">24h" : duration(seconds));

const FIGURES = {
  "Queries/s": (db) => number(db.queries_per_second),
  "Commits/s": (db) => number(db.commits_per_second),
  Connections: (db) => `${number(db.connections)} / ${number(db.max_connections)}`,
  "Running threads": (db) => number(db.running_threads),
  "Paused by flow control": (db) => percent(db.flow_control_paused),
  "Receive queue": (db) => number(db.receive_queue),
  "Send queue": (db) => number(db.send_queue),
  "Conflicts/s": (db) => number(db.conflicts_per_second),
  "Buffer pool used": (db) => percent(db.buffer_pool_used),
  "Buffer pool hits": (db) => percent(db.buffer_pool_hit_ratio),
  "Longest transaction": (db) => duration(db.longest_transaction_s),
  "IST window": (db) => istWindow(db.ist_window_s),
};

export function Database({ status }) {
  const nodes = dataNodes(status);
  return (
    <Section
      id="database"
      title="Database"
      aside="Rates cover ten seconds and include Skep's probes"
    >
      {nodes.filter(isSlow).map((node) => (
        <p class="callout warning">
          <strong>{node.machine} is slowing down the cluster.</strong> Flow control pauses writes on
          every member until it catches up.
        </p>
      ))}
      <Table name="Database figures" headings={["Node", ...Object.keys(FIGURES)]}>
        {nodes.map((node) => (
          <tr key={node.machine}>
            <th scope="row">
              {node.machine} {isSlow(node) && <Badge state="slow" />}
            </th>
            {Object.values(FIGURES).map((format) => (
              <td>{node.database ? format(node.database) : "–"}</td>
            ))}
          </tr>
        ))}
      </Table>
      <Statements nodes={nodes} />
    </Section>
  );
}

function Statements({ nodes }) {
  const statements = nodes
    .flatMap(
      ({ machine, database }) => database?.statements.map((row) => ({ ...row, machine })) ?? [],
    )
    .sort((a, b) => b.duration_s - a.duration_s)
    .slice(0, MAX_STATEMENTS);
  // It starts collapsed, so that its changing height does not keep moving the sections below.
  return (
    <details>
      <summary>
        <strong class="grow">Longest-running statements</strong>
        <small>
          {nodes.some((node) => node.database) ? `${statements.length} running` : "Unknown"}
        </small>
      </summary>
      <Table
        name="Statements"
        headings={["Node", "ID", "User", "Database", "Time", "State", "Statement"]}
      >
        {statements.map((statement) => (
          <tr>
            <th scope="row">{statement.machine}</th>
            <td>{statement.id}</td>
            <td>{statement.user}</td>
            <td>{statement.database}</td>
            <td>{duration(statement.duration_s)}</td>
            <td>{statement.state}</td>
            <td class="wrap">
              <code>{statement.text}</code>
            </td>
          </tr>
        ))}
      </Table>
    </details>
  );
}
