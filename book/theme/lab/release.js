// Recognizes the files of a newer labkit, before the page stores them. The engine would refuse them only when the lab
// starts, and by then they would have replaced the reader's work.

/**
 * Returns the release that wrote a journal or a backup, if it is newer than `current`. Only the stamp is read, because
 * the rest of the format may have changed. A damaged file passes, and its reader reports it.
 * @param {string} text @param {string} current
 * @returns {string | undefined}
 */
export function newerRelease(text, current) {
  try {
    const { madeWith, snapshot } = JSON.parse(text);
    const release = (madeWith ?? snapshot?.madeWith)?.labkit;
    return typeof release === "string" && compareVersions(release, current) > 0 ? release : undefined;
  } catch {
    return undefined;
  }
}

/** A pre-release such as 0.3.0-rc.1 comes before its release. @param {string} one @param {string} other */
function compareVersions(one, other) {
  const { compare } = new Intl.Collator("en", { numeric: true });
  const [numbers, suffix] = one.split(/-(.*)/);
  const [otherNumbers, otherSuffix] = other.split(/-(.*)/);
  if (numbers !== otherNumbers) return compare(numbers, otherNumbers);
  if (suffix === otherSuffix) return 0;
  if (!suffix) return 1;
  if (!otherSuffix) return -1;
  return compare(suffix, otherSuffix);
}
