// The messages between a page and its lab, generated from the types in engine/kit/live/src/protocol and engine/kit/workbench/src/page.
// Do not edit. To update: LABKIT_BLESS=1 cargo test -p labkit-workbench typescript

export type Requests = {
  status: {};
  check: {};
  /** On a real cluster, waits until the judge has seen whether the state lasts, and runs the trials in that cluster. Returns nothing if the task does not seem done. */
  conclude: {};
  /** Waits until the lab's change count exceeds `after`, then checks. Without `after` it checks at once. */
  news: { after?: number | null };
  /** Returns the text of the task with this number or id, or of the current one. */
  task: {
    task?: string | null;
    /** Include the folded commands. */
    commands: boolean;
    /** The client does not show the text, so the next `check` still treats the task as new. */
    titleOnly: boolean;
  };
  /** Returns the runbook of the lab's page. */
  runbook: {};
  /** Returns the student's value for each placeholder of a variant in the book's page. */
  placeholders: {};
  /** Returns the quizzes of the lab's page in one language, with their outcomes. */
  quizzes: {
    language: string;
    /** The number of a quiz that the student has just answered. */
    answered?: number | null;
    /** Whether the student has chosen a right option. The host adds this to the student's record. */
    isRight?: boolean | null;
  };
  /** Returns the closing section of the lab's page. Without `now`, the last task must be solved. */
  lesson: { now: boolean };
  /** Lists the trials, and opens the one with this id, or else the first failed one of the current task. */
  trial: {
    id?: string | null;
    /** Open no trial without an id. */
    list?: boolean;
    /** Without a query, the timeline is a summary. */
    query?: unknown;
    /** Include the picture. */
    picture?: boolean;
    /** For the trial of a program: open the run with the random faults of this seed. */
    seed?: number | null;
  };
  hint: {};
  /** Returns the explanation of a drill, which then counts as failed unless it was repaired before. */
  giveUp: {};
  /** Ends the current task as it is and begins the next one. */
  next: {};
  /** Begins the next task only if the current one is finished. */
  openNext: {};
  /** Says that a task is finished or has begun, unless a command has said so already. */
  announce: {};
  /** Records an answer. Returns whether it has completed its task, or nothing if it cannot be checked now. */
  answer: { id: string; value: unknown };
  /** Lists all questions without checking the lab, so it also works while the time is paused. */
  questions: {};
  /** Returns the student's ID, after changing it if one is given. */
  student: { id?: string | null };
  /** Sets the time limit of an exam by the clock of the class server. Other labs ignore it. */
  deadline: { secondsLeft: number; minutes: number };
  /** Returns the work that counts as a submission. */
  submit: {};
  /** Like `submit`, with the current state even if earlier work is better. */
  submitCurrent: {};
  programs: {};
  /** Starts or replaces a program. Without a name, the name of the file selects it. */
  load: { name?: string | null; file: string; source: string };
  /** Returns the log of the program with this name, or of the only one, after the entry with this number. */
  logs: { name?: string | null; after: number };
  /** Injects a fault, written as in a lab file: `{"kill": "etcd/leader"}`. */
  fault: { fault: unknown };
  faults: {};
  /** Heals one fault, or all without an id. */
  heal: { id?: string | null };
  stopComponent: { target: string };
  startComponent: { target: string };
  /** Fast-forwards the lab. With 0, it only reads the clock. */
  clock: { forwardMs: number };
  pause: {};
  resume: {};
  /** Advances the paused time. */
  step: { byMs: number };
  /** Returns the store's members and the messages between them, after executing `raft` if it is given. */
  raft: {
    raft?: "hold" | "release" | {
      /** The number of held messages to deliver, oldest first. */
      deliver: number;
    } | null;
  };
  /** Explains why an object such as `pod/web` is stuck, or else its latest event. With `history`, lists its writes. */
  why: { object: string; namespace?: string | null; history: boolean };
  /** Returns the symptom of each object that is stuck. */
  stuck: { namespace?: string | null };
  /** Returns the scheduler's last decision about a pod. */
  explainSchedule: { namespace: string; name: string };
  /** Explains the route of the next packet from a pod. */
  explainPacket: { from: string; host: string; port: number; protocol: string };
  /** Returns what the API server decided about a request. */
  explainApiCall: { auditId: string };
  /** Returns the API server's decisions about all requests that are still recorded, oldest first. */
  recordedRequests: {};
  /** Returns the names of the control-plane nodes. */
  controlPlaneNodes: {};
  /** Returns the kinds that CustomResourceDefinitions define, with their names. */
  customKinds: {};
  /** Returns the report so far, with the messages that match the query. */
  timeline: { query: unknown };
  /** Returns the store, or one object, at a revision. */
  past: { revision: number; object?: unknown };
  /** Returns the frames of the cluster's picture after the position of an earlier reply, or all of them. */
  frames: { since?: number | null };
  /** Returns the graph of the applications, unless it still has the version of an earlier reply. */
  application: { version?: number | null };
  /** Returns the dashboard's table for a resource such as `pods`, or the YAML of one of its objects. */
  objects: { resource: string; namespace?: string | null; name?: string | null };
  listFiles: {};
  readFile: { path: string };
  /** Saves a file. If it is the changed source of a program, also loads it. */
  writeFile: { path: string; text: string };
  /** Like `writeFile`, for a file with any content. */
  uploadFile: { path: string; base64: string };
  /** Returns the content of a file in Base64. */
  downloadFile: { path: string };
  /** Moves a file to a path that does not exist. */
  renameFile: { path: string; to: string };
  deleteFile: { path: string };
  /** Starts a session on a node. The rest of the connection belongs to it. */
  node: {
    node: string;
    /** Without a command, the session is a shell. */
    command: Array<string>;
    /** Whether the client is a terminal. */
    tty: boolean;
  };
  /** Connects a page. The rest of the connection carries its messages, one per line. */
  page: {
    language: string;
    /** Messages about the start of the lab, for the page to show. */
    notes: Array<string | {
      /** English. */
      en?: string;
      /** Korean. */
      ko?: string;
    }>;
  };
  /** Returns everything that was done in this attempt. With a name, the history lists the snapshot. */
  snapshot: { name?: string | null };
  /** Returns the work as a text. */
  export: { withoutHistory?: boolean };
  history: {};
  /** Adds lines from another copy of the work. The running lab stays where it is. */
  merge: { records: string };
  /** Restarts the lab before the last command that changed something, or before the last `count` of them. */
  undo: { count?: number | null };
  /** Takes back the last undo. */
  redo: {};
  /** Restarts the lab at an entry of the history, given by its ID or by a name such as `previous`. */
  return: { to: string };
  /** Restarts the lab from a journal or a snapshot in a file of the client's computer. */
  restore: { file: string };
  /** Restarts the lab from the text of a journal or a snapshot. */
  import: { work: string };
  /** Restarts the lab from the beginning. */
  reset: {};
  /** Restarts the task with this number or id, or the current one. */
  resetTask: { task?: string | null };
  /** Restarts an exam in an earlier task, as the student has left it. */
  returnToTask: { task: string };
  stop: {};
};

