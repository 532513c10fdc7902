// Keeps one Chromium tab open, and runs the commands that ./lib sends to a Unix socket.
import { createServer } from "node:http";
import { createRequire } from "node:module";
import { text } from "node:stream/consumers";
import * as commands from "./commands.js";

// Do not outlive the scenario. Playwright stops Chromium when this process exits.
const scenario = process.ppid;
setInterval(() => process.ppid !== scenario && process.exit(), 1000);

// Unlike import, require() searches NODE_PATH.
const { chromium } = createRequire(import.meta.url)("playwright-core");
const browser = await chromium.launch({
  executablePath: process.env.CHROMIUM,
  args: ["--disable-gpu", "--disable-quic"],
});
const page = await browser.newPage({
  viewport: commands.VIEWPORTS.desktop,
  locale: "en-US",
  permissions: ["clipboard-read", "clipboard-write"],
});
page.setDefaultTimeout(60_000);

createServer(async (request, response) => {
  const [name, ...args] = (await text(request)).split("\0").slice(0, -1);
  if (name === "quit") return response.end(() => process.exit());
  try {
    response.end(String((await commands[name](page, ...args)) ?? ""));
  } catch (error) {
    response.writeHead(500).end(`${error.message}\n`);
  }
}).listen(process.argv[2]);
