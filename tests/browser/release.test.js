// How the page recognizes the files of a newer release. This test needs no browser.

import assert from "node:assert/strict";
import { test } from "node:test";
import { newerRelease } from "../../book/theme/lab/release.js";

test("releases are ordered by their numbers, and after their pre-releases", () => {
  const releases = ["0.2.0-rc.2", "0.2.0-rc.10", "0.2.0", "0.2.1-rc.1", "0.10.0", "1.0.0"];
  for (const [index, labkit] of releases.entries()) {
    const journal = JSON.stringify({ snapshot: { madeWith: { labkit } } });
    const older = releases.filter((current) => newerRelease(journal, current) === labkit);
    assert.deepEqual(older, releases.slice(0, index));
  }
});

test("a damaged file and one without a stamp are not newer", () => {
  for (const text of ["{", "null", '{"snapshot":{}}', '{"madeWith":{"labkit":7}}']) {
    assert.equal(newerRelease(text, "0.2.0"), undefined);
  }
});
