// The scripts choose Korean particles as labkit's Rust code does. This test needs no browser.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { appendWithParticles } from "../../book/theme/book/particles.js";

const cases = readFileSync(new URL("../../engine/base/text/testdata/particles.txt", import.meta.url), "utf8");

for (const line of cases.split("\n").filter((line) => /^[^#]/.test(line))) {
  const [expected, words] = line.split(" | ");
  test(`${expected} after ${words}`, () => {
    for (const word of words.split(", ")) {
      const open = ["을(를)", "이(가)", "은(는)", "와(과)", "(으)로", "(이)라"];
      const chosen = open.map((particle) => appendWithParticles(word, particle).slice(word.length));
      assert.equal(chosen.join(" "), expected, word);
    }
  });
}
