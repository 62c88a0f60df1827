//! QuickJS with one program. It runs until all of the program waits, and returns what the program has asked for.

use std::sync::Arc;

use base64::prelude::{BASE64_STANDARD, Engine as _};
use jiff::Timestamp;
use labkit_api::Quantity;
use labkit_text::Text;
use parking_lot::Mutex;
use rquickjs::context::{EvalOptions, intrinsic};
use rquickjs::{Coerced, Context, Ctx, Function, Runtime};
use serde::Deserialize;
use serde_json::{Value, json};

use crate::cache::Cache;
use crate::diagnosis::{self, FILE, Thrown};
use crate::limits::{self, MEMORY_MIB_MAX, MESSAGE_MIB_MAX, Meter, PARSER_STACK_BYTES, STACK_BYTES, Usage};
use crate::requests::Request;
use crate::spec::Role;
use crate::watchdog;

/// The engine asks whether to go on after this many jumps and calls.
const STEPS_PER_POLL: u64 = 10_000;

/// A program that is still running after this many interruptions swallows them, which the executor of a promise can do.
const INTERRUPTIONS_MAX: u32 = 100;

/// Turns the host's function, which takes and returns JSON, into `ask` of the scripts.
const ASK: &str = "(host) => { const { parse, stringify } = JSON; return (message) => {
    const { value, error } = parse(host(stringify(message))); if (error) throw new TypeError(error); return value; } }";

/// A message of the program.
#[derive(Debug, Deserialize)]
#[serde(tag = "type", rename_all = "camelCase")]
pub(crate) enum Message {
    // The engine answers these at once.
    Now,
    Read {
        request: Request,
    },
    Quantity {
        text: String,
    },
    Encode {
        text: String,
    },
    Decode {
        text: String,
    },
    /// The program has made a mistake with which it must not go on.
    Fatal {
        error: Thrown,
    },

    /// The source was evaluated. It has these functions, and this value in its constant `watch`.
    Defined {
        functions: Vec<String>,
        watch: Option<Value>,
    },
    Log {
        text: String,
    },
    Request {
        id: u64,
        request: Request,
    },
    Sleep {
        id: u64,
        seconds: f64,
    },
    Returned {
        id: u64,
        value: Option<Value>,
    },
    /// Without an id, nothing has awaited the function that has thrown.
    Threw {
        id: Option<u64>,
        error: Thrown,
    },
}

/// What a program has done until it waits.
#[derive(Debug)]
pub(crate) struct Output {
    pub messages: Vec<Message>,
    /// Why the program cannot go on.
    pub end: Option<Text>,
}

pub(crate) struct Engine {
    /// `None` once the program has ended.
    context: Option<Context>,
    host: Arc<Host>,
    id: u64,
}

/// What JavaScript can reach.
struct Host {
    source: Arc<str>,
    cache: Arc<Cache>,
    state: Mutex<State>,
}

#[derive(Default)]
struct State {
    now: Timestamp,
    meter: Meter,
    messages: Vec<Message>,
    end: Option<Text>,
    /// The exception that has ended the run. After a limit, it only tells the line.
    uncaught: Option<Thrown>,
    interruptions: u32,
}

impl Engine {
    /// Evaluates a source. `seed` is for `Math.random`.
    pub fn load(source: Arc<str>, cache: Arc<Cache>, seed: u32, now: Timestamp) -> (Engine, Output) {
        let id = labkit_sim::seed::fnv1a(source.as_bytes());
        let host = Arc::new(Host { source, cache, state: Mutex::new(State { now, ..State::default() }) });
        let own = host.clone();
        let mut engine = Engine { context: watchdog::guard(id, move || own.load(seed)), host, id };
        let output = engine.output();
        (engine, output)
    }

