// Chooses the Korean particles that depend on the sound before them. `engine/base/text/src/particles.rs` explains the rule, and
// both are tested with the words in `engine/base/text/testdata/particles.txt`.

/** @typedef {"vowel" | "rieul" | "consonant"} Sound */

/** @type {Record<string, [string, string]>} Each particle after a consonant and after a vowel. */
const PARTICLES = {
  "을(를)": ["을", "를"],
  "이(가)": ["이", "가"],
  "은(는)": ["은", "는"],
  "와(과)": ["과", "와"],
  "과(와)": ["과", "와"],
  "(으)로": ["으로", "로"],
  "(이)": ["이", ""],
};

const OPEN_PARTICLE = new RegExp(`(${Object.keys(PARTICLES).join("|").replace(/[()]/g, "\\$&")})`);

/**
 * Appends a part of a message to a text, with one form of each particle.
 * @param {string} text @param {string} part
 */
export function appendWithParticles(text, part) {
  return part.split(OPEN_PARTICLE).reduce((before, piece, index) => {
    if (index % 2 === 0) return before + piece;
    const sound = lastSound(before);
    return before + PARTICLES[piece][sound === "vowel" || (sound === "rieul" && piece === "(으)로") ? 1 : 0];
  }, text);
}

/** @param {string} text @returns {Sound} */
function lastSound(text) {
  const spoken = text.replace(/(?<=\S)\s*\([^(]*\)$/, "").replace(/[^\p{L}\p{N}% ]+$/u, "");
  const latin = spoken.match(/(?:[A-Z]?[a-z]+|[A-Z]+)$/)?.[0];
  if (latin) return soundOfLatin(latin);
  const letters = spoken.normalize("NFD");
  if (/[178\u11af]$/.test(letters)) return "rieul";
  return /[036\u11a8-\u11c2]$/.test(letters) ? "consonant" : "vowel";
}

/** @param {string} written @returns {Sound} */
function soundOfLatin(written) {
  const word = written.toLowerCase();
  if (/^(check|ip|vip|readme|oidc)$/.test(word)) return "vowel";
  if (/^(get|put|set|job|web|nat|top|pem|type)$/.test(word)) return "consonant";
  const isAcronym = !/[aeiouy]/.test(word) || /^[A-Z]{1,3}$/.test(written);
  if ((isAcronym ? /[lr]$/ : /le?$/).test(word)) return "rieul";
  const closed = isAcronym ? /[mn]$/ : /([mn]e?|ng|ck|app|ook|oup|out|(?<![aeiouy])[aeiouy][bckpt])$/;
  return closed.test(word) ? "consonant" : "vowel";
}