export type Results = {
  status: unknown;
  check: CheckResults;
  conclude: CheckResults | null;
  news: CheckUpdate;
  task: unknown;
  runbook: Text;
  placeholders: Record<string, string>;
  quizzes: unknown;
  lesson: unknown;
  trial: Trials;
  hint: Hints;
  giveUp: Text;
  next: CheckResults;
  openNext: CheckResults;
  announce: Text | null;
  answer: boolean | null;
  questions: unknown;
  student: StudentView;
  deadline: null;
  submit: ExportedSubmission;
  submitCurrent: ExportedSubmission;
  programs: unknown;
  load: ProgramLoad;
  logs: ProgramLog;
  fault: AffectedTargets;
  faults: unknown;
  heal: AffectedTargets;
  stopComponent: AffectedTargets;
  startComponent: AffectedTargets;
  clock: Clock;
  pause: Clock;
  resume: Clock;
  step: Clock;
  raft: unknown;
  why: Explanation;
  stuck: Array<Link>;
  explainSchedule: unknown;
  explainPacket: unknown;
  explainApiCall: unknown;
  recordedRequests: unknown;
  controlPlaneNodes: Array<string>;
  customKinds: unknown;
  timeline: unknown;
  past: unknown;
  frames: NewFrames;
  application: ApplicationUpdate;
  objects: Objects;
  listFiles: Array<FileView>;
  readFile: string;
  writeFile: ProgramLoad | null;
  uploadFile: ProgramLoad | null;
  downloadFile: string;
  renameFile: null;
  deleteFile: null;
  node: null;
  page: null;
  snapshot: unknown;
  export: string;
  history: HistoryView;
  merge: null;
  undo: unknown;
  redo: unknown;
  return: unknown;
  restore: unknown;
  import: unknown;
  reset: unknown;
  resetTask: unknown;
  returnToTask: unknown;
  stop: null;
};

export type FromPage = {
  type: "start";
  /** `None` for the playground. */
  lab?: string | null;
  /** The nodes of a playground. Saved work is replayed in its shape, so a released shape must not change. */
  shape?: "basic" | "upgrade" | "ha" | null;
  /** Runs the lab as a question of a practice exam. */
  practice?: {
    /** An attempt at an exam. */
    attempt: {
      /** The number of the attempt on the student's computer, from 1. */
      attempt: number;
      /** The start of the attempt, according to the student's computer. */
      started: string;
      /** The time limit, in minutes. */
      minutes: number;
    };
    /** Counts from 1. */
    number: number;
    total: number;
  } | null;
  /** Whether `work` is from a link. It must not reach the student's own lab. */
  isCopy?: boolean;
  language: string;
  student?: string | null;
  /** Whether the page sends the work to a class server. */
  isInClass?: boolean;
  /** The lines that the page has stored, or the journal in a link. A host with its own storage ignores it. */
  work?: string | null;
  /** A random ID that the browser keeps. */
  computer?: string;
  /** The key under which the page stores the work. Without one, no checkpoint is stored either. */
  storageKey?: string | null;
  /** Begins a new attempt without replaying the latest one, which stays in the work. */
  startsOver?: boolean;
  /** The ids of the sources that have hung a worker. They are texts, because JavaScript would round the numbers. */
  forbidden?: Array<string>;
} | { type: "request"; id: number; request: unknown } | { type: "open"; terminal: number; columns: number; rows: number } | { type: "input"; terminal: number; text: string } | { type: "resize"; terminal: number; columns: number; rows: number } | { type: "ack"; terminal: number } | { type: "close"; terminal: number } | { type: "edited"; id: number; text?: string | null };

