// The messages between a page and the class server, generated from the types in engine/kit/class/src/protocol.
// Do not edit. To update: LABKIT_BLESS=1 cargo test -p labkit-class typescript

/** `POST pulse` */
export type PulseRequest = {
  /** The lab that is open. */
  lab?: string | null;
  /** Raises or lowers the hand. */
  hand?: boolean | null;
  vote?: Vote | null;
};

export type Vote = { quiz: string; question: string; choice: string };

/** `POST staff/announce` */
export type AnnounceRequest = { text: string };

/** `POST staff/hand`, `staff/link` and `staff/revoke` */
export type StudentRequest = { key: string };

/** A request without arguments, or a reply without a result. */
export type Empty = {};

/** `POST staff/answers` */
export type QuestionRequest = { lab: string; question: string };

/** `POST staff/mark` */
export type MarkRequest = { key: string; seen: Marking; marking: Marking };

/** The points, the comment and the rubric items for one answer or submission. */
export type Marking = {
  points: number | null;
  comment: string;
  /** The names of the items. */
  items?: Array<string>;
};

/** `POST staff/item`. Without `seen`, it adds an item under a new name, which is the reply. Without `item`, it deletes one. */
export type ItemRequest = { lab: string; question: string; seen?: RubricItem | null; item?: RubricItem | null };

/** A remark with its points, which any number of marks can have. */
export type RubricItem = {
  /** Identifies the item in its rubric. */
  name: string;
  text: string;
  /** Negative if it takes points off. */
  points: number;
};

/** `POST staff/exam` */
export type ExamRequest = { lab: string; opens?: string | null; closes?: string | null };

/** `POST staff/sitting`. A sitting with the id 0 is new, and one without sections and students is removed. */
export type SittingRequest = { lab: string; sitting: Sitting };

/** Other times for some sections or students, such as a make-up. */
export type Sitting = {
  id: number;
  opens: string;
  closes: string;
  sections: Array<string>;
  /** The keys of students. */
  students: Array<string>;
};

/** `POST staff/extra` */
export type ExtraTimeRequest = { key: string; minutes: number };

/** `POST staff/student`. Without a key, it adds a student. A missing field stays as it is. */
export type CorrectRequest = {
  key?: string | null;
  id?: string | null;
  name?: string | null;
  email?: string | null;
  section?: string | null;
};

/** `POST staff/drop` */
export type DropRequest = { key: string; isDropped: boolean };

/** `POST staff/merge` */
export type MergeRequest = { key: string; into: string };

/** `POST staff/assistant` and `staff/withdraw` */
export type AssistantRequest = { name: string };

/** `POST staff/feedback` */
export type GradeRequest = { key: string; lab: string };

/** `POST staff/findings` */
export type FindingsRequest = { lab: string };

/** `POST staff/desk`: a form of the desk. Without fields, it asks for the first page. */
export type DeskRequest = {
  lab: string;
  /** Pairs of a name and a value. */
  fields: Array<Array<string>>;
};

/** `POST staff/release` */
export type ReleaseRequest = { lab: string; isReleased: boolean };

/** `POST staff/settle` */
export type SettleRequest = { ids: Array<string>; isSettled: boolean };

/** `POST staff/decide` */
export type DecideRequest = { questions: Array<string>; reading: string };

/** `POST staff/preview`: another request of the staff, which is only tried. */
export type PreviewRequest = { path: string; body: unknown };

/** `POST staff/accept`. Without a version, it withdraws the decision. */
export type AcceptRequest = { key: string; lab: string; version?: string | null };

/** `POST staff/penalty` */
export type PenaltyRequest = { seen?: LatePenalty | null; penalty?: LatePenalty | null };

/** A deduction from the points that a late submission has earned. */
export type LatePenalty = {
  /** The deduction for each day or part of a day after the deadline, in percent. */
  percentPerDay: number;
  /** The largest deduction, in percent. The default is 100. */
  percentMax: number | null;
  /** The number of minutes after the deadline in which a submission still counts as on time. */
  graceMinutes: number;
};

/** `POST staff/deadline` */
export type DeadlineRequest = {
  lab: string;
  seen: LabTerms;
  terms: LabTerms;
  /** That of the browser, for a policy that has none. */
  timeZone: string;
};

export type LabTerms = { due: string | null; weight: number | null };

