// Measures and shortens the text of the picture. The widths are estimates, so that a layout needs no browser.

/** No text is smaller, in pixels. */
export const FONT_MIN = 11;

/** @type {[RegExp, number][]} The widths of letters, in em. */
const LETTER_WIDTHS = [
  [/[ .,:·ijlI]/, 0.28],
  [/[-frt]/, 0.41],
  [/[mwMW…\u2e80-\uffff]/, 0.92],
  [/[A-Z]/, 0.68],
];

/**
 * @param {string} text
 * @param {number} fontSize
 */
export function widthOf(text, fontSize) {
  const em = (/** @type {string} */ letter) => LETTER_WIDTHS.find(([letters]) => letters.test(letter))?.[1] ?? 0.6;
  return [...text].reduce((sum, letter) => sum + em(letter), 0) * fontSize;
}

/**
 * Whether a text fits into a width, if its letters are narrowed by at most a twelfth.
 * @type {(text: string, room: number) => boolean}
 */
export const fitsInto = (text, room) => widthOf(text, FONT_MIN) * 0.92 <= room;

/**
 * Shortens a text until it fits. A name keeps the number or the suffix that distinguishes it: `store…x7k2p`.
 * @param {string} text
 * @param {number} room
 */
export function shorten(text, room) {
  if (fitsInto(text, room)) return text;
  const suffix = text.match(/(?<=-)[a-z0-9]{5}$|\d{1,3}$/)?.[0] ?? "";
  const tail = fitsInto(`ab…${suffix}`, room) ? suffix : "";
  const head = [...text.slice(0, text.length - tail.length)];
  while (head.length > 1 && !fitsInto(`${head.join("")}…${tail}`, room)) head.pop();
  return `${head.join("").replace(/[-… ·]+$/, "")}…${tail}`;
}
