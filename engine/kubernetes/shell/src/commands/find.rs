//! `find`: tests on names, types, sizes, modes and times, and the actions `-print`, `-delete` and `-exec`.

use std::cmp::Ordering;

use futures::FutureExt;
use futures::future::BoxFuture;

use super::Invocation;
use crate::call::CommandResult;
use crate::files::{Content, Node, base};
use crate::streams::StreamError;
use crate::words::matches;

/// Maximum length of an expression, which is parsed and evaluated recursively.
const WORDS_MAX: usize = 100;

/// A number to compare with: `+N` is greater, and `-N` is less.
type Bound = (Ordering, u64);

enum Term<'a> {
    All(Vec<Term<'a>>),
    Any(Vec<Term<'a>>),
    Not(Box<Term<'a>>),
    Name(&'a str),
    NameInAnyCase(String),
    Path(&'a str),
    Kind(&'a str),
    Empty,
    /// With the bytes of its unit.
    Size(Bound, u64),
    Days(Bound),
    Minutes(Bound),
    /// The bits, after `-` for all of them or `/` for any of them.
    Mode(&'a str, u32),
    Print(char),
    Delete,
    Run(&'a [String]),
    /// `-exec ... {} +`, by its index in [`Parser::batches`].
    Collect(usize),
}

#[derive(Default)]
struct Parser<'a> {
    words: &'a [String],
    depth_min: usize,
    depth_max: Option<usize>,
    has_action: bool,
    deletes: bool,
    /// The commands that run once, with all their paths.
    batches: Vec<&'a [String]>,
}

struct Entry<'a> {
    path: &'a str,
    /// The path as it follows from the command line.
    shown: &'a str,
    node: &'a Node,
}

struct Search<'a, 'b> {
    call: &'a Invocation<'b>,
    /// The paths of each batch.
    collected: Vec<Vec<String>>,
    code: i32,
}

/// Runs `find [PATH]... [EXPRESSION]`.
pub(super) async fn run(call: &Invocation<'_>) -> CommandResult {
    let (words, context) = (call.arguments(), &call.shell.context);
    let count =
        words.iter().take_while(|word| !word.starts_with('-') && *word != "!" && *word != "(").count();
    let mut parser = Parser { words: &words[count..], ..Parser::default() };
    let expression = match parser.expression() {
        Ok(expression) => expression,
        Err(message) => return call.print_error(message).await,
    };
    let here = [".".to_owned()];
    let mut search = Search { call, collected: vec![Vec::new(); parser.batches.len()], code: 0 };
    for start in if count == 0 { &here } else { &words[..count] } {
        let found = context.files.resolve(&context.path(start), start.ends_with('/'));
        let (root, mut found) =
            match found.and_then(|path| context.files.tree(&path).map(|found| (path, found))) {
                Ok(found) => found,
                Err(error) => {
                    search.code = call.print_error(format!("{start}: {error}")).await?;
                    continue;
                }
            };
        if parser.deletes {
            // Delete the contents of a directory before the directory itself.
            found.reverse();
        }
        for (path, node) in &found {
            let below = path[root.len()..].trim_start_matches('/');
            let depth = below.split('/').filter(|part| !part.is_empty()).count();
            let shown = if below.is_empty() {
                start.clone()
            } else {
                format!("{}/{below}", start.trim_end_matches('/'))
            };
            if node.is_directory()
                && let Err(error) = context.files.require_content(node)
            {
                search.code = call.print_error(format!("{shown}: {error}")).await?;
            }
            if (parser.depth_min..=parser.depth_max.unwrap_or(usize::MAX)).contains(&depth) {
                search.holds(&expression, &Entry { path, shown: &shown, node }).await?;
            }
        }
    }
    for (command, paths) in parser.batches.into_iter().zip(search.collected) {
        let words = [command, &paths].concat();
        if !paths.is_empty() && call.shell.run_program(&words, Vec::new(), call.io.clone()).await != 0 {
            search.code = 1;
        }
    }
    Ok(search.code)
}

impl Search<'_, '_> {
    fn holds<'a>(
        &'a mut self,
        term: &'a Term<'a>,
        entry: &'a Entry<'a>,
    ) -> BoxFuture<'a, Result<bool, StreamError>> {
        async move {
            let (call, node) = (self.call, entry.node);
            let context = &call.shell.context;
            let is_within = |(order, bound): Bound, number: u64| number.cmp(&bound) == order;
            let age = context.now().duration_since(node.modified).as_secs().max(0).unsigned_abs();
            Ok(match term {
                Term::All(terms) | Term::Any(terms) => {
                    let deciding = matches!(term, Term::Any(_));
                    for term in terms {
                        if self.holds(term, entry).await? == deciding {
                            return Ok(deciding);
                        }
                    }
                    !deciding
                }
                Term::Not(term) => !self.holds(term, entry).await?,
                Term::Name(pattern) => matches(pattern, base(entry.shown)),
                Term::NameInAnyCase(pattern) => matches(pattern, &base(entry.shown).to_lowercase()),
                Term::Path(pattern) => matches(pattern, entry.shown),
                Term::Kind(kind) => matches!(
                    (*kind, &node.content),
                    ("d", Content::Directory) | ("f", Content::File(_)) | ("l", Content::Link(_))
                ),
                Term::Empty => {
                    node.size() == 0 || context.files.list(entry.path).is_ok_and(|all| all.is_empty())
                }
                Term::Size(bound, unit) => is_within(*bound, (node.size() as u64).div_ceil(*unit)),
                Term::Days(bound) => is_within(*bound, age / 86_400),
                Term::Minutes((Ordering::Less, minutes)) => age / 60 < *minutes,
                Term::Minutes(bound) => is_within(*bound, age.div_ceil(60)),
                Term::Mode("-", bits) => node.mode & bits == *bits,
                Term::Mode("/", bits) => node.mode & bits != 0,
                Term::Mode(_, bits) => node.mode & 0o7777 == *bits,
                Term::Print(end) => call.print(format!("{}{end}", entry.shown)).await.map(|()| true)?,
                Term::Delete => match context.files.remove(entry.path, false) {
                    Ok(()) => true,
                    Err(error) => {
                        self.code = call.print_error(format!("{}: {error}", entry.shown)).await?;
                        false
                    }
                },
                Term::Run(command) => {
                    let words: Vec<String> =
                        command.iter().map(|word| word.replace("{}", entry.shown)).collect();
                    call.shell.run_program(&words, Vec::new(), call.io.clone()).await == 0
                }
                Term::Collect(batch) => {
                    self.collected[*batch].push(entry.shown.to_owned());
                    true
                }
            })
        }
        .boxed()
    }
}

impl<'a> Parser<'a> {
    fn expression(&mut self) -> Result<Term<'a>, String> {
        if self.words.len() > WORDS_MAX {
            return Err(format!("the expression has more than {WORDS_MAX} words"));
        }
        let expression = self.alternatives()?;
        match self.word() {
            Some(word) => Err(format!("unexpected '{word}'")),
            None if self.has_action => Ok(expression),
            None => Ok(Term::All(vec![expression, Term::Print('\n')])),
        }
    }

    fn word(&mut self) -> Option<&'a str> {
        self.words.split_off_first().map(String::as_str)
    }

    fn alternatives(&mut self) -> Result<Term<'a>, String> {
        let (mut any, mut all) = (Vec::new(), Vec::new());
        while self.words.first().is_some_and(|word| word != ")")
            && let Some(word) = self.word()
        {
            match word {
                "-a" | "-and" => {}
                "-o" | "-or" => any.push(Term::All(std::mem::take(&mut all))),
                word => all.push(self.term(word)?),
            }
        }
        any.push(Term::All(all));
        Ok(Term::Any(any))
    }

    fn term(&mut self, word: &'a str) -> Result<Term<'a>, String> {
        self.has_action |= matches!(word, "-delete" | "-exec" | "-print" | "-print0");
        self.deletes |= word == "-delete";
        let missing = || format!("{word} requires an argument");
        Ok(match word {
            "(" => {
                let inner = self.alternatives()?;
                self.word().map(|_| inner).ok_or("unpaired '('")?
            }
            "!" | "-not" => {
                let next = self.word().ok_or_else(missing)?;
                Term::Not(Box::new(self.term(next)?))
            }
            "-delete" => Term::Delete,
            "-empty" => Term::Empty,
            "-exec" => self.command().ok_or_else(missing)?,
            "-print" => Term::Print('\n'),
            "-print0" => Term::Print('\0'),
            "-iname" | "-maxdepth" | "-mindepth" | "-mmin" | "-mtime" | "-name" | "-path" | "-perm"
            | "-size" | "-type" => {
                let value = self.word().ok_or_else(missing)?;
                self.test(word, value).ok_or_else(|| format!("invalid argument '{value}' to '{word}'"))?
            }
            _ => return Err(format!("unrecognized: {word}")),
        })
    }

    fn test(&mut self, name: &str, value: &'a str) -> Option<Term<'a>> {
        match name {
            "-maxdepth" => self.depth_max = Some(value.parse().ok()?),
            "-mindepth" => self.depth_min = value.parse().ok()?,
            _ => {}
        }
        Some(match name {
            "-iname" => Term::NameInAnyCase(value.to_lowercase()),
            "-mmin" => Term::Minutes(bound(value)?),
            "-mtime" => Term::Days(bound(value)?),
            "-name" => Term::Name(value),
            "-path" => Term::Path(value),
            "-perm" => {
                let (how, bits) = value.split_at(usize::from(value.starts_with(['-', '/'])));
                Term::Mode(how, u32::from_str_radix(bits, 8).ok()?)
            }
            "-size" => {
                let units = [("c", 1), ("k", 1 << 10), ("M", 1 << 20), ("G", 1 << 30), ("", 512)];
                let (number, unit) =
                    units.into_iter().find_map(|(letter, unit)| Some((value.strip_suffix(letter)?, unit)))?;
                Term::Size(bound(number)?, unit)
            }
            "-type" => Term::Kind(Some(value).filter(|kind| matches!(*kind, "f" | "d" | "l"))?),
            // A limit of the depth is always true.
            _ => Term::All(Vec::new()),
        })
    }

    /// Parses the command of `-exec`, which ends with `;` or with `{} +`.
    fn command(&mut self) -> Option<Term<'a>> {
        let words = self.words;
        let is_end = |at: &usize| words[*at] == ";" || (*at > 1 && words[at - 1..=*at] == ["{}", "+"]);
        let end = (1..words.len()).find(is_end)?;
        self.words = &words[end + 1..];
        if words[end] == ";" {
            return Some(Term::Run(&words[..end]));
        }
        self.batches.push(&words[..end - 1]);
        Some(Term::Collect(self.batches.len() - 1))
    }
}

fn bound(text: &str) -> Option<Bound> {
    let signs = [("+", Ordering::Greater), ("-", Ordering::Less), ("", Ordering::Equal)];
    signs.into_iter().find_map(|(sign, order)| Some((order, text.strip_prefix(sign)?.parse().ok()?)))
}
