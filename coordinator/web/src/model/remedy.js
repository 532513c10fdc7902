/**
 * Splits one line of a problem's `fix` into {text, commands}. The line is "COMMAND  # purpose",
 * "Purpose: COMMAND", or a sentence that may quote commands in backticks.
 */
export function parseRemedy(fix) {
  // A pasted line break would run the command at once, and padding could hide a part of it.
  const line = fix
    .replace(/[\s\p{Cc}\p{Cf}]/gu, " ")
    .replace(/ {2,}/g, "  ")
    .trim();
  const direct = /^(?:([A-Z][^`]*?): )?((?:sudo |skep |docker ).*?)(?: {2}# (.*))?$/.exec(line);
  if (direct) {
    const [, before, command, after] = direct;
    const text = [before, after].filter(Boolean).join("; ");
    return { text: text.charAt(0).toUpperCase() + text.slice(1), commands: [command] };
  }
  return { text: line, commands: [...line.matchAll(/`(skep [^`]+)`/g)].map((match) => match[1]) };
}