    /// Passes a call or a reply to the program.
    pub fn send(&mut self, message: &Value, now: Timestamp) -> Output {
        let (host, message) = (self.host.clone(), message.to_string());
        host.state.lock().now = now;
        let receive = move |context: Context| {
            host.enter(&context, |js| js.globals().get::<_, Function>("__receive")?.call((message,)));
            context
        };
        self.context = self.context.take().and_then(|context| watchdog::guard(self.id, || receive(context)));
        self.output()
    }

    pub fn count(&self, usage: Usage) -> Result<(), Text> {
        self.host.state.lock().meter.add(usage, 1)
    }

    pub fn reset_meter(&self) {
        self.host.state.lock().meter = Meter::default();
    }

    fn output(&mut self) -> Output {
        let (mut state, source) = (self.host.state.lock(), &self.host.source);
        match (state.end.take(), state.uncaught.take()) {
            (Some(limit), Some(error)) => state.end = Some(diagnosis::near_line(limit, &error, source)),
            (None, Some(error)) => state.end = Some(diagnosis::explain(&error, source)),
            (end, None) => state.end = end.or_else(|| self.context.is_none().then(limits::hung)),
        }
        if state.end.is_some() {
            self.context = None;
        }
        Output { messages: std::mem::take(&mut state.messages), end: state.end.clone() }
    }
}

impl Host {
    fn load(self: Arc<Self>, seed: u32) -> Context {
        let runtime = Runtime::new().expect("the host has memory");
        runtime.set_memory_limit(MEMORY_MIB_MAX << 20);
        runtime.set_max_stack_size(STACK_BYTES);
        let host = self.clone();
        runtime.set_interrupt_handler(Some(Box::new(move || host.interrupts())));
        runtime.set_host_promise_rejection_tracker(Some(Box::new(note_rejection)));
        // Performance and WeakRef are left out, because they are not repeatable.
        type Basic = (intrinsic::Eval, intrinsic::RegExpCompiler, intrinsic::RegExp, intrinsic::Json);
        type Further = (intrinsic::MapSet, intrinsic::Promise, intrinsic::Proxy, intrinsic::Date);
        let context = Context::custom::<(Basic, Further)>(&runtime).expect("the host has memory");
        self.enter(&context, |js| {
            let host = self.clone();
            let answer = Function::new(js.clone(), move |message: String| host.answer(&message))?;
            let ask: Function = function(js, ASK)?.call((answer,))?;
            function(js, include_str!("../js/globals.js"))?.call::<_, ()>((ask.clone(), seed))?;
            function(js, include_str!("../js/api.js"))?.call((ask,))
        });
        runtime.set_max_stack_size(PARSER_STACK_BYTES);
        self.enter(&context, |js| {
            evaluate(js, FILE, &diagnosis::without_exports(&self.source))?;
            let names = Role::ALL.iter().flat_map(|role| role.functions());
            let fields =
                Vec::from_iter(names.map(|name| format!("{name}: typeof {name} === 'function' && {name}")));
            let define =
                format!("__define({{{}}}, typeof watch === 'object' ? watch : null)", fields.join(","));
            evaluate(js, "labkit", &define).map(drop)
        });
        runtime.set_max_stack_size(STACK_BYTES);
        context
    }

    /// Runs JavaScript, and then all that has become ready.
    fn enter(&self, context: &Context, run: impl FnOnce(&Ctx) -> rquickjs::Result<()>) {
        context.with(|js| {
            let jobs = |()| js.drain_jobs().or_else(|error| Err(js.throw(error.into_value(&js)?)));
            let flush = |()| js.globals().get::<_, Function>("__flush")?.call::<_, ()>(());
            if run(&js).and_then(jobs).and_then(flush).is_err() {
                let error = js.catch();
                let text = |value: rquickjs::Value| value.get::<Coerced<String>>().map(|text| text.0).ok();
                let stack = error.as_object().and_then(|error| text(error.get("stack").ok()?));
                let (text, stack) =
                    (text(error).unwrap_or_else(|| "null".to_owned()), stack.unwrap_or_default());
                self.state.lock().uncaught.get_or_insert(Thrown { text, stack, request: None });
            }
        });
    }

