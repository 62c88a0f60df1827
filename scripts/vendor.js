// Builds the libraries in book/theme/lab/vendor from the versions in package-lock.json, and collects their licences.
// With --check, it writes nothing and fails if a committed file differs.

import { readFileSync, writeFileSync } from "node:fs";
import { relative } from "node:path";
import { buildSync } from "esbuild";

const FOLDER = "book/theme/lab/vendor";

/** @param {string} path */
const read = (path) => readFileSync(path, "utf8");

/** @param {import("esbuild").BuildOptions} input @param {string} name */
const bundle = (input, name) =>
  buildSync({
    ...input,
    outfile: `${FOLDER}/${name}`,
    bundle: true,
    minify: true,
    format: "esm",
    mainFields: ["module", "main"],
    target: "es2022",
    legalComments: "none",
    metafile: true,
    write: false,
  });

/** @param {string} name @param {import("esbuild").BuildOptions} [options] */
const script = (name, options) =>
  bundle({ ...options, stdin: { contents: read(`${FOLDER}/${name}.d.ts`), resolveDir: "." } }, `${name}.js`);

/** An extension works only with the editor's own copy of CodeMirror. */
const SHARING_CODEMIRROR = {
  alias: Object.fromEntries(
    ["commands", "language", "search", "state", "view"].map((name) => [`@codemirror/${name}`, "./codemirror.js"]),
  ),
  external: ["./codemirror.js"],
};

/** @param {string} folder */
function licence(folder) {
  const { name, version } = JSON.parse(read(`${folder}/package.json`));
  return `${name} ${version}\n\n${read(`${folder}/LICENSE`).trim()}\n`;
}

const bundles = [
  script("xterm"),
  script("codemirror"),
  script("vim", SHARING_CODEMIRROR),
  script("fflate"),
  bundle({ entryPoints: ["@xterm/xterm/css/xterm.css"] }, "xterm.css"),
];
const inputs = bundles.flatMap(({ metafile }) => Object.keys(metafile.inputs));
const packages = new Set(inputs.flatMap((path) => path.match(/(?<=^|\/)node_modules\/(?:@[^/]+\/)?[^/]+/) ?? []));
const licences = { path: `${FOLDER}/LICENSES.txt`, text: [...packages].sort().map(licence).join("\n---\n\n") };

for (const { path, text } of [...bundles.flatMap(({ outputFiles }) => outputFiles), licences]) {
  if (!process.argv.includes("--check")) {
    writeFileSync(path, text);
  } else if (read(path) !== text) {
    console.error(`${relative(".", path)} is out of date: run npm run vendor`);
    process.exitCode = 1;
  }
}