/** `POST staff/override` */
export type OverrideRequest = {
  key: string;
  lab: string;
  seen?: Exception | null;
  exception?: Exception | null;
  timeZone: string;
};

/** An extension, points, or an excuse. */
export type Exception = { points: number | null; excused: boolean; due: string | null; reason: string | null };

/** The reply to any request that fails. */
export type Refused = { error: string };

/** The reply to `GET identity`, which needs no token. */
export type Identity = {
  /** It is the same at any address. */
  class: string;
};

/** The reply to `POST join`. */
export type Welcome = {
  token: string;
  /** The ID under which the computer keeps the work. It stays the same if the student's number is corrected. */
  id: string;
  name: string;
  course: Text;
  class: string;
} | { needsName: boolean; course: Text; class: string };

export type Text = { en: string; ko: string; [language: string]: string };

/** The reply to `POST pulse`. */
export type Pulse = {
  now: string;
  hand: boolean;
  announcements: Array<Announcement>;
  /** The revision of each lab's records. */
  records: Record<string, string>;
  exams: Array<Exam>;
  class: string;
  student: WhoAmI;
  /** It changes whenever a lab is released or changed. */
  edition: string;
  /** The labs whose grades the student can see. */
  released: Array<string>;
};

export type Announcement = { id: number; at: string; text: string };

export type Exam = {
  lab: string;
  title: Text;
  state: ExamState;
  opens: string;
  /** Includes the student's extra time. */
  closes: string;
  minutes: number;
  secondsLeft: number;
  secondsUntilOpen: number;
};

export type ExamState = "scheduled" | "open" | "closed";

/** The student as the class knows them now. */
export type WhoAmI = {
  id: string;
  name: string;
  /** A student who has left the class can still send work, but gets no exams. */
  hasLeft: boolean;
};

/** The reply to `POST records/LAB?base=REVISION`, whose body has the records that are new since that revision. Without `base`, it has all the sender's records. */
export type Acknowledgement = {
  /** The `base` of the next request, unless the server has no work. */
  revision: string | null;
  /** Whether the server may lack records that were sent earlier. The sender must then send all its records. */
  needsAll: boolean;
  /** The key of the latest entry. If the sender lacks it, the student has continued on another computer. */
  latest: string | null;
  /** Whether the lab is an exam, and its latest entry arrived after the end. */
  isLate: boolean;
};

/** The reply to `GET grades`. `GET feedback/LAB` explains each grade. */
export type OwnGrades = {
  /** The labs with a deadline or a released grade. */
  labs: Array<OwnGrade>;
  /** `None` unless all labs that count are released. */
  totalPercent: number | null;
};

export type OwnGrade = {
  lab: string;
  title: Text;
  /** Includes the student's extension. */
  due: string | null;
  pointsMax: number;
  /** `None` until the grade is released. */
  grade: Cell | null;
};

/** A student's grade in one lab. */
export type Cell = { status: Status; score: number | null; daysLate: number };

/** How a grade was determined. */
export type Status = "graded" | "refused" | "absent" | "notDue" | "pending" | "overridden" | "excused";

/** What a student reads about a grade. */
export type Feedback = {
  language: string;
  title: string;
  student: string;
  /** Such as `7 / 10`. */
  score: string;
  /** How the score was computed. */
  parts: Array<string>;
  notes: Array<string>;
  /** The instructor's mark for the whole submission. */
  adjustment: AdjustmentFeedback | null;
  written: Array<AnswerFeedback>;
  missed: Array<CheckFeedback>;
  passed: Array<CheckFeedback>;
  command: string;
};

export type AdjustmentFeedback = {
  /** Such as `−2`. */
  points: string;
  items: Array<ItemFeedback>;
  comment: string;
};

export type ItemFeedback = { text: string; points: string };

export type AnswerFeedback = {
  question: string;
  answer: string;
  points: string;
  items: Array<ItemFeedback>;
  comment: string;
};

export type CheckFeedback = {
  title: string;
  points: string;
  expected: string;
  found: string;
  /** The finding as a terminal shows it. It takes the place of the two values. */
  lines: Array<string>;
  hint: string | null;
};

