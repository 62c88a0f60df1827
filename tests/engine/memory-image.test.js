// The module's memory and its clock are its whole state, and the checkpoints in memory stay within their limits.

import assert from "node:assert/strict";
import { test } from "node:test";
import { capture, restore } from "../../book/theme/engine/memory-image.js";
import { BYTES_MAX, COUNT_MAX, RecentCheckpoints } from "../../book/theme/engine/recent-checkpoints.js";
import { instantiate } from "../../book/theme/engine/wasi.js";
import { FILES, module, START, time } from "./page.js";

async function newEngine() {
  /** @type {string[]} */
  const lines = [];
  const instance = await instantiate(module, (line) => lines.push(line));
  /** Sends messages, and returns all output of the next ten seconds. @param {object[]} messages */
  const play = (...messages) => {
    for (let turn = 0; turn < 100; turn++) {
      const input = [...messages.splice(0), { type: "ack", terminal: 1 }].map((message) => JSON.stringify(message));
      instance.call("turn", input);
      time.uptimeMs += 100;
    }
    return lines.splice(0);
  };
  return { instance, play };
}

/** @param {string} line */
const enter = (line) => ({ type: "input", terminal: 1, text: `${line}\r` });

test("a restored instance sends the same bytes as the original", async () => {
  const original = await newEngine();
  const copy = await newEngine();
  // The clock of a new page is behind that of the old one.
  original.instance.clock.milliseconds = 3_600_000;
  original.instance.call("start", [JSON.stringify(START), ...FILES]);
  original.play();
  original.play({ type: "open", terminal: 1, columns: 120, rows: 30 });
  original.play(enter("color=blue; etcdctl put a x; (sleep 12; labkit fault kill etcd/leader) &"));
  assert.throws(() => capture(original.instance, copy.instance, 100_000), RangeError);
  const image = capture(original.instance, copy.instance, BYTES_MAX);
  const capturedAtMs = time.uptimeMs;

  const command = enter("sleep 6; kubectl create configmap $color -o yaml; labkit status; labkit check");
  const expected = original.play(command);
  assert.match(expected.join("\n"), /name: blue/);
  time.uptimeMs = capturedAtMs;
  restore(copy.instance, image);
  assert.deepEqual(copy.play(command), expected);
});

test("the limits remove copies of a state first, and then the oldest states", () => {
  const recent = new RecentCheckpoints();
  const times = () => recent.positions().map(({ atMs }) => atMs);
  recent.add({ state: "first", steps: 0, atMs: 0 }, new Int32Array(1));
  for (let atMs = 1; atMs <= COUNT_MAX; atMs++) recent.add({ state: "second", steps: 1, atMs }, new Int32Array(1));
  assert.deepEqual(times(), [0, 2, 3, 4, 5, 6]);
  recent.add({ state: "large", steps: 2, atMs: 7 }, new Int32Array(BYTES_MAX / Int32Array.BYTES_PER_ELEMENT - 1));
  assert.deepEqual(times(), [6, 7]);
});
