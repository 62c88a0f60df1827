// Recognizes the backup of a newer labkit. The engine recognizes newer work.

/**
 * Returns the release that wrote a backup, if it is newer than `current`. Only the stamp is read, because
 * the rest of the format may have changed. A damaged file passes, and its reader reports it.
 * @param {string} text @param {string} current
 * @returns {string | undefined}
 */
export function newerRelease(text, current) {
  try {
    const release = JSON.parse(text).madeWith?.labkit;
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
