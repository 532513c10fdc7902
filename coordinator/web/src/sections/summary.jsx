import { Badge } from "../components/badge.jsx";
import { Fact } from "../components/layout.jsx";
import { countNodes, describeWriter, total } from "../model/cluster.js";
import { ago, number } from "../model/format.js";

export function Summary({ status, state, stale }) {
  const { backup } = status;
  return (
    <section id="overview" aria-label="Overview" tabindex="-1">
      <div>
        <h1 aria-live="polite">
          {status.cluster} <Badge state={stale ? `was_${state}` : state} />
        </h1>
        <p class="muted">
          {stale && "Last report: "}
          {countNodes(status)}
        </p>
      </div>
      <dl class="totals">
        <Fact name="Writer">{describeWriter(status)}</Fact>
        <Fact name="Queries/s">{number(total(status, "queries_per_second"))}</Fact>
        <Fact name="Commits/s">{number(total(status, "commits_per_second"))}</Fact>
        <Fact name="Connections">{number(total(status, "connections"))}</Fact>
        <Fact name="Restorable to">
          {backup.configured ? ago(backup.restorable?.to, status.at) : "No backups"}
        </Fact>
      </dl>
    </section>
  );
}
