// The types of labkit's programs, for editors. A program refers to this file in its first line:
//
//   /// <reference path="labkit.d.ts" />

/** A Kubernetes object, as `kubectl get -o json` prints it. */
interface KubeObject {
  apiVersion?: string;
  kind: string;
  metadata: ObjectMeta;
  // biome-ignore lint/suspicious/noExplicitAny: each kind has its own fields
  [field: string]: any;
}

interface ObjectMeta {
  name?: string;
  generateName?: string;
  namespace?: string;
  uid?: string;
  resourceVersion?: string;
  generation?: number;
  creationTimestamp?: string;
  deletionTimestamp?: string;
  labels?: Record<string, string>;
  annotations?: Record<string, string>;
  finalizers?: string[];
  ownerReferences?: OwnerReference[];
}

interface OwnerReference {
  apiVersion: string;
  kind: string;
  name: string;
  uid: string;
  controller?: boolean;
  blockOwnerDeletion?: boolean;
}

/** Identifies an object of a known kind. The `metadata` of an object is a key, too. */
interface Key {
  namespace?: string;
  name?: string;
}

interface ListOptions {
  /** By default, all namespaces. */
  namespace?: string;
  /** The labels that each object must have. */
  labels?: Record<string, string>;
}

interface Reader {
  /** Returns the object, or null if it does not exist. */
  get(kind: string, key: Key): Promise<KubeObject | null>;
  /** Returns the objects, sorted by namespace and name. */
  list(kind: string, options?: ListOptions): Promise<KubeObject[]>;
}

/**
 * `get` and `list` read from the program's cache, which can be behind the API server. Their objects are read-only: change
 * a `structuredClone`. The other functions send a request, and throw an `ApiError` if it fails.
 */
interface Api extends Reader {
  /** Reads from the API server instead of the cache. It can also read kinds that the program does not watch. */
  live: Reader;
  /** The name of this replica of the program. It stays the same after a restart. */
  identity: string;
  /** Creates the object, and returns it as it was stored. */
  create(object: KubeObject): Promise<KubeObject>;
  /** Replaces the object. Fails with Conflict if `metadata.resourceVersion` is not the latest. */
  update(object: KubeObject): Promise<KubeObject>;
  /** Like `update`, for the status. */
  updateStatus(object: KubeObject): Promise<KubeObject>;
  /** Applies a JSON merge patch: null removes a field, and a list replaces the whole list. */
  patch(object: KubeObject, patch: object): Promise<KubeObject>;
  /** Like `patch`, for the status. The patch has the form `{ status: { ... } }`. */
  patchStatus(object: KubeObject, patch: object): Promise<KubeObject>;
  /** Deletes the object. `options` are Kubernetes' DeleteOptions, such as `{ preconditions: { uid } }`. */
  delete(object: KubeObject, options?: object): Promise<void>;
  /** Assigns a pod to a node. */
  bind(pod: KubeObject, nodeName: string): Promise<void>;
}

/** The error of a request. */
interface ApiError extends Error {
  /** Such as NotFound, AlreadyExists, Conflict, Invalid, Forbidden, TooManyRequests or InternalError. NoResponse means
   * that no response has arrived, so the request may or may not have had its effect. */
  reason: string;
  /** The HTTP status, or 0 for NoResponse. */
  code: number;
}

/** What `reconcile` and `schedule` may return. If they throw, they are called again after a growing pause. */
interface Result {
  /** Call again after a growing pause. */
  requeue?: boolean;
  /** Call again after this number of seconds. */
  requeueAfter?: number;
}

/** The `request` of an AdmissionReview. */
interface AdmissionRequest {
  uid: string;
  operation: "CREATE" | "UPDATE" | "DELETE" | "CONNECT";
  kind: { group: string; version: string; kind: string };
  subResource?: string;
  namespace?: string;
  /** Absent if the object has only a `generateName`. */
  name?: string;
  userInfo: { username: string; groups?: string[] };
  /** null for DELETE. */
  object: KubeObject | null;
  /** null for CREATE. */
  oldObject: KubeObject | null;
  dryRun: boolean;
}

interface AdmissionResponse {
  allowed: boolean;
  /** Why the request is denied. */
  message?: string;
  warnings?: string[];
  /** A JSON Patch for the object. Only a mutating webhook can have one. */
  patch?: { op: string; path: string; value?: unknown; from?: string }[];
}

/** The function of a controller. It is called with the key of an object that may have changed or gone. */
type Reconcile = (key: Key, api: Api) => Promise<Result | undefined>;
/** The function of a scheduler. It is called for a pod that has no node, and again when room may have become free. */
type Schedule = (pod: KubeObject, api: Api) => Promise<Result | undefined>;
/** A function of a scheduler plugin. It returns true if the pod may run on the node, and else false or a reason. */
type Filter = (pod: KubeObject, node: KubeObject, podsOnNode: KubeObject[]) => boolean | string;
/** A function of a scheduler plugin. It returns a number from 0 to 100. */
type Score = (pod: KubeObject, node: KubeObject, podsOnNode: KubeObject[]) => number;
/** The function of a webhook. */
type Admit = (request: AdmissionRequest, api: Api) => AdmissionResponse | Promise<AdmissionResponse>;
/** The function of a process. It is called once. If it throws, the process starts again after 5 seconds. */
type Main = (api: Api) => Promise<void>;

/** Whether two values have the same content. `==` compares only the identity of objects and lists. */
declare function equal(one: unknown, other: unknown): boolean;
/** Makes `owner` the controller of `object`, which is then deleted with its owner. */
declare function setControllerReference(owner: KubeObject, object: KubeObject): void;
/** Whether `owner` is the controller of `object`. It compares the uid, not the name. */
declare function isControlledBy(object: KubeObject, owner: KubeObject): boolean;
/** Converts a quantity to a number: "500m" is 0.5, and "1Ki" is 1024. A missing one is 0. */
declare function quantity(text: string | number | undefined): number;
/** Waits for a number of seconds on the lab's clock. */
declare function sleep(seconds: number): Promise<void>;
