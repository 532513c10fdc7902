// The page's state: the connection, and the latest document of each name in the stream.

const HISTORY_MS = 3_600_000;

/** `connection` is "no_token", "connecting", "open", "lost", "busy" or "rejected". */
export const initialState = { connection: "connecting", history: { interval_s: 5, samples: [] } };

function appendSample(history, sample) {
  const kept = history.samples.filter(
    ({ at_ms }) => at_ms >= sample.at_ms - HISTORY_MS && at_ms < sample.at_ms,
  );
  return { ...history, samples: [...kept, sample] };
}

/** Returns the state after one event. */
export function reduce(state, { name, data }) {
  // Every stream starts with the history. A restarted server may lack the optional documents.
  if (name === "history") return { ...state, history: data, timeline: null, backups: null };
  if (name === "sample") return { ...state, history: appendSample(state.history, data) };
  if (name === "source") return { ...state, source: data, connection: "open" };
  if (name === "connection" && data === "rejected") return { ...initialState, connection: data };
  return { ...state, [name]: data };
}

/** Returns why the documents are not current, or null if they are. */
export function staleReason({ connection, source }) {
  switch (connection) {
    case "open":
      return source.live ? null : source.message || "Waiting for the cluster's status.";
    case "lost":
      return "The coordinator is not responding. Check that `skep serve` or `skep ui` is running.";
    case "busy":
      return "Too many consoles are open. Close another one.";
    default:
      return "Connecting to the coordinator.";
  }
}
