// A terminal that keeps a wide table breaks its prose. This test needs no browser.

import assert from "node:assert/strict";
import { test } from "node:test";
import { breakProse } from "../../book/theme/lab/long-lines.js";

for (const [name, output, expected = output] of [
  ["prose breaks between words", "one two three four\r\n", "one two\r\nthree four\r\n"],
  ["Hangul takes two columns", "하나 둘 셋 넷\r\n", "하나 둘 셋\r\n넷\r\n"],
  ["colors take no room", "\x1b[1;31mthree\x1b[0m four\r\n"],
  ["a row of a table stays whole", "NAME   READY   STATUS\r\n"],
  ["a long word stays whole, after its indentation", "  0123456789abcdef\r\n"],
  ["an unfinished line may be a prompt", "one two three four"],
]) {
  test(name, () => assert.equal(breakProse(output, 10), expected));
}
