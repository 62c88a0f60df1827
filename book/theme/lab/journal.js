// Reads and edits the text of a journal. Counterpart: `engine/live/src/journal.rs`. A journal contains numbers that
// JavaScript would round, so an edit leaves the text of all other values as it is.

const TOKENS = /"[^"\\]*(?:\\.[^"\\]*)*"|[{}[\],:]/g;

/**
 * Returns `null` if the text is not a journal.
 * @param {unknown} text
 * @returns {{ lab: string, savedAt: Date, student: string } | null}
 */
export function readJournal(text) {
  try {
    const { kept, snapshot } = JSON.parse(typeof text === "string" ? text : "");
    const [lab, savedAt, student] = [snapshot.lab, new Date(kept.at), kept.student ?? ""];
    const isValid = typeof lab === "string" && typeof student === "string" && !Number.isNaN(savedAt.getTime());
    return isValid ? { lab, savedAt, student } : null;
  } catch {
    return null;
  }
}

/**
 * Returns the journal as the lab exports it: without the seed of the cluster's keys, and without the kubeconfig.
 * @param {string} text @param {string} [student] The ID for a journal that has none.
 */
export function exported(text, student = "") {
  const journal = membersOf(text);
  const [header, files] = [membersOf(journal.get("kept") ?? ""), membersOf(journal.get("files") ?? "")];
  header.delete("secret");
  if (student && !header.has("student")) header.set("student", JSON.stringify(student));
  files.delete(".kube/config");
  journal.set("kept", objectOf(header));
  if (files.size > 0) journal.set("files", objectOf(files));
  else journal.delete("files");
  return objectOf(journal);
}

/** Splits a JSON object into the texts of its values, by key. @param {string} text */
function membersOf(text) {
  /** @type {Map<string, string>} */
  const members = new Map();
  let [depth, key, start] = [0, "", 0];
  for (const { 0: token, index } of text.matchAll(TOKENS)) {
    if (depth === 1 && token === ":") {
      start = index + 1;
    } else if (depth === 1 && (token === "," || token === "}")) {
      if (key) members.set(JSON.parse(key), text.slice(start, index));
      key = "";
    } else if (depth === 1) {
      key ||= token;
    }
    if (token === "{" || token === "[") depth += 1;
    if (token === "}" || token === "]") depth -= 1;
  }
  return members;
}

/** @param {Map<string, string>} members */
const objectOf = (members) => `{${[...members].map(([key, value]) => `${JSON.stringify(key)}:${value}`).join(",")}}`;