/** The reply to `GET staff/wall?lab=LAB`. */
export type Wall = {
  now: string;
  course: Text;
  /** The name of the assistant whose link this is. */
  assistant: string | null;
  joinLink: string | null;
  shortLink: string | null;
  /** Mistakes in files, and failures. Assistants get none. */
  problems: Array<Text>;
  /** Explains a new address, until the instructor dismisses it. */
  moved: Text | null;
  grading: Grading;
  lab: string;
  labs: Array<WallLab>;
  students: Array<WallStudent>;
  wrongAnswers: Array<WrongAnswer>;
  votes: Array<Poll>;
  announcements: Array<Announcement>;
};

/** The state of the gradebook. */
export type Grading = {
  /** It changes with each run of the grader. */
  revision: number;
  isCurrent: boolean;
  toReview: number;
  toMark: number;
};

export type WallLab = {
  name: string;
  number: string;
  title: Text;
  pointsMax: number;
  /** The number of students who have the lab open. */
  active: number;
  tasks: Array<WallTask>;
  exam: WallExam | null;
};

export type WallTask = { id: string; title: Text };

export type WallExam = { opens: string | null; closes: string | null; minutes: number; sittings: Array<Sitting> };

export type WallStudent = {
  key: string;
  id: string;
  name: string;
  secondsSinceSeen: number | null;
  secondsWithHand: number | null;
  openLab: string | null;
  extraMinutes: number;
  sections: Array<string>;
  /** The end of the student's time, while the student can work in this exam. */
  hasTimeUntil: string | null;
  work: WallWork | null;
};

export type WallWork = {
  /** The index of the current task. */
  task: number;
  /** For each task that has ended, whether all its checks passed. */
  done: Array<boolean>;
  /** The most points that the student has reached in any attempt. */
  points: number;
  /** The first check of the current task that does not pass. */
  check: Text | null;
  secondsSinceProgress: number;
  hints: number;
  /** The number of attempts besides the current one. */
  otherVersions: number;
  received: string;
  isLate: boolean;
};

export type WrongAnswer = { question: Text; answer: string; count: number };

export type Poll = { quiz: string; question: string; choices: Array<ChoiceCount> };

export type ChoiceCount = { choice: string; count: number };

/** The reply to `POST staff/roster.csv?index=N`, whose body is the file. With `&preview=true`, nothing changes. */
export type RosterEffect = {
  added: Array<string>;
  changed: Array<string>;
  left: Array<string>;
  /** Names the files whose encoding was guessed. */
  guesses: Array<Text>;
};

/** An item in the reply to `POST staff/questions`. */
export type Question = {
  lab: string;
  question: string;
  title: Text;
  pointsMax: number;
  answers: number;
  unmarked: number;
  rubric: Array<RubricItem>;
};

/** An item in the reply to `POST staff/answers`. */
export type WrittenAnswer = {
  key: string;
  text: string;
  students: Array<Named>;
  marking: Marking;
  /** The points with those of the items, once the answer is marked. */
  earned: number | null;
  /** The mark for an answer that the student has replaced with this one. */
  earlier: Marking | null;
};

/** A student in a list. One who is no member has no key. */
export type Named = { key: string | null; id: string; name: string };

/** The reply to `POST staff/people`. */
export type People = {
  /** The paths of the rosters. */
  rosters: Array<string>;
  students: Array<Person>;
  assistants: Array<string>;
};

export type Person = {
  key: string;
  id: string;
  name: string;
  email: string;
  section: string;
  formerIds: Array<string>;
  extraMinutes: number;
  hasLeft: boolean;
  /** Whether the roster describes the student differently, or does not list the student. */
  differsFromRoster: boolean;
  /** The key of a student who may be the same person. */
  namesake: string | null;
};

/** The reply to `POST staff/link` and `staff/revoke`. */
export type Link = { link: string };

/** The reply to `POST staff/grades`. */
export type Grades = {
  labs: Array<GradesColumn>;
  rows: Array<GradesRow>;
  /** The names for `GET staff/file?name=NAME`. */
  files: Array<string>;
  warnings: Array<Text>;
};

export type GradesColumn = { name: string; title: Text; pointsMax: number; isCounted: boolean; isReleased: boolean };

export type GradesRow = {
  student: Named;
  section: string;
  hasLeft: boolean;
  cells: Array<Cell>;
  totalPercent: number | null;
};

/** The reply to `POST staff/findings`. In each list, the largest entry comes first. */
export type Findings = {
  checks: Array<CheckFindings>;
  /** Whether the desk groups the mistakes instead. */
  isAtDesk: boolean;
  /** How work with full marks differs from the solution. */
  differences: Array<StudentGroup>;
};

