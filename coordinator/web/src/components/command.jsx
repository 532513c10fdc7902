import { useRef, useState } from "preact/hooks";

const FEEDBACK_MS = 2000;

/** A shell command with a button that copies it. */
export function Command({ command }) {
  const code = useRef();
  const [feedback, setFeedback] = useState(null);

  async function copy() {
    try {
      await navigator.clipboard.writeText(command);
      setFeedback("Copied");
    } catch {
      getSelection().selectAllChildren(code.current);
      setFeedback("Selected");
    }
    setTimeout(() => setFeedback(null), FEEDBACK_MS);
  }

  return (
    <div class="command">
      <code ref={code}>{command}</code>
      <button onClick={copy} aria-label={feedback ?? `Copy ${command}`} aria-live="polite">
        {feedback ?? "Copy"}
      </button>
    </div>
  );
}

/** A sentence in which backticks mark code. */
export function Prose({ text }) {
  return text.split(/`([^`]+)`/).map((part, index) => (index % 2 ? <code>{part}</code> : part));
}