    fn interrupts(&self) -> bool {
        let mut state = self.state.lock();
        state.count(Usage::Steps, STEPS_PER_POLL);
        state.interruptions += u32::from(state.end.is_some());
        let interruptions = state.interruptions;
        drop(state);
        if interruptions > INTERRUPTIONS_MAX {
            watchdog::give_up();
        }
        interruptions > 0
    }

    /// Returns `{value}` or `{error}`, as JSON.
    fn answer(&self, json: &str) -> String {
        let mut state = self.state.lock();
        if json.len() > MESSAGE_MIB_MAX << 20 {
            state.end.get_or_insert_with(limits::message_too_large);
            return json!({"error": "too large"}).to_string();
        }
        let message = serde_json::from_str(json).map_err(|error| diagnosis::bad_argument(&error));
        let reply = match message.and_then(|message| self.receive(&mut state, message)) {
            Ok(value) => format!(r#"{{"value":{value}}}"#),
            Err(error) => json!({"error": error}).to_string(),
        };
        // The engine does not count the work on JSON.
        state.count(Usage::Steps, 50 + (json.len() + reply.len()) as u64 / 10);
        reply
    }

    fn receive(&self, state: &mut State, message: Message) -> Result<Value, String> {
        match &message {
            Message::Threw { error, .. }
                if state.end.is_some() || limits::of_error(&error.text).is_some() =>
            {
                state.uncaught.get_or_insert_with(|| error.clone());
                return Ok(Value::Null);
            }
            Message::Fatal { error } => {
                state.uncaught.get_or_insert_with(|| error.clone());
                return Ok(Value::Null);
            }
            Message::Now => return Ok(state.now.as_millisecond().into()),
            Message::Read { request } if state.end.is_none() => return self.cache.read(request),
            Message::Quantity { text } => return Ok((Quantity::parse(text)?.milli() as f64 / 1000.0).into()),
            Message::Encode { text } => return Ok(BASE64_STANDARD.encode(text).into()),
            Message::Decode { text } => {
                let bytes = BASE64_STANDARD.decode(text).map_err(|_| "atob needs text in base64")?;
                return Ok(String::from_utf8_lossy(&bytes).into());
            }
            Message::Log { .. } | Message::Threw { id: None, .. } => state.count(Usage::LogLines, 1),
            Message::Request { request, .. } => {
                state.end = state.end.take().or_else(|| state.meter.add_request(request).err())
            }
            Message::Sleep { .. } => state.count(Usage::Wakeups, 1),
            Message::Read { .. }
            | Message::Defined { .. }
            | Message::Returned { .. }
            | Message::Threw { .. } => {}
        }
        if state.end.is_some() {
            return Err("the program has exceeded a limit".to_owned());
        }
        state.messages.push(message);
        Ok(Value::Null)
    }
}

impl State {
    fn count(&mut self, usage: Usage, amount: u64) {
        if self.end.is_none() {
            self.end = self.meter.add(usage, amount).err();
        }
    }
}

fn note_rejection<'js>(
    js: Ctx<'js>,
    promise: rquickjs::Value<'js>,
    error: rquickjs::Value<'js>,
    is_handled: bool,
) {
    let note = js.globals().get::<_, Function>("__rejected");
    if note.and_then(|note| note.call::<_, ()>((promise, error, is_handled))).is_err() {
        js.catch();
    }
}

fn evaluate<'js>(js: &Ctx<'js>, file: &str, source: &str) -> rquickjs::Result<rquickjs::Value<'js>> {
    let mut options = EvalOptions::default();
    options.filename = Some(file.to_owned());
    js.eval_with_options(source, options)
}

fn function<'js>(js: &Ctx<'js>, source: &str) -> rquickjs::Result<Function<'js>> {
    evaluate(js, "labkit", source)?.get()
}
