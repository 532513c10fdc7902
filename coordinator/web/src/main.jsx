import { render } from "preact";
import { App } from "./app.jsx";
import { initialState, reduce } from "./model/state.js";
import { follow } from "./stream.js";

/** Moves the link's token from the address bar to this tab's storage. Returns it, or null. */
function takeToken() {
  const token = /^#token=([\w-]+)/.exec(location.hash)?.[1];
  if (!token) return null;
  sessionStorage.setItem("token", token);
  history.replaceState(null, "", location.pathname);
  return token;
}

let state = initialState;

function update(events) {
  state = events.reduce(reduce, state);
  render(<App {...state} />, document.getElementById("app"));
}

// Browsers do not reload the page for a link that differs only in its token.
addEventListener("hashchange", () => takeToken() && location.reload());

const token = takeToken() ?? sessionStorage.getItem("token");
update([{ name: "connection", data: token ? "connecting" : "no_token" }]);
if (token) follow(token, update);
