import { useMemo } from "preact/hooks";
import { Chart } from "../components/chart.jsx";
import { Empty, Section } from "../components/layout.jsx";
import { compact, number, percent } from "../model/format.js";
import { columns, machinesIn } from "../model/series.js";

const COUNT = { format: number, axisFormat: compact, minTop: 4 };
const FRACTION = { format: percent, axisFormat: percent, minTop: 0.1 };

const CHARTS = [
  ["queries_per_second", "Queries per second", COUNT],
  ["commits_per_second", "Commits per second", COUNT],
  ["flow_control_paused", "Time paused by flow control", FRACTION],
  ["connections", "Connections", COUNT],
  ["conflicts_per_second", "Conflicts per second", COUNT],
  ["receive_queue", "Receive queue", COUNT],
];

export function Charts({ history }) {
  const charts = useMemo(() => {
    const names = machinesIn(history);
    if (names.length === 0 || history.samples.length < 2) return null;
    return CHARTS.map(([figure, title, unit]) => (
      <Chart title={title} names={names} data={columns(history, names, figure)} {...unit} />
    ));
  }, [history]);

  return (
    <Section id="charts" title="Last hour" aside="Times in UTC">
      {charts ? (
        <div class="charts">{charts}</div>
      ) : (
        <Empty title="No samples yet">The charts fill in while MariaDB is running.</Empty>
      )}
    </Section>
  );
}