/** A page sends this instead of `start`. */
export type WorkQuestions = {
  type: "work";
  language: string;
  questions: Array<{
    /** Lines, journals or exports of one lab. The action applies to their union. */
    copies: Array<string>;
    action: { verb: "summarize" } | { verb: "merge"; stored: string } | { verb: "export"; student?: string | null } | { verb: "share" };
  }>;
};

/** A page sends this instead of `start`. */
export type GradeQuestion = {
  type: "question";
  lab: string;
  language: string;
  /** An attempt at an exam. */
  attempt: {
    /** The number of the attempt on the student's computer, from 1. */
    attempt: number;
    /** The start of the attempt, according to the student's computer. */
    started: string;
    /** The time limit, in minutes. */
    minutes: number;
  };
  /** Without work, the question is only described. */
  work?: string | null;
};

/** A page sends this instead of `start`. */
export type ExamRequest = {
  type: "drawExam";
  language: string;
  seen: Record<string, {
    isFull: boolean;
    gaveUp?: boolean;
    /** Milliseconds since 1970. */
    at: number;
  }>;
  /** The reader's record, which also has the results from other computers. */
  record?: string;
} | {
  type: "scoreExam";
  passPercent: number;
  questions: Array<{ domain: number; result?: { points: number; pointsMax: number } | null }>;
};

/** A page sends this instead of `start`. A host with its own storage uses only the record among the student's data. */
export type TodayRequest = {
  type: "today";
  language: string;
  /** Milliseconds since 1970. */
  now: number;
  utcOffsetMinutes: number;
  /** The text of `assets/syllabus.json`. */
  syllabus?: string;
  /** The lines that the page has stored. */
  record?: string;
  /** Lines, journals or exports, each of one lab. */
  works?: Array<string>;
  /** The best score in each lab. */
  scores?: Record<string, {
    points?: number | null;
    pointsMax?: number | null;
    /** Milliseconds since 1970, or 0. */
    changed?: number | null;
    gaveUp?: boolean;
  }>;
  /** The latest result of each question in a practice exam. */
  examResults?: Record<string, {
    isFull?: boolean;
    /** Milliseconds since 1970. */
    at?: number | null;
  }>;
  /** Also choose such a drill. */
  drill?: { application?: string | null; topic?: string | null; level: number } | null;
};

/** The result of a job, which the lab gets as `{"graded": ...}`. */
export type Graded = { id: number; outcome: { report: string } | { error: string } };

export type CheckResults = {
  lab: string;
  title: Text;
  points: number;
  pointsMax: number;
  tasks: Array<TaskView>;
  /** All questions of the tasks that have begun. */
  questions: Array<Question>;
  /** Index of the current task. `None` when all tasks are done. */
  currentTask: number | null;
  /** Whether the current task has changed since `check` or `task` last showed its text. */
  isNewTask: boolean;
  /** Whether the student opens each task, but has not opened the current one. It has begun by itself, for example to repeat work after a reset. */
  isUnopened: boolean;
  /** Whether the current task is finished, and the student has yet to open the next one. */
  isWaiting: boolean;
  /** What the current task needs and does not have, each with the way to get there. Once its checks have passed, these are the steps that its text still has. */
  missingSteps: Array<Text>;
  /** Says that the student has broken a rule of the current task, or has deleted an object that it needs. */
  setback?: SetbackView | null;
  /** Whether the student has given up the drill. */
  gaveUp: boolean;
  /** Whether the student has done something in the current task. */
  isAttempted: boolean;
  bugs: Array<string>;
  exam?: ExamView | null;
  /** Checks that would get fewer points in grading, because the submission leaves out an action. */
  lost: Array<LostPoints>;
  /** Absent in the simulation. */
  cluster?: RealClusterView | null;
};

export type Text = { en: string; ko: string; [language: string]: string };

export type TaskView = {
  id: string;
  title: Text | null;
  /** The task's section of the README, as plain text for a terminal. */
  text: Text;
  /** Whether the task is the current one or an earlier one. */
  begun: boolean;
  state: TaskState;
  checks: Array<CheckView>;
  /** Says how many hidden checks the task has. Such a task stays open until the student leaves it. */
  withheldNotice?: Text | null;
  /** Set once all checks pass. */
  explanation?: Text | null;
};

/** How far the student has got with a task. In an exam, all tasks stay open. */
export type TaskState = "open" | "stepsLeft" | "done" | "skipped";

