// Formats the measurements as a table in Markdown.

/** @typedef {{ binary: string, measurements: import("./main.js").Measurement[] }} Column */

/** Stands for the figure of a run that has failed, or of a feature that a binary lacks. */
const MISSING = "–";

/** Returns a row for each wait and input. Each binary after the first also gets its ratio to the first. @param {Column[]} columns */
export function table(columns) {
  const [first, ...others] = columns;
  const labels = new Set(columns.flatMap(({ measurements }) => measurements.map(label)));
  const header = [
    "Wait",
    "Input",
    `\`${first.binary}\``,
    ...others.flatMap(({ binary }) => [`\`${binary}\``, "Ratio"]),
  ];
  const rows = [header, header.map((_, index) => (index < 2 ? "---" : "--:"))];
  for (const wanted of labels) {
    const [before, ...later] = columns.map(
      ({ measurements }) => measurements.find((measurement) => label(measurement) === wanted)?.seconds,
    );
    rows.push([wanted, time(before), ...later.flatMap((seconds) => [time(seconds), ratio(before, seconds)])]);
  }
  return rows.map((cells) => `| ${cells.join(" | ")} |`).join("\n");
}

/** Returns the first two cells of a row. @param {import("./main.js").Measurement} measurement */
function label({ wait, input }) {
  return `${wait} | ${input}`;
}

/** @param {number | undefined} seconds */
function time(seconds) {
  return seconds === undefined ? MISSING : `${seconds.toFixed(2)} s`;
}

/** @param {number | undefined} before @param {number | undefined} seconds */
function ratio(before, seconds) {
  return before && seconds ? `${(before / seconds).toFixed(1)}×` : MISSING;
}
