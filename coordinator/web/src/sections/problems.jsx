import { Badge } from "../components/badge.jsx";
import { Explanation } from "../components/explanation.jsx";
import { Empty, Section } from "../components/layout.jsx";
import { duration } from "../model/format.js";

/** A node can have the same reason twice, for example for two volumes. */
function keyOf(problem, all) {
  const alike = all.filter(
    ({ node, reason }) => node === problem.node && reason === problem.reason,
  );
  return `${problem.node}/${problem.reason}/${alike.indexOf(problem)}`;
}

/** The problems, worst first. Only the first one starts expanded. */
export function Problems({ problems, stale }) {
  const count = problems?.length ?? 0;
  return (
    <Section id="problems" title="Problems" aside={count > 0 && `${count} active`}>
      {count === 0 && <NoProblems current={problems && !stale} />}
      {problems?.map((problem, index) => (
        <Problem key={keyOf(problem, problems)} problem={problem} open={index === 0} />
      ))}
    </Section>
  );
}

function NoProblems({ current }) {
  if (!current) return <Empty title="Unknown">There is no current report from the cluster.</Empty>;
  return (
    <div class="all-clear good">
      <svg viewBox="0 0 40 40" width="40" aria-hidden="true">
        <path d="m13 20.5 5 5 9-10" />
      </svg>
      <Empty title="No problems">Anything that needs attention appears here, with its fix.</Empty>
    </div>
  );
}

function Problem({ problem, open }) {
  return (
    <details open={open}>
      <summary>
        <span class="grow">
          <strong>
            {problem.node && `${problem.node}: `}
            {problem.summary}
          </strong>
          <small>
            {problem.reason}
            {problem.duration_s >= 1 && ` · for ${duration(problem.duration_s)}`}
          </small>
        </span>
        <Badge state={problem.severity} />
      </summary>
      <Explanation {...problem} />
    </details>
  );
}
