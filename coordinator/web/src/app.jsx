import { useEffect, useErrorBoundary } from "preact/hooks";
import { Command, Prose } from "./components/command.jsx";
import { clusterState } from "./model/cluster.js";
import { dateTime, label } from "./model/format.js";
import { staleReason } from "./model/state.js";
import { Availability } from "./sections/availability.jsx";
import { Backups } from "./sections/backups.jsx";
import { Charts } from "./sections/charts.jsx";
import { Database } from "./sections/database.jsx";
import { Events } from "./sections/events.jsx";
import { Header } from "./sections/header.jsx";
import { Problems } from "./sections/problems.jsx";
import { Queries } from "./sections/queries.jsx";
import { Site } from "./sections/site.jsx";
import { Summary } from "./sections/summary.jsx";
import { Timeline } from "./sections/timeline.jsx";
import { Topology } from "./sections/topology.jsx";

/** The whole page. Its properties are the state of model/state.js. */
export function App(state) {
  const [error] = useErrorBoundary(console.error);
  const status = error ? null : state.status;
  const stale = error
    ? "The page cannot show this data. Reload it, or run `skep status`."
    : staleReason(state);
  const title = status
    ? `${status.cluster}: ${stale ? "Stale" : label(clusterState(status, state.timeline))} · Skep`
    : "Skep";
  useEffect(() => {
    document.title = title;
  }, [title]);

  if (!status) return <Welcome connection={state.connection} reason={stale} />;
  return (
    <>
      <Header live={!stale}>
        {stale && (
          <p id="stale" role="alert">
            <strong>Stale data from {dateTime(status.at)} UTC.</strong> <Prose text={stale} />
          </p>
        )}
      </Header>
      <Dashboard {...state} stale={Boolean(stale)} />
    </>
  );
}

function Dashboard(state) {
  const { status, problems, history, queries, timeline, operations, backups, events, stale } =
    state;
  const changing = Boolean(timeline?.running || status.operation);
  const progress = (
    <Timeline key="timeline" bringUp={timeline} operations={operations?.operations} />
  );
  return (
    <main class={stale ? "dashboard stale" : "dashboard"}>
      <Summary status={status} state={clusterState(status, timeline)} stale={stale} />
      <div class="overview">
        <Topology status={status} />
        <Problems problems={problems?.problems} stale={stale} />
      </div>
      {changing && progress}
      {status.site && <Site site={status.site} />}
      {status.availability && <Availability availability={status.availability} />}
      <Charts history={history} />
      <Database status={status} />
      <Queries ranking={queries} />
      {!changing && progress}
      <Backups backup={status.backup} list={backups} now={status.at} />
      <Events events={events?.events} />
    </main>
  );
}

function Welcome({ connection, reason }) {
  const refusal = {
    no_token: "This console needs an access token",
    rejected: "The access token is not valid",
  }[connection];
  return (
    <main class="welcome card" aria-live="polite">
      <img src="icon.svg" alt="Skep" width="44" height="44" />
      <h1>{refusal ?? "Waiting for the cluster"}</h1>
      {refusal ? (
        <>
          <p>Run this in the cluster's directory, and open the link that it prints.</p>
          <Command command="skep ui" />
        </>
      ) : (
        <p>
          <Prose text={reason ?? ""} />
        </p>
      )}
    </main>
  );
}