export type CheckView = {
  id: string;
  title: Text;
  points: number;
  pointsMax: number;
  /** For a written answer, the points that the instructor can award. */
  instructorPoints?: number | null;
  verdict: Verdict;
  /** Id of the question that this check waits for. */
  unanswered: string | null;
  /** Whether the check fails now, but will pass as soon as the cluster reaches the expected state. */
  canStillPass: boolean;
  /** Why the check does not pass. It is empty if it does. */
  finding: Finding;
  error: string | null;
  /** `error` in every language. */
  localizedError?: Text | null;
  hint: Text | null;
  /** Id of the question whose answer this check evaluates. */
  question?: string | null;
  /** Whether `labkit trial` can open the run of this check. */
  isTrial: boolean;
};

/** Result of a check. */
export type Verdict = "passed" | "failed" | "skipped" | "notYet" | "soFar";

export type Finding = {
  /** The sentence of the lab's author. */
  says?: Text | null;
  /** When and where the facts were found, if not in the student's cluster at this moment. */
  context?: Array<Text>;
  subjects?: Array<FindingSubject>;
  /** The number of further facts. */
  omitted?: number;
  /** Sentences that follow the facts. */
  notes?: Array<Text>;
  cause?: Text | null;
  /** The student's own nearest work: objects with the fields that the student has written, and steps. */
  work?: Array<FindingSubject>;
  /** Lines in the student's files, such as `web.yaml:12`. */
  places?: Array<string>;
  /** A command that shows the facts or their cause. It changes nothing. */
  command?: string | null;
};

/** An object, or anything else that a check has looked at. */
export type FindingSubject = {
  /** Such as `configmap/settings -n shop`. It is empty for the answer to a question. */
  name: Text;
  facts: Array<Fact>;
};

export type Fact = {
  /** A path such as `.data.TIMEOUT`, or a few words. It is empty for the subject as a whole. */
  label: Text;
  found: Datum;
  /** Absent if the fact only helps to understand the others. */
  wanted?: Datum | null;
};

export type Datum = { type: "nothing" } | { type: "hidden" } | { type: "literal"; value: Literal } | { type: "words"; value: Text };

/** A value in the notation of YAML, on one line. */
export type Literal = {
  text: string;
  /** The start and the end of the part that differs from the other value, in characters. */
  mark?: Array<number> | null;
};

export type Question = {
  /** The id that `labkit answer` takes. */
  id: string;
  title: Text;
  answer: unknown;
  isRight: boolean;
  /** Whether the answer was checked and does not match the run. */
  isWrong: boolean;
  /** Why the answer is not checked yet, if its check waits for another one. */
  waits?: Text | null;
  /** Whether the question's task has ended, so that its answer is final. */
  isOver: boolean;
  /** The number of answers that the student can still give, if it is limited. */
  triesLeft?: number | null;
  /** Explains the tries that are left, and the cost of a wrong answer. */
  limit?: Text | null;
  /** Absent if the question has no type. */
  form?: QuestionForm | null;
};

/** The answers that a typed question takes. */
export type QuestionForm = {
  type: AnswerType;
  /** The candidates, or those for each item of a list, if naming them reveals nothing. */
  options?: Array<string>;
  /** The symbol of a number's unit. */
  unit?: string | null;
  /** Whether the order of a list matters. An item may then occur more than once. */
  isOrdered?: boolean;
  /** Says what to type. */
  expects: Text;
};

/** The type of a question. */
export type AnswerType = "choice" | "component" | "object" | "number" | "list" | "text" | "written";

export type SetbackView = {
  text: Text;
  /** The number of commands that undo has to take back, if the mistake's command is known. */
  undoCount: number | null;
};

/** The time limit of an exam. A reply that includes it has no points and no checks. */
export type ExamView = {
  attempt: number;
  minutes: number;
  /** 0 if the time is up. */
  secondsLeft: number;
  /** The lab is a drill of `labkit drill --exam`. */
  isPractice: boolean;
  /** The tasks can be done in any order. */
  anyOrder: boolean;
  allowsUndo: boolean;
};

/** A check that gets fewer points in grading than in the running lab. */
export type LostPoints = {
  /** `task/check` */
  check: string;
  title: Text;
  live: number;
  graded: number;
  /** What the graded run found, in English. */
  actual: string;
  /** `actual` in every language. */
  localizedActual: Text;
  /** Steps that succeeded in the running lab but failed in grading, with the error. */
  failedSteps: Array<string>;
  /** The first step that had another result in grading. */
  divergence?: Divergence | null;
  /** Verbs and actions that the submission leaves out. */
  leftOut: Array<string>;
};

/** A step that had another result in a replay. */
export type Divergence = {
  task: string;
  /** Time since the start of the task. */
  atMs: number;
  /** Equivalent command line. */
  command: string;
  live: StepOutcome;
  /** The error in the replay, if the step was accepted live. */
  error?: Text | null;
};

/** The result of a step in the live lab. */
export type StepOutcome = "accepted" | "refused";

/** The real cluster of a lab. The points on it are practice. */
export type RealClusterView = {
  context: string;
  /** Says that the current task is waiting for the judge. */
  pending?: Text | null;
};

