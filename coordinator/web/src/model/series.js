// Turns the `history` document into chart data.

/** Longer pauses between samples are drawn as gaps. */
const MAX_MISSED_SAMPLES = 3;

/** Returns the sorted names of all machines in the history, including removed ones. */
export function machinesIn(history) {
  return [...new Set(history.samples.flatMap((sample) => Object.keys(sample.nodes)))].sort();
}

/** Returns uPlot's columns: the times in ms, then each machine's values, with null for unknown. */
export function columns(history, machines, figure) {
  const intervalMs = history.interval_s * 1000;
  const samples = history.samples.flatMap((sample, index, all) => {
    const afterGap =
      index > 0 && sample.at_ms - all[index - 1].at_ms > MAX_MISSED_SAMPLES * intervalMs;
    return afterGap ? [{ at_ms: sample.at_ms - intervalMs, nodes: {} }, sample] : [sample];
  });
  return [
    samples.map((sample) => sample.at_ms),
    ...machines.map((machine) => samples.map((sample) => sample.nodes[machine]?.[figure] ?? null)),
  ];
}
