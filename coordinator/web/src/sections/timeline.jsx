import { Badge, tone } from "../components/badge.jsx";
import { Explanation } from "../components/explanation.jsx";
import { Empty, Section } from "../components/layout.jsx";
import { dateTime, duration } from "../model/format.js";

const MAX_OPERATIONS = 8;

/** The latest bring-up and operations, newest first. */
export function Timeline({ bringUp, operations = [] }) {
  const runs = [...operations.slice(-MAX_OPERATIONS).reverse(), bringUp]
    .filter(Boolean)
    .sort((a, b) => b.started_at.localeCompare(a.started_at));
  return (
    <Section id="timeline" title="Timeline" aside="Bring-up and operations">
      {runs.length === 0 && (
        <Empty title="No recent activity">
          The steps of <code>skep up</code> and of operations appear here as they run.
        </Empty>
      )}
      {runs.map((run, index) =>
        run === bringUp ? (
          <BringUp key="up" run={run} newest={index === 0} />
        ) : (
          <Operation key={run.id} run={run} newest={index === 0} />
        ),
      )}
    </Section>
  );
}

function Heading({ title, state, run }) {
  return (
    <summary>
      <span class="grow">
        <strong>{title}</strong>
        <small>
          {dateTime(run.started_at)} UTC · {duration(run.duration_s)}
          {run.remaining_s > 0 && `, about ${duration(run.remaining_s)} left`}
        </small>
      </span>
      {state && <Badge state={state} />}
    </summary>
  );
}

/** A period on a track that is `end` seconds long. */
function Bar({ from, to, end, kind, name }) {
  const share = (seconds) => `${(100 * seconds) / (end || 1)}%`;
  const style = { left: share(from), width: share(to - from) };
  return (
    <span class={`bar ${kind}`} style={style} title={`${name}: ${duration(to - from)}`}>
      <span>{name}</span>
    </span>
  );
}

function BringUp({ run, newest }) {
  const lastEnd = ({ spans }) => spans.at(-1)?.to_s ?? 0;
  const end = Math.max(...run.timeline.map(lastEnd)) + (run.remaining_s ?? 0);
  return (
    <details open={newest || run.running}>
      <Heading title="Bring-up" state={run.running && "running"} run={run} />
      {run.timeline.map((node) => (
        <div class="lane">
          <span>{node.name}</span>
          <div class="track">
            {node.spans.map(({ activity, from_s, to_s }) => (
              <Bar
                from={from_s}
                to={to_s}
                end={end}
                name={activity}
                kind={activity === "waiting" ? "neutral" : "accent"}
              />
            ))}
          </div>
          <small>{duration(lastEnd(node))}</small>
        </div>
      ))}
    </details>
  );
}

function Operation({ run, newest }) {
  const startOf = (index) =>
    run.steps.slice(0, index).reduce((sum, step) => sum + step.duration_s, 0);
  const end = startOf(run.steps.length);
  const problem = run.failure ?? run.obstacle;
  return (
    <details open={newest || ["running", "blocked"].includes(run.state)}>
      <Heading
        title={`${run.title} (operation ${run.id})`}
        state={run.suspended ? "suspended" : run.state}
        run={run}
      />
      {run.steps.map(({ title, machine, state, duration_s }, index) => (
        <div class="lane step">
          <span class={`dot ${tone(state)}`}>
            {title} <small>{machine}</small>
          </span>
          <div class="track">
            {duration_s > 0 && (
              <Bar
                from={startOf(index)}
                to={startOf(index + 1)}
                end={end}
                name={state}
                kind={tone(state)}
              />
            )}
          </div>
          <small>{["done", "running"].includes(state) ? duration(duration_s) : state}</small>
        </div>
      ))}
      {!problem && run.activity && <p class="callout neutral">{run.activity}</p>}
      {problem && <p class="callout critical">{problem.message}</p>}
      {problem && <Explanation {...problem} />}
    </details>
  );
}
