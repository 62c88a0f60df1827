// A lab continues from a checkpoint only if it fits the work, and replays the work otherwise.

import assert from "node:assert/strict";
import { test } from "node:test";
import { browserStore, WAIT_MS_MAX } from "../../book/theme/engine/checkpoints.js";
import { checksum } from "../../book/theme/engine/memory-image.js";
import { instantiate } from "../../book/theme/engine/wasi.js";
import { Page, Storage } from "./page.js";

const GET = "etcdctl get a --print-value-only";

const worked = new Storage();
const first = await Page.open(worked);
await first.run("etcdctl put a x; echo old > note; echo old > gone");
await first.idle(15);
const checkpoint = worked.checkpoint ?? assert.fail("no checkpoint was stored");

test("a reload continues from the checkpoint, with the newer steps and files", async () => {
  const storage = worked.copy();
  const earlier = await Page.open(storage);
  await earlier.run("etcdctl put a y; echo new > note; rm gone");
  await earlier.idle(40);
  storage.checkpoint = checkpoint;

  const page = await Page.open(storage);
  assert.equal(page.hasReplayed, false);
  assert.equal(await page.run(`${GET}; ls; cat note`), "y\nnote\nnew");
  assert.deepEqual(page.problems, []);
});

test("a checkpoint with a command that was undone is not used", async () => {
  const storage = worked.copy();
  const earlier = await Page.open(storage);
  await earlier.move("labkit undo");
  await earlier.run("etcdctl put a y");
  await earlier.idle(40);
  storage.checkpoint = checkpoint;

  const page = await Page.open(storage);
  assert.ok(page.hasReplayed);
  assert.equal(await page.run(GET), "y");
  assert.deepEqual(page.problems, []);
});

const FOREIGN = { module: { owner: "another book" }, student: { start: { student: "1002" } } };
for (const [name, options] of Object.entries(FOREIGN)) {
  test(`the checkpoint of another ${name} is not used`, async () => {
    const page = await Page.open(worked.copy(), options);
    assert.ok(page.hasReplayed);
    assert.deepEqual(page.problems, []);
  });
}

const words = new Int32Array(await checkpoint.image.arrayBuffer());
const garbage = words.slice().fill(-1, Math.floor(words.length / 100));
const DAMAGED = {
  "with a wrong bit": { image: new Blob([words.with(50_000, words[50_000] ^ 1)]) },
  "that is cut off": { image: checkpoint.image.slice(0, 100_001) },
  "that traps": { image: new Blob([garbage]), checksum: checksum(garbage) },
};
for (const [name, damage] of Object.entries(DAMAGED)) {
  test(`a checkpoint ${name} is reported, and loses nothing`, async () => {
    const storage = worked.copy();
    storage.checkpoint = { ...checkpoint, ...damage };
    const page = await Page.open(storage);
    assert.deepEqual(page.problems, ["damaged"]);
    assert.notEqual(storage.checkpoint?.image, damage.image);
    assert.equal(await page.run(`${GET}; cat note`), "x\nold");
  });
}

test("a full storage is reported once, and undo still has its checkpoints", async () => {
  const page = await Page.open(Object.assign(worked.copy(), { isFull: true }));
  for (const value of ["y", "z"]) {
    await page.run(`etcdctl put a ${value}`);
    await page.idle(10);
  }
  await page.move("labkit undo");
  assert.equal(page.hasReplayed, false);
  assert.equal(await page.run(GET), "y");
  assert.deepEqual(page.problems, ["storage"]);
});

test("a trap removes the stored checkpoint, and no other follows", async () => {
  const storage = worked.copy();
  const page = await Page.open(storage);
  await page.run("etcdctl put a y");
  // Only the worker sends this message, so the lab treats a malformed one as a bug.
  page.inbox.push({ graded: null });
  await assert.rejects(page.idle(1), /panicked/);
  await page.idle(10);
  assert.equal(storage.checkpoint, undefined);
});

test("a lab starts, and reports a trap, even if the storage never answers", async (context) => {
  context.mock.timers.enable({ apis: ["setTimeout"] });
  const ignore = () => {
    setImmediate(() => context.mock.timers.tick(WAIT_MS_MAX));
    return {};
  };
  const indexedDB = { open: context.mock.fn(ignore), deleteDatabase: context.mock.fn(ignore) };
  Object.assign(globalThis, { indexedDB }, "navigator" in globalThis ? {} : { navigator: {} });
  context.after(() => Reflect.deleteProperty(globalThis, "indexedDB"));

  const page = await Page.open(Object.assign(worked.copy(), browserStore));
  assert.ok(page.hasReplayed);
  assert.equal(await page.run(GET), "x");
  for (const value of ["y", "z"]) {
    await page.run(`etcdctl put a ${value}`);
    await page.idle(15);
  }
  page.inbox.push({ graded: null });
  await assert.rejects(page.idle(1), /panicked/);
  assert.equal(indexedDB.open.mock.callCount(), 2, "one read and one write");
  assert.equal(indexedDB.deleteDatabase.mock.callCount(), 1);
  assert.deepEqual(page.problems, []);
});

test("undo and redo use checkpoints, and keep tries and files", async () => {
  const page = await Page.open(worked.copy());
  await page.run("etcdctl put a y; echo kept > /tmp/file");
  await page.move("labkit undo");
  assert.equal(page.hasReplayed, false);
  assert.equal(await page.run(`${GET}; cat /tmp/file`), "x\nkept");
  await page.move("labkit redo");
  assert.equal(page.hasReplayed, false);
  assert.equal(await page.run(GET), "y");

  for (const wrong of [2, 3]) {
    await page.run(`labkit answer count ${wrong}; labkit check`);
    await page.move("labkit undo");
    assert.equal(page.hasReplayed, false);
  }
  assert.match(await page.run("labkit answer count 1"), /takes no more answers/);
});

test("the lab answers while a second instance grades", async () => {
  const page = await Page.open(worked.copy());
  await page.run("labkit submit > result &");
  await page.until(() => page.gradings.length > 0);
  assert.equal(await page.run(GET), "x");

  const [{ id, job, module, files }] = page.gradings;
  /** @type {import("../../book/theme/lab/protocol").FromGrader[]} */
  const messages = [];
  const grader = await instantiate(module, (line) => messages.push(JSON.parse(line)));
  grader.call("grade", [job, "", ...files]);
  const last = messages.pop();
  assert.ok(last?.type === "report");
  assert.equal(messages[0].type, "grading");
  page.inbox.push({ graded: { id, outcome: { report: last.report } } });
  assert.match(await page.run("wait; cat result"), /earns 1 of 3 points/);
});
