import { useMemo, useState } from "preact/hooks";
import { Empty, Section } from "../components/layout.jsx";
import { isFault, notableEvents } from "../model/events.js";
import { dateTime, label } from "../model/format.js";

const describe = ({ reconciler, message }) => [reconciler, message].filter(Boolean).join(": ");

function matches(event, filter) {
  const text = `${event.node} ${label(event.kind)} ${describe(event)}`;
  return text.toLowerCase().includes(filter.trim().toLowerCase());
}

/** Recent events, newest first. Routine ones are shown only on request. */
export function Events({ events = [] }) {
  const [filter, setFilter] = useState("");
  const [verbose, setVerbose] = useState(false);
  const rows = useMemo(
    () =>
      (verbose ? events : notableEvents(events))
        .filter((event) => matches(event, filter))
        .reverse()
        .map((event) => <Event key={event.number} event={event} />),
    [events, filter, verbose],
  );

  const controls = (
    <>
      <label class="row">
        <input type="checkbox" onChange={({ target }) => setVerbose(target.checked)} />
        Routine events
      </label>
      <input
        type="search"
        placeholder="Filter"
        aria-label="Filter events"
        onInput={({ target }) => setFilter(target.value)}
      />
    </>
  );
  return (
    <Section id="events" title="Events" aside={controls}>
      {rows.length > 0 ? (
        <ol class="scroll" aria-label="Events" tabindex="0">
          {rows}
        </ol>
      ) : (
        <Empty title={events.length > 0 ? "No matching events" : "No events yet"} />
      )}
    </Section>
  );
}

function Event({ event }) {
  return (
    <li class="event">
      <time class="muted" datetime={new Date(event.at_ms).toJSON()}>
        {dateTime(event.at)} UTC
      </time>
      <strong>{event.node}</strong>
      <span class={isFault(event) ? "dot critical" : "dot neutral"}>{label(event.kind)}</span>
      <p>{describe(event)}</p>
    </li>
  );
}
