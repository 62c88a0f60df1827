// Runs before a program. Replaces what would differ between runs or between computers, and adds the global functions
// of labkit.d.ts.

/**
 * @param {(message: object) => any} ask calls labkit
 * @param {number} seed
 */
(ask, seed) => {
  const { parse, stringify } = JSON;

  Math.random = () => {
    seed = (seed + 0x6d2b79f5) | 0;
    let bits = Math.imul(seed ^ (seed >>> 15), 1 | seed);
    bits ^= bits + Math.imul(bits ^ (bits >>> 7), 61 | bits);
    return ((bits ^ (bits >>> 14)) >>> 0) / 2 ** 32;
  };
  // The last digits of these functions differ between the native program and the WebAssembly module.
  Math.log10 = (number) => Math.log2(number) / Math.log2(10);
  for (const name of "acos acosh asin asinh atan atan2 atanh cbrt cos cosh expm1 hypot log1p sin sinh tan tanh".split(
    " ",
  )) {
    Reflect.set(Math, name, () => {
      throw new TypeError(`Math.${name} is not available in labkit`);
    });
  }

  // Dates come from the lab's clock, and the time zone is UTC.
  const HostDate = Date;
  const dates = HostDate.prototype;
  const now = () => ask({ type: "now" });
  /** @param {string} text */
  const parseDate = (text) =>
    HostDate.parse(/:\d\d(\.\d+)?$/.test(text) && !/[+-]\d\d:\d\d$/.test(text) ? `${text}Z` : text);
  /** @param {any[]} values */
  function LabDate(...values) {
    if (!new.target) return new HostDate(now()).toUTCString();
    if (values.length > 1) return new HostDate(Reflect.apply(HostDate.UTC, null, values));
    const [value = values.length ? Number.NaN : now()] = values;
    return new HostDate(typeof value === "string" ? parseDate(value) : value);
  }
  Object.assign(LabDate, { prototype: dates, now, parse: parseDate, UTC: HostDate.UTC });
  Object.assign(dates, { constructor: LabDate, getTimezoneOffset: () => 0 });
  for (const name of Object.getOwnPropertyNames(dates)) {
    if (/^[gs]etUTC/.test(name)) Reflect.set(dates, name.replace("UTC", ""), Reflect.get(dates, name));
    if (/^to(Locale)?(Date|Time)?String$/.test(name)) Reflect.set(dates, name, dates.toUTCString);
  }

  // Nothing is parsed while the program runs, because the parser's recursion could exceed the stack of a browser.
  for (const example of [() => {}, async () => {}, function* () {}, async function* () {}]) {
    Object.defineProperty(Object.getPrototypeOf(example), "constructor", { value: undefined });
  }
  for (const name of ["eval", "Function"]) Reflect.deleteProperty(globalThis, name);

  /** @param {unknown} value */
  const show = (value) => {
    if (value instanceof Map || value instanceof Set) return stringify([...value]);
    return typeof value === "object" && !(value instanceof Error) ? stringify(value) : String(value);
  };
  /** @param {unknown[]} values */
  const log = (...values) => ask({ type: "log", text: values.map(show).join(" ") });

  /** @type {(one: any, other: any) => boolean} */
  const equal = (one, other) => {
    if (typeof one !== "object" || typeof other !== "object" || !one || !other) return one === other;
    const names = new Set([...Object.keys(one), ...Object.keys(other)]);
    return Array.isArray(one) === Array.isArray(other) && [...names].every((name) => equal(one[name], other[name]));
  };

  /** @type {typeof globalThis.setControllerReference} */
  const setControllerReference = (owner, object) => {
    const { name, uid } = owner.metadata;
    if (!owner.apiVersion || !name || !uid) {
      throw new TypeError("setControllerReference(owner, object): the owner must be an object from the cluster");
    }
    const others = object.metadata.ownerReferences?.filter((reference) => reference.uid !== uid) ?? [];
    const reference = { apiVersion: owner.apiVersion, kind: owner.kind, name, uid };
    object.metadata.ownerReferences = [...others, { ...reference, controller: true, blockOwnerDeletion: true }];
  };

  /** @type {typeof globalThis.isControlledBy} */
  const isControlledBy = (object, owner) =>
    object.metadata.ownerReferences?.some(({ controller, uid }) => controller && uid === owner.metadata.uid) ?? false;

  Object.assign(globalThis, {
    Date: LabDate,
    console: { log, info: log, debug: log, warn: log, error: log },
    equal,
    setControllerReference,
    isControlledBy,
    /** @param {unknown} value */
    structuredClone: (value) => (value === undefined ? value : parse(stringify(value))),
    /** @param {unknown} value */
    quantity: (value) => ask({ type: "quantity", text: String(value ?? 0) }),
    /** @param {unknown} text */
    btoa: (text) => ask({ type: "encode", text: String(text) }),
    /** @param {unknown} text */
    atob: (text) => ask({ type: "decode", text: String(text) }),
  });
};
