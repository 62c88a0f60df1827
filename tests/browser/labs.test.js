// Plays labs by clicking the commands of their pages, on a plain web server. A student who answers correctly must get
// full marks, in the page and from the native program.

import assert from "node:assert/strict";
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { basename } from "node:path";
import { after, describe, test } from "node:test";
import { parse } from "yaml";
import { launch, serveFolder } from "./browser.js";
import { isThorough, sampleOf, THOROUGH } from "./depth.js";
import { grade, LABS, pageOf, SITE } from "./site.js";
import { Student } from "./student.js";

/** `your-turn.sh` answers the questions of its task, and those of a page without commands. */
const SCRIPTED_QUESTIONS = "#task-your-turn ~ .question, .question:not(pre ~ *, .fold ~ *)";
const BLOCKS = `main pre > code:not([class*=language-], :is(${SCRIPTED_QUESTIONS}) *)`;
/** Blocks whose commands do not end by themselves. Their output goes to the file `shown`, where `find` scripts read it. */
const LONG_RUNNING = /--watch|etcdctl watch|sh controller\.sh/;
const IN_CHROMIUM = isThorough ? sampleOf("play", LABS) : ["session-0/run-a-pod"];
/**
 * These labs are also played in English, and in Firefox. The other English pages are compared with the Korean ones, and
 * the tests `readmes::` run their commands.
 */
const ALWAYS_PLAYED = ["session-1/the-first-pod", "session-2/kill-the-leader", "session-3/who-are-you"];
/** Advances the lab's clock by the time that a student needs to read a paragraph. */
const READ_ON = `labkit clock --json | grep -q '"paused": *true' || labkit clock +3s`;

const site = await serveFolder(SITE);

/** Returns the rest of the command `labkit answer ID`. @param {string} lab @param {string} id */
function answer(lab, id) {
  const value = parse(readFileSync(`labs/${lab}/solution/submission.yaml`, "utf8")).answers?.[id];
  const script = `labs/${lab}/solution/find/${id}.sh`;
  const isConstant = value !== undefined && !String(value).includes("${") && String(value) !== "[object Object]";
  if (isConstant || !existsSync(script)) return String(value);
  return `"$(\n${readFileSync(script, "utf8")})"`;
}

/** @param {Student} student @param {string} lab @param {import("playwright-core").Locator} button @param {string} block */
async function follow(student, lab, button, block) {
  const command = (await button.getAttribute("value")) ?? "";
  const question = command.match(/^labkit answer (\S+) /)?.[1];
  if (question) return runInstead(student, button, `labkit answer ${question} ${answer(lab, question)}`);
  await student.click(button);
  await (LONG_RUNNING.test(block) ? student.enter(" > shown") : student.run());
}

/**
 * Runs a command in the free terminal that a button opens. The form of a question may hide that button.
 * @param {Student} student @param {import("playwright-core").Locator} button @param {string} command
 */
async function runInstead(student, button, command) {
  await button.dispatchEvent("click");
  await student.page.locator(".lab-terminal[data-advice]:focus-within").waitFor();
  await student.page.keyboard.press("Control+u");
  await student.run(command);
}

/** Returns the commands that a lab's page offers. @param {Student} student @param {string} language @param {string} lab */
async function commandsOf({ page }, language, lab) {
  await page.goto(`${site.url}${language}/${pageOf(lab)}`);
  await page.locator(".lab-start.mounted > button").waitFor();
  return page
    .locator(`${BLOCKS} .lab-insert`)
    .evaluateAll((buttons) => buttons.map((button) => button.getAttribute("value")));
}

/** Follows the commands of the page, and opens each task that has some. @param {Student} student @param {string} lab */
async function followBlocks(student, lab) {
  for (const block of await student.page.locator(BLOCKS).all()) {
    const isLater = () => block.evaluate((code) => code.closest(".lab-later") !== null);
    while (await isLater()) await student.openNextTask();
    const buttons = await block.locator(".lab-insert").all();
    for (const button of buttons) await follow(student, lab, button, await block.innerText());
    if (buttons.length > 0) await runInstead(student, buttons[0], READ_ON);
  }
}

/** @param {Student} student */
async function openLastTask(student) {
  while (await student.page.locator(".task[data-state=later]").count()) await student.openNextTask();
}

/** @param {Student} student @param {string} script */
async function runScript(student, script) {
  await student.page.locator("[role=tab][data-state=prompt]").click();
  await student.run(`(\n${script})`);
}

