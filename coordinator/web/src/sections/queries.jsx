import { useState } from "preact/hooks";
import { Empty, Section, Table } from "../components/layout.jsx";
import { compact, duration, number, percent } from "../model/format.js";

const MAX_QUERIES = 10;
const MEASURES = { time_s: "Time", calls: "Calls", rows_examined: "Rows examined" };

/** The kinds of statement that have cost the most. `ranking` is the output of `skep queries`. */
export function Queries({ ranking }) {
  const [measure, setMeasure] = useState("time_s");
  const queries = [...(ranking?.queries ?? [])]
    .sort((a, b) => b[measure] - a[measure])
    .slice(0, MAX_QUERIES);
  const order = (
    <label>
      Last {duration(ranking?.period_s)}, by{" "}
      <select value={measure} onChange={(event) => setMeasure(event.target.value)}>
        {Object.entries(MEASURES).map(([key, name]) => (
          <option value={key}>{name}</option>
        ))}
      </select>
    </label>
  );
  return (
    <Section id="queries" title="Queries" aside={queries.length > 0 && order}>
      {ranking?.unknown.length > 0 && <p>No statistics from {ranking.unknown.join(", ")}.</p>}
      {queries.length === 0 ? (
        <Empty title="No statements">Those of the last five minutes are ranked here.</Empty>
      ) : (
        <Table
          name="Queries"
          headings={["Time", "Share", "Calls", "Mean", "Rows examined", "Database", "Statement"]}
        >
          {queries.map((query) => (
            <tr key={query.id}>
              <td>{number(query.time_s)} s</td>
              <td>{percent(query.time_share)}</td>
              <td>{compact(query.calls)}</td>
              <td>{number((1000 * query.time_s) / query.calls)} ms</td>
              <td>{compact(query.rows_examined)}</td>
              <td>{query.database}</td>
              <td class="wrap">
                <code>{query.text}</code>
              </td>
            </tr>
          ))}
        </Table>
      )}
    </Section>
  );
}
