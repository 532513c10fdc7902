import { label } from "../model/format.js";

const TONES = {
  good: ["healthy", "serving", "succeeded", "done", "verified"],
  warning: ["warning", "degraded", "slow", "paused", "suspended"],
  critical: ["critical", "down", "stalled", "lost", "blocked", "failed"],
  accent: ["writer", "running", "starting", "maintenance", "in_maintenance", "rebuilding"],
};

/** Returns the CSS class that colors the state of a cluster, node, problem or operation. */
export const tone = (state) =>
  Object.keys(TONES).find((name) => TONES[name].includes(state)) ?? "neutral";

export function Badge({ state }) {
  return <span class={`badge ${tone(state)}`}>{label(state)}</span>;
}
