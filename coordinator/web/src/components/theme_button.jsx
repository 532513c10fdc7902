import { useState } from "preact/hooks";

const THEMES = ["Auto", "Light", "Dark"];
const systemIsDark = matchMedia("(prefers-color-scheme: dark)");
const chosenTheme = () => localStorage.getItem("theme") ?? "Auto";

function applyTheme() {
  const dark = chosenTheme() === "Auto" ? systemIsDark.matches : chosenTheme() === "Dark";
  document.documentElement.classList.toggle("dark", dark);
}

applyTheme();
systemIsDark.addEventListener("change", applyTheme);

/** Cycles through the themes, and remembers the choice. */
export function ThemeButton() {
  const [theme, setTheme] = useState(chosenTheme);

  function chooseNext() {
    localStorage.setItem("theme", THEMES[(THEMES.indexOf(theme) + 1) % THEMES.length]);
    setTheme(chosenTheme());
    applyTheme();
  }

  return <button onClick={chooseNext}>Theme: {theme}</button>;
}