export type CheckUpdate = {
  /** The lab's change count before the check. */
  news: number;
  /** Real time that the check took. */
  tookMs: number;
  paused: boolean;
  checked: CheckResults;
};

export type Trials = {
  /** The trials of the tasks that have begun. */
  trials: Array<CheckView>;
  opened: TrialView | null;
};

/** The last run of a trial. Its times count from the first step. */
export type TrialView = {
  id: string;
  title: Text;
  does: Text;
  /** Whether the trial ran in a new cluster instead of a copy. */
  isFresh: boolean;
  /** Whether it is the trial of a program. The summary of its timeline has the program's own messages and log. */
  isProgram: boolean;
  steps: Array<StepReport>;
  checks: Array<CheckView>;
  /** The reason why `checks` is empty. */
  problem: Text | null;
  faults: Array<unknown>;
  timeline: Array<unknown>;
  leftOut: Array<unknown>;
  bugs: Array<string>;
  picture?: Picture | null;
};

/** A step that was run. */
export type StepReport = {
  /** Equivalent command line. */
  command: string;
  atMs: number;
  /** Id of the last message before the step. */
  after: number;
  output: string;
  error?: string | null;
  /** `error` in every language, if it is labkit's own. */
  localizedError?: Text | null;
};

/** A run, or a part of it. `book/theme/picture/frames.js` reads its JSON. */
export type Picture = {
  /** The cluster before the first frame. */
  scene: Record<string, Part>;
  frames: Array<Frame>;
  /** Number of messages in the frames. */
  shown: number;
  /** Number of messages in this part of the run, without heartbeats. */
  messages: number;
};

/** A component, a node, a pod or a fault. Its id is a component's name in the trace, `pod/NAMESPACE/NAME`, `fault/ID`, or `more/node` and `more/pod` for those that do not fit into the picture. */
export type Part = {
  /** Of a process or a machine: `running`, `paused`, `down` or `hidden`. */
  state?: string | null;
  /** `leader`, `follower`, `preCandidate` or `candidate`. */
  role?: string | null;
  term?: number | null;
  /** The status of a pod or a node, or the verb of a fault. */
  status?: string;
  /** The node of a pod, or the target of a fault. */
  on?: string;
  count?: number;
};

/** One step of a picture. */
export type Frame = {
  atMs: number;
  kind: FrameKind;
  from?: string;
  /** The receiver of a message, or the target of a fault. */
  to?: string;
  /** The program within the sender or the receiver, such as `deployment-controller`. */
  agent?: string;
  /** The label of a message, the verb of a fault, or a command. */
  text?: string;
  /** The error of a command. */
  error?: string;
  /** Number of further messages of the same form. */
  repeats?: number;
  /** The parts that change with this frame. `None` removes a part. */
  set?: Record<string, Part | null>;
};

export type FrameKind = "request" | "reply" | "fault" | "healed" | "failure" | "notice" | "event" | "command" | "change";

export type Hints = {
  /** The hints given so far, newest last. */
  given: Array<HintView>;
  /** Number of hints that are left. */
  left: number;
  /** All tasks have ended. */
  isComplete: boolean;
  /** The current task is finished, and the student has yet to open the next one. */
  isWaiting: boolean;
  /** As in the results of the checks. */
  missingSteps: Array<Text>;
  /** The number of a task that the student has left unfinished. */
  taskToRetry?: number | null;
  isOnRealCluster: boolean;
  /** The student can give up, and read the explanation. */
  canGiveUp: boolean;
  /** A mistake that the hints do not allow for. */
  setback?: SetbackView | null;
};

export type HintView = {
  task: string;
  /** Number of the task, from 1. */
  taskNumber: number;
  text: Text;
};

export type StudentView = {
  id: string | null;
  /** Advice, if the work does not have the variants of this ID. */
  advice?: Text | null;
};

export type ExportedSubmission = {
  lab: string;
  /** The student's ID, if one was entered. */
  student?: string | null;
  files: Array<[string, string]>;
  steps: number;
  answers: number;
  /** Points that the submission gets when it is graded. The lab grades it before it replies. */
  points?: number | null;
  pointsMax: number;
  /** Whether all checks pass in grading. Wrong answers may still have cost points. */
  isSolved: boolean;
  /** Says that the submission has earlier work instead of the current state, or why it does not. */
  earlierWork?: Text | null;
  /** Why grading may give other points. */
  pointsCaveat?: Text | null;
  /** Checks that get fewer points in grading than in the running lab. */
  lost: Array<LostPoints>;
  /** The first step that had another result in grading, whether or not that costs points. */
  divergence?: Divergence | null;
  /** Advice, if the work has no ID, or is an exam without the variants of the student's ID. */
  studentAdvice?: Text | null;
  /** Verbs that the lab does not allow, and actions that could not be recorded, with the number of each. */
  leftOut: Record<string, number>;
  exam?: ExamView | null;
  /** Number of tasks that the student has not started. */
  tasksLeft: number;
  /** The questions of an exam that have no answer. */
  unanswered: Array<string>;
};

