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
    return typeof release === "string" && isNewer(release, current) ? release : undefined;
  } catch {
    return undefined;
  }
}

/** A patch release changes no format, so only two numbers count. @param {string} release @param {string} current */
function isNewer(release, current) {
  const [major, minor] = release.split(".").map(Number);
  const [currentMajor, currentMinor] = current.split(".").map(Number);
  return major === currentMajor ? minor > currentMinor : major > currentMajor;
}
