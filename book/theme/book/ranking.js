// Finds and ranks the sections that match a query. A book has about a megabyte of text, so it needs no inverted index.
// Scanning the text also finds a Korean word with any particle.

/** @typedef {{url: string, page: string, title: string, text: string}} Section */

/** Spellings that are common in Korean, for terms that the book writes in another way. */
const SPELLINGS = new Map([
  ["파드", "pod"],
  ["포드", "pod"],
  ["디플로이먼트", "deployment"],
  ["레플리카셋", "replicaset"],
  ["스테이트풀셋", "statefulset"],
  ["데몬셋", "daemonset"],
  ["크론잡", "cronjob"],
  ["컨피그맵", "configmap"],
  ["시크릿", "secret"],
  ["서비스", "service"],
  ["엔드포인트슬라이스", "endpointslice"],
  ["큐블릿", "kubelet"],
  ["쿠블릿", "kubelet"],
  ["래프트", "raft"],
  ["워치", "watch"],
  ["코든", "cordon"],
  ["임기", "term"],
  ["정족수", "쿼럼"],
  ["객체", "오브젝트"],
  ["라벨", "레이블"],
  ["스냅숏", "스냅샷"],
  ["스태틱", "정적"],
  ["인그레스", "ingress"],
]);

const PARTICLE = /(?<=[가-힣]{2}|\w)(?:이란|으로|에서|[은는이가을를의와과에로란])$/;

/** Endings are removed only if at least three letters remain: `pods`, `policies`, `scheduling`, but not `dns`. */
const ENDING = /(?<=[a-z]{3})(?:ies|(?<=ch|sh|ss|x)es|(?<![su])s)$|(?<=[a-z]{4})(?:ing|ed|y)$/;

/** These pages repeat the words of the labs, so they rank lower. */
const REFERENCE = /^(?:reference|contributors)\//;

/**
 * Returns a pattern for each word of a query. A word matches at the start of a Latin word, and anywhere in a Korean one.
 * @param {string} query
 */
export function patternsOf(query) {
  const words =
    query
      .normalize("NFKC")
      .toLowerCase()
      .match(/[\p{L}\p{N}](?:\S{0,80}[\p{L}\p{N}])?/gu) ?? [];
  return words.slice(0, 12).map((word) => {
    const stem = word.replace(PARTICLE, "").replace(ENDING, "");
    const forms = [word, stem, SPELLINGS.get(word) ?? SPELLINGS.get(stem) ?? stem];
    const escaped = forms.map((form) => (/^\w/.test(form) ? "\\b" : "") + form.replace(/[\\^$.*+?()[\]{}|]/g, "\\$&"));
    return new RegExp(escaped.join("|"), "gi");
  });
}

/**
 * @param {Section} section
 * @param {RegExp[]} patterns
 */
function score({ url, page, title, text }, patterns) {
  let total = 0;
  for (const pattern of patterns) {
    const count = text.match(pattern)?.length ?? 0;
    const inTitle = title.search(pattern) >= 0 ? (title === page ? 4 : 3) : 0;
    const inPage = page.search(pattern) >= 0 ? 0.5 : 0;
    if (count + inTitle + inPage === 0) return 0;
    // As in BM25, repetitions count less and less, and less in a long text.
    total += inTitle + inPage + (3 * count) / (count + 1 + text.length / 600);
  }
  // An entry of the glossary comes first if the query is its term: `Quorum`, or one half of `쿼럼 (quorum)`.
  /** @param {string} name */
  const isQuery = (name) =>
    patterns.every((pattern) => name.search(pattern) >= 0) &&
    patterns.reduce((rest, pattern) => rest.replace(pattern, ""), name).replace(/[\s)-]/g, "") === "";
  if (title.split(" (").some(isQuery)) total += url.startsWith("glossary.html#") ? 100 : 3;
  return REFERENCE.test(url) ? total / 3 : total;
}

/**
 * Returns the sections that contain all patterns, best first.
 * @param {Section[]} sections
 * @param {RegExp[]} patterns
 */
export function rank(sections, patterns) {
  const scored = sections.map((section) => ({ section, score: score(section, patterns) }));
  return scored
    .filter(({ score }) => score > 0)
    .sort((one, other) => other.score - one.score)
    .map(({ section }) => section);
}