/** The result of loading a program. Its texts can have several lines that quote the source. */
export type ProgramLoad = {
  name: string;
  /** Why the source was not loaded. An earlier version keeps running. */
  error: Text | null;
  warnings: Array<Text>;
};

export type ProgramLog = {
  name: string;
  isLoaded: boolean;
  /** Whether the current version was stopped, or has thrown an error from which it has not recovered. */
  isFailing: boolean;
  /** Oldest first. */
  lines: Array<LogLineView>;
};

export type LogLineView = {
  /** Counts the entries of a program, from 1. */
  number: number;
  /** Date in the lab. */
  date: string;
  /** Set if the program has several replicas. */
  replica: string | null;
  isError: boolean;
  text: Text;
};

export type AffectedTargets = {
  /** The fault's id, which `labkit fault heal` takes. */
  id: string | null;
  targets: Array<string>;
};

export type Clock = {
  /** Current date in the lab. */
  now: string;
  /** Lab time since the lab began. */
  elapsedMs: number;
  /** Whether the lab's time is paused. */
  paused: boolean;
};

export type Explanation = {
  /** Such as `pod/web`. */
  object: string;
  state: ObjectState;
  /** The object or component at which the chain of a stuck object ends, if labkit knows the cause. */
  cause: string | null;
  /** The result of taking the suspected change back in a copy of the cluster, if labkit has tried that. */
  proof?: Proof | null;
  /** From the object to the cause. */
  links: Array<Link>;
  /** The command that shows the cause on a real cluster. */
  command: string | null;
  /** The number of further links, which count as hints. */
  withheld: number;
  /** The writes to the object, oldest first, if the question asks for them. */
  history: Array<PastWrite>;
};

export type ObjectState = "healthy" | "stuck" | "deleted" | "progressing" | "unexamined";

export type Proof = "confirmed" | "insufficient";

/** One step of an explanation. */
export type Link = {
  /** The object or the component that the step is about: `service/web`, `kubelet/worker1`. */
  subject: string;
  text: Text;
  /** When it happened, in milliseconds since the cluster started. A step about the present has no time. */
  atMs: number | null;
  /** The command that shows it on a real cluster. */
  command: string;
};

/** A write to an object. */
export type PastWrite = {
  atMs: number;
  revision: number | null;
  /** Who did what. */
  text: Text;
  fields: Array<FieldChange>;
};

/** A field that a write changed. A missing value means that the field was added or removed. */
export type FieldChange = { path: string; before: string | null; after: string | null };

/** The frames of a live lab since a position. */
export type NewFrames = {
  /** Set if the frames do not continue at the requested position. They then replace all earlier ones. */
  scene?: Record<string, Part> | null;
  frames: Array<Frame>;
  /** The position for the next request. */
  position: number;
  /** The clients that are load generators, whose requests are not the student's. */
  loads: Array<string>;
};

export type ApplicationUpdate = { state: "changed"; graph: ApplicationGraph; version: number } | { state: "unchanged" } | { state: "unavailable" };

export type ApplicationGraph = {
  cards: Array<Card>;
  relations: Array<Relation>;
  /** Number of cards that were left out for lack of room. */
  omitted: number;
};

/** An object, or the place of one that is missing. */
export type Card = {
  /** `NAMESPACE/KIND/NAME`. */
  id: string;
  namespace: string;
  /** A kind of the API, or `DNS` for a name that did not resolve. */
  kind: string;
  /** Missing pods are named by their selector. */
  name: string;
  isMissing: boolean;
  /** The ready and the desired replicas, the ports of a Service, or the phase of a claim. */
  summary: string;
  /** Fields of the object, such as `selector` and `image`. */
  fields: Record<string, string>;
  /** The pods of a workload. A pod without an owner is its own workload. */
  pods: Array<CardPod>;
  /** Includes the pods that were left out for lack of room. */
  podCount: number;
  /** The containers and volumes of one pod of a workload. */
  contents: PodContents | null;
};

export type CardPod = {
  name: string;
  status: string;
  node: string;
  /** The owner between the pod and its workload, such as `ReplicaSet web-5d9c7b`. */
  owner: string | null;
};

export type PodContents = {
  /** The pod that is described. For a workload without pods, the template is. */
  pod: string | null;
  containers: Array<CardContainer>;
  volumes: Array<CardVolume>;
};

export type CardContainer = {
  name: string;
  role: ContainerRole;
  /** `Running`, `NotReady`, or the reason why it does not run. It is empty until a kubelet reports one. */
  status: string;
  restarts: number;
};

export type ContainerRole = "init" | "sidecar" | "main";

export type CardVolume = {
  name: string;
  /** The field that names its type, such as `emptyDir`. */
  source: string;
  mounts: Array<CardMount>;
};

export type CardMount = { container: string; path: string };

/** A link between two cards. */
export type Relation = {
  from: string;
  to: string;
  kind: RelationKind;
  /** The paths of a route, the pods that are selected, or the pods that have called. */
  items: Array<string>;
  problem: Breakage | null;
};

export type RelationKind = "routes" | "selects" | "uses" | "owns" | "calls";

