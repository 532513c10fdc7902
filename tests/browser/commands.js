// The commands of `browser` in ./lib. Arguments are strings, and a command fails by throwing.

export const VIEWPORTS = {
  phone: { width: 375, height: 812 },
  desktop: { width: 1440, height: 910 },
};
const MAX_TAB_STOPS = 60;

export async function open(page, url) {
  // A change of the fragment alone would not load the page again.
  if (page.url().split("#")[0] === url.split("#")[0]) await page.goto("about:blank");
  await page.goto(url);
}

export const address = (page) => page.url();
export const text = (page, selector) => page.locator(selector).first().innerText();
export const count = (page, selector) => page.locator(selector).count();
export const click = (page, selector) => page.locator(selector).first().click();
export const type = (page, input) => page.keyboard.type(input);
export const clipboard = (page) => page.evaluate(() => navigator.clipboard.readText());

/** Waits until the visible text of the selected element matches a regular expression. */
export async function shows(page, selector, pattern, seconds = 60) {
  const deadline = Date.now() + seconds * 1000;
  while (!new RegExp(pattern, "s").test(await page.locator(selector).allInnerTexts())) {
    if (Date.now() > deadline) {
      throw new Error(
        `no /${pattern}/ in ${selector}:\n${(await text(page, "body")).slice(0, 5000)}`,
      );
    }
    await page.waitForTimeout(250);
  }
}

/** Presses Tab until the selected element has the focus, and then Enter. */
export async function activate(page, selector) {
  for (let stop = 0; stop < MAX_TAB_STOPS; stop++) {
    if (await count(page, `${selector}:focus-visible`)) return page.keyboard.press("Enter");
    await page.keyboard.press("Tab");
  }
  throw new Error(`the Tab key does not reach ${selector}`);
}

/**
 * Saves the whole page as PREFIX-WIDTH-THEME.png, and its first screen as PREFIX.png. Fails if the
 * page scrolls sideways.
 */
export async function screenshots(page, prefix) {
  const tooWide = [];
  for (const [name, viewport] of Object.entries(VIEWPORTS)) {
    await page.setViewportSize(viewport);
    for (const theme of ["dark", "light"]) {
      await page.emulateMedia({ colorScheme: theme });
      await page.waitForSelector(theme === "dark" ? "html.dark" : "html:not(.dark)");
      await page.evaluate(() => scrollTo(0, 0));
      await page.screenshot({
        path: `${prefix}-${name}-${theme}.png`,
        fullPage: true,
        caret: "initial",
      });
    }
    const width = await page.evaluate(() => document.documentElement.scrollWidth);
    if (width > viewport.width) tooWide.push(`the page is ${width} pixels wide on a ${name}`);
  }
  await page.screenshot({ path: `${prefix}.png`, caret: "initial" });
  if (tooWide.length > 0) throw new Error(tooWide.join("\n"));
}

/** Returns uncaught exceptions, failed updates and violations of the content security policy. */
export async function errors(page) {
  const logged = (await page.consoleMessages()).map((message) => message.text());
  const disconnection = /Failed to (load resource|fetch)|network error|AbortError/;
  const unexpected = logged.filter((line) => !disconnection.test(line));
  return [...(await page.pageErrors()), ...unexpected].join("\n");
}

/** Opens each URL, and returns the URLs of everything that those pages request, one on a line. */
export async function requests(page, ...urls) {
  const requested = new Set();
  const record = (request) => requested.add(request.url());
  page.on("request", record);
  for (const url of urls) await page.goto(url);
  page.off("request", record);
  return [...requested].join("\n");
}

/** Returns the total size of the page's files. */
export function assetBytes(page) {
  return page.evaluate(() => {
    const files = performance.getEntries().filter(({ initiatorType }) => initiatorType !== "fetch");
    return files.reduce((sum, file) => sum + (file.decodedBodySize ?? 0), 0);
  });
}

/** Starts to measure the time from each new ledger event to its appearance on the page. */
export function measureLatency(page) {
  return page.evaluate(() => {
    const start = Date.now();
    window.latencies = {};
    new MutationObserver(() => {
      for (const time of document.querySelectorAll("#events time")) {
        const at = Date.parse(time.dateTime);
        if (at > start) window.latencies[at] ??= Date.now() - at;
      }
    }).observe(document.getElementById("events"), { childList: true, subtree: true });
  });
}

export async function latency(page) {
  const all = Object.values(await page.evaluate(() => window.latencies)).sort((a, b) => a - b);
  return `median ${all[all.length >> 1]} ms, worst ${all.at(-1)} ms, of ${all.length} events`;
}
