// Reads the pages of the built-in course as `labkit book build` has written them.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { THOROUGH } from "./depth.js";
import { LABS, pageOf, SITE } from "./site.js";

for (const [language, passed] of Object.entries({ en: "passed", ko: "통과" })) {
  test(`every page of a lab has verdicts and needs no Mermaid (${language})`, THOROUGH, () => {
    let diagrams = 0;
    for (const lab of LABS) {
      const page = readFileSync(join(SITE, language, pageOf(lab)), "utf8");
      assert.ok(page.includes(passed), `${lab}: no verdicts`);
      assert.ok(!page.includes("picture/mermaid.js"), `${lab}: a diagram needs Mermaid`);
      diagrams += page.split('<figure class="diagram">').length - 1;
    }
    assert.ok(diagrams > 20, `only ${diagrams} diagrams`);
  });
}

test("the first page links to the Korean book", THOROUGH, () => {
  assert.ok(readFileSync(join(SITE, "index.html"), "utf8").includes("한국어"));
});