/** How a link is broken. */
export type Breakage = { type: "notFound" } | { type: "noKey"; key: string } | { type: "noPort"; port: string } | { type: "noPod" } | { type: "noReadyPod" } | { type: "unresolved" } | { type: "refused"; port: number } | { type: "reset"; port: number } | { type: "noAnswer"; port: number } | { type: "http"; status: number };

export type Objects = { columns: Array<string>; rows: Array<ObjectRow>; isComplete: boolean } | { yaml: string };

export type ObjectRow = { namespace: string | null; name: string; cells: Array<unknown> };

/** A file in the workstation's home folder. */
export type FileView = { path: string; size: number };

export type HistoryView = {
  lab: string;
  /** An exam and the playground show no points. */
  pointsMax: number | null;
  /** Whether the lab allows undo, redo and the return to an entry. */
  canReturn: boolean;
  /** The command that undo would take back. */
  undo: Text | null;
  /** The command that redo would bring back. */
  redo: Text | null;
  /** Oldest first. */
  attempts: Array<AttemptView>;
  snapshots: Array<NamedState>;
  /** `previous`, `previous-2` and so on. */
  previous: Array<NamedState>;
};

export type AttemptView = {
  /** From 1. */
  number: number;
  /** The name of its end for `labkit restore`, such as `previous`. */
  name: string | null;
  /** The most points that it has reached. */
  points: number | null;
  /** Oldest first. */
  entries: Array<EntryView>;
};

export type EntryView = {
  id: string;
  /** The date on the student's computer. */
  at: string;
  /** The lab time at which a return to this entry continues. */
  atMs: number;
  kind: EntryKind;
  label: Text;
  /** The points after the command. */
  points: number | null;
  isCurrent: boolean;
  /** Whether this is the work with the most points. Deadlines are not considered. */
  counts: boolean;
  isUndone: boolean;
};

export type EntryKind = "start" | "command" | "reset" | "resetTask" | "restore" | "snapshot" | "import" | "progress";

/** A state that `labkit restore` finds by its name. */
export type NamedState = { snapshot: string; atMs: number; steps: number; points: number | null };

export type ToPage = {
  type: "started";
  lab: string;
  title: Text;
  hasTasks: boolean;
  /** Number of the current task, from 1. */
  task: number;
  notes: Array<string>;
  /** The description of the undo or other move that has led to this start. */
  moved?: string | null;
  /** The names of the programs that the lab declares. */
  programs: Array<string>;
  /** The view that the picture shows first. Absent without an API server, where only the control plane can be shown. */
  picture?: PictureView | null;
} | { type: "restarting" } | { type: "replaying"; done: number; total: number } | {
  type: "stopped";
  error?: ErrorReply | null;
  /** Whether the lab could start without the work in `start`. */
  workRejected: boolean;
} | { type: "reply"; id: number; reply: Reply } | { type: "output"; terminal: number; text: string } | { type: "exited"; terminal: number; code: number } | {
  type: "edit";
  id: number;
  terminal: number;
  /** The name of the editor that the user has started, such as `vi`. */
  program: string;
  file: string;
  text: string;
} | { type: "editCancelled"; id: number } | {
  type: "saved";
  /** Lines by key. A record without a line is removed. */
  changes: Record<string, string | null>;
  summary?: WorkSummary | null;
} | { type: "recorded"; line: string } | { type: "student"; id: string } | { type: "download"; name: string; text: string } | { type: "warning"; message: string };

export type PictureView = "controlPlane" | "application";

/** A [`Failure`] in the language of the person who started the lab. */
export type ErrorReply = { exit: Exit; message: string; next: string | null };

/** The documented exit codes. */
export type Exit = "passed" | "failed" | "usage" | "bug";

/** A line that the lab sends back. */
export type Reply = { progress: { done: number; total: number } } | { activity: string } | { warning: string } | { done: unknown } | { failed: ErrorReply };

/** The facts about work that a page shows without the engine. */
export type WorkSummary = {
  lab: string;
  student: string | null;
  savedAt: string;
  /** The most points in any attempt. An exam shows none. */
  bestPoints: number | null;
};

/** A message for the worker itself. The worker acts on it before the next turn. */
export type ToWorker = { worker: "keep"; position: WorkPosition } | { worker: "store"; position: WorkPosition } | { worker: "move" } | { worker: "handover"; index: number; input: string } | { worker: "grade"; id: number; job: string };

/** Identifies a moment in a student's work. */
export type WorkPosition = {
  /** A digest of everything that has led to the moment, apart from the time since the last step. */
  state: string;
  steps: number;
  atMs: number;
};

/** A message of the second worker. */
export type FromGrader = { type: "grading"; done: number; total: number } | { type: "report"; report: string } | { type: "failed"; error: string };

/** One answer for each question. */
export type WorkAnswers = { type: "work"; answers: Array<WorkAnswer> };

export type WorkAnswer = {
  done: {
    summary: WorkSummary;
    /** The result of `merge`. */
    changes: Record<string, string | null>;
    /** The result of `export` and `share`. */
    text: string;
    /** The number of lines in the copies that could not be read. */
    lost: number;
  };
} | {
  refused: {
    message: string;
    /** The release that wrote a copy, if that is the reason. */
    newerRelease: string | null;
  };
};

