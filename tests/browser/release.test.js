// How the page recognizes the backups of a newer release. This test needs no browser.

import assert from "node:assert/strict";
import { test } from "node:test";
import { newerRelease } from "../../book/theme/lab/release.js";

test("only a higher major or minor version is newer", () => {
  const releases = ["0.9.0", "1.1.9", "1.2.0-rc.1", "1.2.0", "1.2.1", "1.3.0-rc.1", "1.10.0", "2.0.0"];
  const backups = releases.map((labkit) => JSON.stringify({ madeWith: { labkit } }));
  const newer = backups.flatMap((backup) => newerRelease(backup, "1.2.0") ?? []);
  assert.deepEqual(newer, ["1.3.0-rc.1", "1.10.0", "2.0.0"]);
});

test("a damaged file and one without a stamp are not newer", () => {
  for (const text of ["{", "null", '{"labs":{}}', '{"madeWith":{"labkit":7}}']) {
    assert.equal(newerRelease(text, "0.2.0"), undefined);
  }
});