/** @param {Student} student @param {string} language @param {string} lab */
async function play(student, language, lab) {
  await student.start(`${site.url}${language}/${pageOf(lab)}`);
  await student.page.locator(".lab-panel").waitFor();
  await student.page.locator("details:is(.solution, .fold, .afterwards)").evaluateAll((folds) => {
    for (const fold of folds) fold.setAttribute("open", "");
  });
  const read = (/** @type {string} */ file) => readFileSync(`labs/${lab}/solution/${file}`, "utf8");
  const program = readdirSync(`labs/${lab}/solution`).find((file) => file.endsWith(".js"));
  if (program) await runScript(student, `cat > ${program} <<'END'\n${read(program)}END\nlabkit load\n`);
  await followBlocks(student, lab);
  if (program) {
    await openLastTask(student);
  } else if (await student.page.locator("#task-your-turn").count()) {
    await openLastTask(student);
    await runScript(student, read("your-turn.sh"));
  } else {
    // The script of the exam solves all tasks, and expects a check to open the next one.
    await runScript(student, read("your-turn.sh").replace("labkit check", "labkit next"));
  }
  await student.sees(".lab-task", /All done|모두 완료/);
  const { points, pointsMax } = await grade(basename(lab), await student.submit());
  assert.equal(points, pointsMax);
  assert.deepEqual(student.errors, []);
}

/** @param {"chromium" | "firefox"} name @param {string[]} labs @param {string[]} drills */
function testIn(name, labs, drills) {
  /** @type {ReturnType<typeof launch> | undefined} */
  let browser;
  after(async () => (await browser)?.close());

  /** @param {(student: Student) => Promise<void>} body @returns {(context: import("node:test").TestContext) => Promise<void>} */
  const inNewPage = (body) => async (context) => {
    browser ??= launch(name);
    const page = await (await browser).newPage();
    try {
      await body(new Student(page));
    } catch (error) {
      context.diagnostic((await page.locator(".lab-bench").allInnerTexts()).join());
      throw error;
    } finally {
      await page.close();
    }
  };

  test(`drill 7484 is repaired in ${name}`, THOROUGH, inNewPage(repairDrill));
  for (const drill of drills) {
    test(
      `drill ${drill} is given up in ${name}`,
      THOROUGH,
      inNewPage((student) => giveUpDrill(student, drill)),
    );
  }
  for (const lab of labs) {
    test(
      `ko/${lab} earns full marks in ${name}`,
      inNewPage((student) => play(student, "ko", lab)),
    );
  }
  for (const lab of ALWAYS_PLAYED) {
    test(
      `en/${lab} earns full marks in ${name}`,
      THOROUGH,
      inNewPage((student) => play(student, "en", lab)),
    );
  }
}

/** @param {Student} student */
async function repairDrill(student) {
  await student.start(`${site.url}ko/drills.html?drill=7484`);
  await student.run("kubectl scale deployment backend -n shop --replicas=1; labkit clock +30s");
  await student.sees(".lab-explanation", "kubectl get deployments");
}

/** @param {Student} student @param {string} drill */
async function giveUpDrill(student, drill) {
  await student.start(`${site.url}en/drills.html?drill=${drill}`);
  await student.page.getByRole("button", { name: "Give up" }).click();
  await student.page.getByRole("button", { name: "Show the explanation" }).click();
  await student.sees(".drill-explanation", "Cause: ");
  await student.page.keyboard.press("Escape");
  await student.page.getByText("Your results by topic").click();
  await student.page.locator(".drill-bar .failed:not([style='flex: 0'])").first().waitFor({ state: "attached" });
}

describe("pages of labs", () => {
  after(site.close);

  describe("languages", () => {
    /** @type {ReturnType<typeof launch> | undefined} */
    let browser;
    after(async () => (await browser)?.close());
    for (const lab of sampleOf("languages", LABS)) {
      test(`${lab} offers the same commands in English and Korean`, async (context) => {
        browser ??= launch();
        const student = new Student(await (await browser).newPage());
        context.after(() => student.page.close());
        assert.deepEqual(await commandsOf(student, "ko", lab), await commandsOf(student, "en", lab));
        assert.deepEqual(student.errors, []);
      });
    }
  });

  const drills = readdirSync("labs/drills/applications").map((application) => `${application}-42`);
  // The labs run at the same time, because they wait most of the time. In Firefox, only one page can have the focus.
  describe("Chromium", { concurrency: 3 }, () => testIn("chromium", IN_CHROMIUM, drills));
  describe("Firefox", THOROUGH, () => testIn("firefox", ALWAYS_PLAYED, ["ledger-42"]));
});
