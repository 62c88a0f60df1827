// The student who has joined the class of this book in this browser. The rest of a class is in class/, which only
// members and instructors load.

import { isCopy, siteUrl, stored } from "./page.js";

/** @typedef {{ token: string, id: string, name: string }} Member */

/** The root of the class server. An exam is a book of its own below it. */
export const classUrl = new URL(siteUrl.pathname.replace(/class\/exam\/[^/]+\/$/, ""), siteUrl);

export const MEMBER_KEY = `labkit-class:${classUrl.pathname}`;

/** A page keeps its member until it is reloaded. A copy of work has none. @type {Member | null} */
export const member = isCopy ? null : JSON.parse(stored(MEMBER_KEY) ?? "null");

/** `labkit book serve` has the lecturer's book at another address in each run. */
const bookPath = siteUrl.pathname.replace(/^\/lecturer\/[0-9a-f]{40}\/$/, "/");

/** The key of {@link sharedBrowser}. */
export const STUDENTS_KEY = `labkit-students:${bookPath}`;

/**
 * Outside a class, the storage path of each student ID that was entered in this browser, and the path that is in use.
 * @returns {{ paths: [string, string][], current: string }}
 */
export const sharedBrowser = () => ({ paths: [], current: bookPath, ...JSON.parse(stored(STUDENTS_KEY) ?? "{}") });

/**
 * The part of a storage key that tells whose work it is. Several books can share an origin, and several students a
 * browser. A page can therefore only read, and send, the work of its own member.
 */
export const storagePath = member ? `${classUrl.pathname}@${encodeURIComponent(member.id)}/` : sharedBrowser().current;
