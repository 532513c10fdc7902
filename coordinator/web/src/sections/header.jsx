import { ThemeButton } from "../components/theme_button.jsx";
import { label } from "../model/format.js";

const SECTIONS = ["overview", "problems", "charts", "database", "timeline", "backups", "events"];

/** The bar that stays at the top of the window. The children appear below it. */
export function Header({ live, children }) {
  return (
    <header class="top">
      <div class="top-bar">
        <span class="brand">
          <img src="icon.svg" alt="" width="22" height="22" />
          Skep
        </span>
        <nav aria-label="Sections">
          {SECTIONS.map((id) => (
            <a href={`#${id}`}>{label(id)}</a>
          ))}
        </nav>
        <span id="connection" class={live ? "dot good" : "dot warning"}>
          {live ? "Live" : "Stale"}
        </span>
        <ThemeButton />
      </div>
      {children}
    </header>
  );
}
