// Reads /api/stream with fetch, because EventSource cannot send an Authorization header.

const RETRY_MS = 1000;
/** The server sends an event at least once a second. */
const SILENCE_MS = 5000;

/** Replaces the characters with which text from a node could reverse the text around it. */
const neutralize = (_, value) =>
  typeof value === "string" ? value.replace(/\p{Bidi_Control}/gu, "\ufffd") : value;

/** Splits text into its complete `events`, each {name, data}, and the unfinished `rest`. */
export function parseEvents(text) {
  const blocks = text.split("\n\n");
  const rest = blocks.pop();
  const events = blocks
    .map((block) => /^event: (\w+)\ndata: (.*)$/s.exec(block))
    .filter(Boolean)
    .map(([, name, data]) => ({ name, data: JSON.parse(data, neutralize) }));
  return { events, rest };
}

/** Reads one connection to its end. Returns why it ended: "rejected", "busy" or "lost". */
async function readStream(token, onEvents) {
  const request = new AbortController();
  const unlessSilent = (promise) => {
    const timer = setTimeout(() => request.abort(), SILENCE_MS);
    return promise.finally(() => clearTimeout(timer));
  };
  try {
    const headers = { Authorization: `Bearer ${token}` };
    const response = await unlessSilent(
      fetch("api/stream", { headers, cache: "no-store", signal: request.signal }),
    );
    if (!response.ok) return { 401: "rejected", 503: "busy" }[response.status] ?? "lost";

    const reader = response.body.pipeThrough(new TextDecoderStream()).getReader();
    let buffered = "";
    for (;;) {
      const { value, done } = await unlessSilent(reader.read());
      if (done) return "lost";
      const { events, rest } = parseEvents(buffered + value);
      buffered = rest;
      if (events.length > 0) onEvents(events);
    }
  } catch (error) {
    console.warn(error);
    return "lost";
  } finally {
    request.abort();
  }
}

/**
 * Passes the server's events to `onEvents` in batches, and reconnects until the token is rejected.
 * The end of each connection is reported as an event named "connection".
 */
export async function follow(token, onEvents) {
  for (;;) {
    const outcome = await readStream(token, onEvents);
    onEvents([{ name: "connection", data: outcome }]);
    if (outcome === "rejected") return;
    await new Promise((resolve) => setTimeout(resolve, RETRY_MS));
  }
}