export type CheckFindings = { check: string; title: Text; groups: Array<StudentGroup> };

export type StudentGroup = { summary: Text; students: Array<Named> };

/** The reply to `POST staff/desk`. */
export type DeskPage = {
  /** For the frame at `class/desk/`. */
  html: string;
  /** About the examples, which are saved when the instructor finishes. */
  warnings: Array<Text>;
};

/** An item in the reply to `POST staff/changes`. */
export type RecordedChange = { at: string; by: Text; what: Text; student: Named | null; lab: string | null };

/** An item in the reply to `POST staff/reviews`. */
export type ToReview = {
  id: string;
  lab: string;
  students: Array<Named>;
  reason: Text;
  affectsGrade: boolean;
  remedy: Remedy | null;
  isSettled: boolean;
};

/** What resolves a concern, apart from an override. */
export type Remedy = { kind: "mark" } | { kind: "adjust" } | { kind: "accept"; version: string } | { kind: "withdraw" } | {
  kind: "decide";
  doubt: Doubt;
  /** The id of the question. */
  question: string;
  detail: Text;
  pointsMax: number;
  readings: Array<Reading>;
  decision: string | null;
};

/** Everything that can keep a grade from being certain, apart from a failure of the grader. */
export type Doubt = "two-submissions" | "unknown-time" | "no-deadline" | "later-attempt" | "outside-exam" | "shared-variants" | "reported-value" | "uncounted-tries" | "earlier-edition" | "unconfirmed-claim" | "program-not-run" | "image-not-pulled" | "search-limit" | "guessed-encoding" | "undecided-differences";

/** A possible answer to a [`Question`]. */
export type Reading = {
  /** The word that chooses it on the command line. */
  id: string;
  label: Text;
  /** The points of the checks if only this question is decided. `None` if it changes only the total. */
  points: number | null;
};

/** An item in the reply to `POST staff/preview`. */
export type ChangedGrade = { student: Named; lab: string; before: Cell; after: Cell };

/** The reply to `POST staff/policy`. */
export type PolicyView = {
  file: string;
  penalty: LatePenalty | null;
  labs: Array<PolicyLab>;
  overrides: Array<PolicyOverride>;
};

export type PolicyLab = {
  name: string;
  /** Includes the points for written answers. */
  pointsMax: number;
  terms: LabTerms;
};

export type PolicyOverride = { student: Named; lab: string; exception: Exception };

export type StaffCalls = {
  announce: { request: AnnounceRequest; reply: Empty };
  hand: { request: StudentRequest; reply: Empty };
  questions: { request: Empty; reply: Array<Question> };
  answers: { request: QuestionRequest; reply: Array<WrittenAnswer> };
  mark: { request: MarkRequest; reply: Empty };
  item: { request: ItemRequest; reply: string };
  moved: { request: Empty; reply: Empty };
  exam: { request: ExamRequest; reply: Empty };
  sitting: { request: SittingRequest; reply: Empty };
  extra: { request: ExtraTimeRequest; reply: Empty };
  people: { request: Empty; reply: People };
  student: { request: CorrectRequest; reply: Empty };
  drop: { request: DropRequest; reply: Empty };
  merge: { request: MergeRequest; reply: Empty };
  link: { request: StudentRequest; reply: Link };
  revoke: { request: StudentRequest; reply: Link };
  assistant: { request: AssistantRequest; reply: Link };
  withdraw: { request: AssistantRequest; reply: Empty };
  grades: { request: Empty; reply: Grades };
  feedback: { request: GradeRequest; reply: Feedback };
  findings: { request: FindingsRequest; reply: Findings };
  desk: { request: DeskRequest; reply: DeskPage };
  release: { request: ReleaseRequest; reply: Empty };
  changes: { request: Empty; reply: Array<RecordedChange> };
  reviews: { request: Empty; reply: Array<ToReview> };
  settle: { request: SettleRequest; reply: Empty };
  decide: { request: DecideRequest; reply: Empty };
  preview: { request: PreviewRequest; reply: Array<ChangedGrade> };
  accept: { request: AcceptRequest; reply: Empty };
  policy: { request: Empty; reply: PolicyView };
  penalty: { request: PenaltyRequest; reply: Empty };
  deadline: { request: DeadlineRequest; reply: Empty };
  override: { request: OverrideRequest; reply: Empty };
};
