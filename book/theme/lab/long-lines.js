// Tells tables from prose. A terminal that scrolls sideways for a table breaks the prose itself, so both stay readable.

/** A line with at least three columns. */
export const TABLE_ROW = /\S {2,}\S.* {2,}\S|^[+|].*[+|]$/;

const CONTROL_SEQUENCE = /\p{Cc}\[[\d;?]*[A-Za-z]/gu;
const TWO_COLUMNS = /[\p{Script=Hangul}\p{Script=Han}\p{Script=Hiragana}\p{Script=Katakana}]/gu;

/** @param {string} text */
const widthOf = (text) => text.replace(CONTROL_SEQUENCE, "").replace(TWO_COLUMNS, "  ").length;

/** Breaks the complete lines of an output between their words, except for the rows of tables. @param {string} output @param {number} columns */
export function breakProse(output, columns) {
  const lines = output.split("\r\n");
  const isProse = (/** @type {string} */ line) => !TABLE_ROW.test(line.replace(CONTROL_SEQUENCE, ""));
  const complete = lines.slice(0, -1).flatMap((line) => (isProse(line) ? breakLine(line, columns) : line));
  return [...complete, ...lines.slice(-1)].join("\r\n");
}

/** @param {string} line @param {number} columns */
function breakLine(line, columns) {
  const [first, ...words] = line.split(" ");
  const rows = [first];
  for (const word of words) {
    const row = rows[rows.length - 1];
    if (row.trim() && widthOf(`${row} ${word}`) > columns) rows.push(word);
    else rows[rows.length - 1] = `${row} ${word}`;
  }
  return rows;
}
