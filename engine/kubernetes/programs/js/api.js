// Runs before a program. Provides `api` and `sleep`, and calls the program's functions. Only JSON crosses to labkit,
// which trusts none of it.

/** @param {(message: object) => any} ask calls labkit */
(ask) => {
  /**
   * A call of a function of `api` that is under way, is not awaited, or has failed.
   * @typedef {{ name: string, stack?: string, since: number, isAwaited?: boolean, isDone?: boolean, hasFailed?: boolean }} Use
   */

  /** `main` never returns, so a promise that it has not awaited for this long counts as forgotten. */
  const FORGOTTEN_MS = 10_000;

  /** @type {Map<number, (reply: any) => void>} */
  const waiting = new Map();
  /** @type {Map<unknown, unknown>} */
  const unhandled = new Map();
  /** The request that has caused an error, such as `create Secret shop`. @type {WeakMap<object, string>} */
  const causes = new WeakMap();
  /** @type {Record<string, any>} */
  let functions = {};
  let lastId = 0;

  /** @param {any} error */
  const thrown = (error) => ({
    text: error instanceof Error || typeof error !== "object" ? String(error) : JSON.stringify(error),
    stack: String(error?.stack ?? ""),
    request: causes.get(error),
  });

  // Cached objects are frozen instead of copied. Changing a shared object is a classic bug with client-go's listers,
  // and an error at the student's line teaches more than a silent copy.
  /** @param {any} value */
  const freeze = (value) => {
    if (typeof value === "object" && value) for (const inner of Object.values(Object.freeze(value))) freeze(inner);
    return value;
  };

  /** @param {object} message */
  const send = (message) => {
    ask({ ...message, id: ++lastId });
    return new Promise((resolve) => waiting.set(lastId, resolve));
  };

  /** @param {any} request */
  const request = (request) => {
    // The error is thrown later, but names the line of the call.
    const { stack } = new Error();
    return send({ type: "request", request }).then(({ value, error }) => {
      if (!error) return value;
      const failure = Object.assign(new Error(error.message), { ...error, name: error.reason, stack });
      causes.set(failure, `${request.verb} ${request.kind} ${request.name ?? ""}`.trim());
      throw failure;
    });
  };

  /**
   * Returns a promise that notes whether it is awaited, and throws if it is mistaken for its value.
   * @param {Set<Use>} uses
   * @param {Use} use
   * @param {Promise<unknown>} promise
   */
  const watched = (uses, use, promise) => {
    /** @param {Partial<Use>} news */
    const note = (news) => Object.assign(use, news).isAwaited && use.isDone && !use.hasFailed && uses.delete(use);
    uses.add(use);
    promise.then(
      () => note({ isDone: true }),
      () => note({ isDone: true, hasFailed: true }),
    );
    const get = (/** @type {unknown} */ _, /** @type {string | symbol} */ field) => {
      if (field !== "then" && field !== "catch" && field !== "finally") {
        throw Object.assign(new TypeError(`${use.name} is not awaited`), { stack: use.stack });
      }
      note({ isAwaited: true });
      return promise[field].bind(promise);
    };
    return new Proxy({}, { get });
  };

  /** @type {(object: any, usage: string) => object} */
  const target = (object, usage) => {
    if (typeof object?.kind !== "string" || !object.metadata) {
      throw new TypeError(`${usage} needs an object with kind and metadata`);
    }
    const { name, namespace } = object.metadata;
    return { kind: object.kind, apiVersion: object.apiVersion, name, namespace };
  };

  /** @type {(kind: unknown, key: any) => object} */
  const getting = (kind, key) => {
    if (typeof kind !== "string" || typeof key?.name !== "string") {
      throw new TypeError('get needs a kind and a key, as in api.get("Pod", { namespace, name })');
    }
    return { verb: "get", kind, namespace: key.namespace, name: key.name };
  };

  /** @type {(kind: unknown, options?: any) => object} */
  const listing = (kind, options = {}) => {
    if (typeof kind !== "string" || Object.keys(options).some((name) => name !== "namespace" && name !== "labels")) {
      throw new TypeError('list needs a kind and options, as in api.list("Pod", { namespace, labels })');
    }
    return { verb: "list", kind, ...options };
  };

  /** @type {(identity: string, uses: Set<Use>) => object} */
  const apiOf = (identity, uses) => {
    /** @type {(name: string, run: (...values: any[]) => Promise<unknown>) => unknown} */
    const method =
      (name, run) =>
      (/** @type {any[]} */ ...values) => {
        const since = Date.now();
        for (const use of uses) {
          if (since - use.since < FORGOTTEN_MS) break;
          if (!use.isAwaited) ask({ type: "fatal", error: { text: `${use.name} is not awaited`, stack: use.stack } });
          if (use.isDone) uses.delete(use);
        }
        return watched(uses, { name: `api.${name}`, stack: new Error().stack, since }, run(...values));
      };
    /** @type {(request: object) => Promise<unknown>} */
    const read = (request) => {
      const found = freeze(ask({ type: "read", request }));
      // The list itself is the program's own, so that it can be sorted.
      return Promise.resolve(Array.isArray(found) ? [...found] : found);
    };
    /** @type {(verb: string, body: (object: any, other: any) => unknown) => unknown} */
    const write = (verb, body) =>
      method(verb, (object, other) => request({ verb, ...target(object, `api.${verb}`), body: body(object, other) }));
    return {
      identity,
      get: method("get", (kind, key) => read(getting(kind, key))),
      list: method("list", (kind, options) => read(listing(kind, options))),
      live: {
        get: method("live.get", (kind, key) => request(getting(kind, key))),
        list: method("live.list", (kind, options) => request(listing(kind, options))),
      },
      create: write("create", (object) => object),
      update: write("update", (object) => object),
      updateStatus: write("updateStatus", (object) => object),
      patch: write("patch", (_, patch) => patch),
      patchStatus: write("patchStatus", (_, patch) => patch),
      delete: write("delete", (_, options) => options ?? {}),
      bind: write("bind", ({ metadata: { name, uid } }, node) => {
        if (typeof node !== "string") throw new TypeError("api.bind needs a pod and the name of a node");
        return { apiVersion: "v1", kind: "Binding", metadata: { name, uid }, target: { kind: "Node", name: node } };
      }),
    };
  };

  /** @param {{ id: number, name: string, values: unknown[], identity: string }} call */
  const call = async ({ id, name, values, identity }) => {
    /** @type {Set<Use>} */
    const uses = new Set();
    try {
      if (name === "schedule") freeze(values);
      const value = await functions[name](...values, apiOf(identity, uses));
      // After a failure, Promise.all does not wait for the other requests.
      const hasFailed = [...uses].some((use) => use.hasFailed);
      const open = [...uses].find((use) => !use.isAwaited || !(use.isDone || hasFailed));
      if (open) {
        const text = open.isAwaited
          ? `${name} has returned before ${open.name} has ended`
          : `${open.name} is not awaited`;
        return ask({ type: "fatal", error: { text, stack: open.stack } });
      }
      ask({ type: "returned", id, value: Number.isNaN(value) ? "NaN" : value });
    } catch (error) {
      ask({ type: "threw", id, error: thrown(error) });
    }
  };

  Object.assign(globalThis, {
    /** @param {unknown} seconds */
    sleep: (seconds) => {
      if (typeof seconds !== "number" || !(seconds >= 0)) throw new TypeError("sleep needs a number of seconds");
      return send({ type: "sleep", seconds: Math.min(seconds, 1e7) }).then(() => {});
    },
    /** @type {(defined: Record<string, unknown>, watch: unknown) => void} */
    __define: (defined, watch) => {
      functions = defined;
      ask({ type: "defined", functions: Object.keys(defined).filter((name) => defined[name]), watch });
    },
    /** @param {string} json */
    __receive: (json) => {
      const message = JSON.parse(json);
      if (message.name) return void call(message);
      waiting.get(message.id)?.(message);
      waiting.delete(message.id);
    },
    /** @type {(promise: unknown, error: unknown, isHandled: boolean) => unknown} */
    __rejected: (promise, error, isHandled) => (isHandled ? unhandled.delete(promise) : unhandled.set(promise, error)),
    __flush: () => {
      for (const error of unhandled.values()) ask({ type: "threw", error: thrown(error) });
      unhandled.clear();
    },
  });
};