export type TodayReply = {
  type: TodayKind;
  /** The lines that the page adds to its record. */
  added: string;
  /** The number of lines and works that could not be read. */
  damaged: number;
  /** The name of the lab to continue or to begin. */
  nextLab: string | null;
  review: ReviewView;
  topics: Array<TopicView>;
  drills: Array<DrillStrength>;
  /** The ID of the drill that was chosen, such as `ledger-42`. */
  drawn: string | null;
  /** Only a host with its own storage sends this. */
  onDisk: ProgressOnDisk | null;
};

export type TodayKind = "today";

export type ReviewView = {
  state: ReviewState;
  /** The quick items, and then at most one lab. */
  items: Array<ReviewItem>;
  /** The items that do not fit into this review. */
  waiting: Array<ReviewItem>;
  minutes: number;
  next: NextReview | null;
};

export type ReviewState = "due" | "none" | "ahead";

export type ReviewItem = {
  kind: "quiz";
  title: string;
  /** A sentence about the miss. */
  reason: string;
  minutes: number;
  section: SectionView | null;
  /** The attribute `data-quiz` of its element in the page `href`. */
  quiz: string;
  href: string;
  /** With `at` and `isRight`, this is the line for the record. */
  event: {};
} | {
  kind: "lab";
  title: string;
  /** A sentence about the miss. */
  reason: string;
  minutes: number;
  section: SectionView | null;
  lab: string;
  /** The question of which the lab is a copy. A drill has none. */
  question: string | null;
} | {
  kind: "reading";
  title: string;
  /** A sentence about the miss. */
  reason: string;
  minutes: number;
  section: SectionView | null;
  event: {};
};

/** The part of the book that teaches something. */
export type SectionView = {
  title: string;
  /** Relative to the book in one language. */
  href: string;
};

/** The next day on which something becomes due. */
export type NextReview = {
  /** The beginning of that day. */
  due: string;
  days: number;
  count: number;
};

/** The labs, quizzes, questions and topics of drills in a topic, by their state. */
export type TopicView = {
  id: string;
  title: string;
  href: string | null;
  state: TopicState;
  /** Right without a miss, or in every review since. */
  known: number;
  /** Missed, and then right in a review. */
  improving: number;
  weak: number;
  unseen: number;
  /** The soonest first. */
  misses: Array<MissView>;
};

/** The worst state among the subjects that the student has met. */
export type TopicState = "new" | "weak" | "improving" | "good";

export type MissView = {
  title: string;
  reason: string;
  /** The beginning of the day on which it returns. */
  due: string;
  /** The days until then. It is due unless this is positive. */
  days: number;
  isWeak: boolean;
  /** The lab, drill or question, if the miss is a hint in it. */
  hintIn: string | null;
  section: SectionView | null;
};

/** The causes of a topic of the drills, by their latest result. */
export type DrillStrength = { topic: string; repaired: number; failed: number; unseen: number };

export type ProgressOnDisk = { scores: Record<string, ScoreOnDisk> };

export type ScoreOnDisk = { points: number; pointsMax: number };

export type GradedQuestion = { type: "question"; description: Description; graded: GradedWork | null };

/** A question with the names and numbers that it has in one exam. */
export type Description = {
  title: Text;
  /** The question as plain text. For a drill, it is only the incident. */
  asked: Text;
  explanation: Text | null;
  pointsMax: number;
  /** The value of each variant. */
  variants: Record<string, string>;
};

export type GradedWork = {
  result: QuestionResult;
  /** The work as a journal that the original lab can continue, for a link. */
  journal: string;
};

export type QuestionResult = {
  points: number;
  pointsMax: number;
  /** The lab's own title, which the handout conceals. */
  title: Text;
  misses: Array<Miss>;
  explanation: Text | null;
};

/** A check that has failed. */
export type Miss = { title: Text; finding: Finding };

export type ExamReply = { type: "drawExam"; attempt: ExamAttempt; questions: Array<DrawnQuestion> } | { type: "scoreExam"; score: ExamScore };

/** An attempt at an exam. */
export type ExamAttempt = {
  /** The number of the attempt on the student's computer, from 1. */
  attempt: number;
  /** The start of the attempt, according to the student's computer. */
  started: string;
  /** The time limit, in minutes. */
  minutes: number;
};

/** A question as a page stores it. */
export type DrawnQuestion = {
  lab: string;
  /** An index of the exam's domains. */
  domain: number;
  drill?: DrawnDrill | null;
};

export type DrawnDrill = {
  id: string;
  application: string;
  topic: string;
  /** The titles of its causes. */
  title: string;
};

/** The result of a practice exam. */
export type ExamScore = {
  percent: number;
  passPercent: number;
  passed: boolean;
  /** Only the domains that have questions. */
  domains: Array<DomainScore>;
};

export type DomainScore = {
  /** An index of the exam's domains. */
  domain: number;
  percent: number;
};
