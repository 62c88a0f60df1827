// Draws the findings of failed checks from samples, without a lab. served.js clicks the command of a real one.

import assert from "node:assert/strict";
import { after, test } from "node:test";
import { launch, serveFolder } from "./browser.js";

const site = await serveFolder("book/theme");
const browser = await launch();
after(() => Promise.all([browser.close(), site.close()]));

const STYLES = ["css/variables.css", "css/general.css", "lab/lab.css", "lab/task.css", "lab/finding.css"];
const PAGE = `<!doctype html>${STYLES.map((path) => `<link rel="stylesheet" href="${path}">`).join("")}<div id="list"></div>`;
/** @param {string} path @param {import("node:http").ServerResponse} response */
site.intercept = (path, response) => path === "index.html" && Boolean(response.end(PAGE));

const page = await browser.newPage();
await page.goto(site.url);

const MARKUP = "<img src=x> **a** `b`";
const COMMAND = "kubectl get configmap settings -o yaml";

/** @param {string} text @param {number[]} [mark] */
const literal = (text, mark) => ({ type: "literal", value: { text, mark } });

/** @param {string} label @param {object} found @param {object} [wanted] */
const about = (label, found, wanted, name = "configmap/settings") => ({
  subjects: [{ name: { en: name }, facts: [{ label: { en: label }, found, wanted }] }],
});

/** Draws a failed check, and returns its line in the task bar. @param {object} fields */
function draw(fields) {
  const check = { title: { en: "Settings" }, verdict: "failed", points: 0, pointsMax: 1, finding: {}, ...fields };
  return page.evaluate(
    async ({ url, check }) => {
      const { checkList, shortFinding } = await import(`${url}lab/check-list.js`);
      const { redraw } = await import(`${url}lab/controls.js`);
      redraw(document.getElementById("list"), checkList([check]));
      return shortFinding(check).join("");
    },
    { url: site.url, check },
  );
}

test("a mark counts code points", async () => {
  await draw({ finding: about(".data.a", literal('"🍵a\\n"', [3, 5]), literal('"🍵a"')) });
  assert.deepEqual(await page.locator("mark").allTextContents(), ["\\n"]);
  assert.deepEqual(await page.locator("dd").allTextContents(), ['"🍵a\\n"', '"🍵a"']);
});

test("the student's own work follows the facts", async () => {
  const work = about(".spec.port", literal("81"), undefined, `changed ${MARKUP}`).subjects;
  await draw({ finding: { ...about("connection", literal("refused"), literal("accepted")), work } });
  assert.deepEqual(await page.locator(".work :is(.name, dt, dd)").allTextContents(), [
    `changed ${MARKUP}`,
    ".spec.port",
    "81",
  ]);
});

test("markup in a name, a label or a value stays text", async () => {
  const finding = about(MARKUP, literal(MARKUP), { type: "words", value: { en: MARKUP } }, MARKUP);
  await draw({ finding: { ...finding, cause: { en: `<img src=x> **a**\n${MARKUP}` }, places: [MARKUP] } });
  const texts = await page.locator(".finding :is(.name, .path, .fact dd, samp, .places dd)").allTextContents();
  assert.deepEqual(texts, Array(6).fill(MARKUP));
  assert.equal(await page.locator("img, strong").count(), 0);
});

test("the command keeps its focus and its click when the list changes", async () => {
  const inserted = await page.evaluateHandle(async (url) => {
    /** @type {string[]} */
    const commands = [];
    (await import(`${url}lab/commands.js`)).enableCommands((/** @type {string} */ command) => commands.push(command));
    return commands;
  }, site.url);
  await draw({ finding: { ...about("pods", literal("1"), literal("3")), command: COMMAND } });
  await page.getByRole("button", { name: `Put into the terminal: ${COMMAND}` }).focus();
  await draw({ finding: { ...about("pods", literal("2"), literal("3")), command: COMMAND } });
  await page.keyboard.press("Enter");
  await page.getByText(COMMAND).click();
  assert.deepEqual(await inserted.jsonValue(), [COMMAND, COMMAND]);
});

test("the bar has the author's sentence, or else the first fact", async () => {
  const finding = about(".data.a", literal('"30"'), literal('"30s"'));
  assert.equal(await draw({ finding }), '.data.a: found "30", wanted "30s"');
  assert.equal(await draw({ finding: { ...finding, says: { en: "Add a unit." } } }), "Add a unit.");
  assert.equal(await draw({ finding: about("", { type: "nothing" }, literal("1")) }), "Not found: configmap/settings");
});

test("a question shows the answer, or why it was not compared", async () => {
  assert.equal(await draw({ question: "ip", finding: { notes: [{ en: "Too early." }] } }), "Too early.");
  assert.equal(await draw({ question: "ip", finding: about("", literal("old"), undefined, "") }), "Your answer: old");
  assert.equal(await page.locator(".detail").textContent(), "Your answer: old");
});

test("a phone has found above wanted, and wraps long titles and values", async () => {
  const isStacked = async () => {
    const [found, wanted] = await page.locator("dd").evaluateAll((all) => all.map((dd) => dd.getBoundingClientRect()));
    return found.bottom <= wanted.top;
  };
  await draw({ finding: about("pods", literal("2"), literal("3")) });
  assert.ok(!(await isStacked()));
  await page.setViewportSize({ width: 360, height: 700 });
  assert.ok(await isStacked());
  const long = "x".repeat(140);
  await draw({ title: { en: `\`${long}\`` }, finding: about(`.${long}`, literal(long), literal(long), long) });
  assert.equal(await page.evaluate(() => document.documentElement.scrollWidth), 360);
});
