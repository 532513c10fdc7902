// Formats figures and times. An unknown figure is shown as a dash, never as zero.

const known = (format) => (value) => (value == null ? "–" : format(value));
const intl = (options) => new Intl.NumberFormat("en-US", options).format;
const whole = intl({ maximumFractionDigits: 0 });
const tenths = intl({ maximumFractionDigits: 1 });

export const number = known((value) => (value < 10 ? tenths(value) : whole(value)));
export const compact = known(intl({ notation: "compact", maximumFractionDigits: 2 }));
export const percent = known((fraction) => `${tenths(fraction * 100)}%`);
/** Rounds down, so that any outage keeps it below 100%. */
export const availability = known((fraction) => `${Math.floor(fraction * 1e5) / 1e3}%`);

export const bytes = known((count) => {
  const units = ["B", "KiB", "MiB", "GiB", "TiB"];
  const power = Math.min(Math.floor(Math.log2(count || 1) / 10), units.length - 1);
  return `${number(count / 1024 ** power)} ${units[power]}`;
});

/** Formats seconds in at most two units, such as "3m 20s". */
export const duration = known((seconds) => {
  const total = Math.max(0, Math.round(seconds));
  const pair = (count, size, large, small) =>
    `${Math.floor(count / size)}${large}` + (count % size ? ` ${count % size}${small}` : "");
  if (total < 60) return `${total}s`;
  if (total < 3600) return pair(total, 60, "m", "s");
  if (total < 86400) return pair(Math.floor(total / 60), 60, "h", "m");
  return pair(Math.floor(total / 3600), 24, "d", "h");
});

// Times are RFC 3339 strings or milliseconds. They are shown in UTC, as in the CLI.
export const dateTime = known((at) => new Date(at).toJSON()?.slice(0, 19).replace("T", " ") ?? "–");
export const clock = known((at) => dateTime(at).slice(11));

/** Pass the coordinator's time as `now`, because the browser's clock may differ. */
export const ago = (at, now) =>
  at ? `${duration((new Date(now) - new Date(at)) / 1000)} ago` : "–";

/** Turns an identifier such as "in_maintenance" into "In maintenance". */
export const label = (name) => name.charAt(0).toUpperCase() + name.slice(1).replaceAll("_", " ");
