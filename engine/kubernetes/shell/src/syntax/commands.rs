//! Parses lists, pipelines and compound commands.

use std::collections::BTreeMap;
use std::sync::Arc;

use super::simple::STDERR_TO_STDOUT;
use super::{Command, Condition, Dialect, Kind, List, Parser, Pipeline, Statement, SyntaxError, Word};

/// Maximum nesting depth of commands.
const DEPTH_MAX: usize = 40;
/// Words and operators that end a list.
const LIST_ENDS: [&str; 10] = ["then", "else", "elif", "fi", "do", "done", "esac", "}", ")", ";;"];
/// Characters that end a word.
pub(super) const OPERATORS: &str = ";&|()<>";

impl Parser {
    pub fn new(text: &str) -> Parser {
        Parser {
            chars: text.chars().collect(),
            at: 0,
            depth: 0,
            here_documents: None,
            extension: None,
            keeps_carriage_returns: false,
            comments: BTreeMap::new(),
        }
    }

    /// Parses the whole text.
    pub fn whole(&mut self) -> Result<List, SyntaxError> {
        let list = self.list(&[])?;
        if self.peek().is_some() { Err(self.unexpected()) } else { Ok(list) }
    }

    pub(super) fn peek(&self) -> Option<char> {
        self.chars.get(self.at).copied()
    }

    pub(super) fn starts(&self, text: &str) -> bool {
        text.chars().enumerate().all(|(index, letter)| self.chars.get(self.at + index) == Some(&letter))
    }

    pub(super) fn eat(&mut self, text: &str) -> bool {
        let starts = self.starts(text);
        if starts {
            self.at += text.chars().count();
        }
        starts
    }

    /// Passes the end of a line, and the here-documents that follow it.
    fn eat_newline(&mut self) -> bool {
        let end = self.at;
        let is_eaten = self.eat("\n");
        if is_eaten && let Some((_, after)) = self.here_documents.take_if(|(line, _)| *line == end) {
            self.at = after;
        }
        is_eaten
    }

    pub(super) fn unexpected(&self) -> SyntaxError {
        let rest: String =
            self.chars[self.at..].iter().take_while(|letter| !letter.is_ascii_whitespace()).collect();
        match self.peek() {
            None => SyntaxError::EndOfFile,
            Some('\n') => SyntaxError::Unexpected("newline".to_owned()),
            Some(_) => SyntaxError::Unexpected(format!("{rest:?}")),
        }
    }

    /// Skips white space, comments and escaped newlines.
    pub(super) fn skip_blanks(&mut self) {
        loop {
            match self.peek() {
                Some(' ' | '\t') => self.at += 1,
                Some('\r') if !self.keeps_carriage_returns => self.at += 1,
                Some('\\') if self.chars.get(self.at + 1) == Some(&'\n') => self.at += 2,
                Some('#')
                    if self.at == 0
                        || self.chars[self.at - 1].is_ascii_whitespace()
                        || OPERATORS.contains(self.chars[self.at - 1]) =>
                {
                    let start = self.at;
                    while self.peek().is_some_and(|letter| letter != '\n') {
                        self.at += 1;
                    }
                    self.comments.insert(start, self.at);
                }
                _ => return,
            }
        }
    }

    pub(super) fn skip_newlines(&mut self) {
        self.skip_blanks();
        while self.eat_newline() {
            self.skip_blanks();
        }
    }

    /// Returns the test for a character that ends a word.
    pub(super) fn word_end(&self) -> impl Fn(char) -> bool + Copy + use<> {
        let keeps_carriage_returns = self.keeps_carriage_returns;
        move |letter| match letter {
            '\r' => !keeps_carriage_returns,
            _ => letter.is_ascii_whitespace() || OPERATORS.contains(letter),
        }
    }

    /// Whether this reserved word or operator is next.
    pub(super) fn at_word(&self, word: &str) -> bool {
        let after = self.chars.get(self.at + word.chars().count());
        let is_alone = after.copied().is_none_or(self.word_end());
        self.starts(word) && (is_alone || matches!(word, ")" | ";;"))
    }

    pub(super) fn eat_word(&mut self, word: &str) -> bool {
        self.at_word(word) && self.eat(word)
    }

    pub(super) fn expect_word(&mut self, word: &str) -> Result<(), SyntaxError> {
        self.skip_newlines();
        if self.eat_word(word) { Ok(()) } else { Err(self.unexpected()) }
    }

    pub(super) fn nested<T>(
        &mut self,
        parse: impl FnOnce(&mut Parser) -> Result<T, SyntaxError>,
    ) -> Result<T, SyntaxError> {
        self.depth += 1;
        if self.depth > DEPTH_MAX {
            return Err(SyntaxError::Unexpected("depth of nesting".to_owned()));
        }
        let parsed = parse(self);
        self.depth -= 1;
        parsed
    }

    /// Parses statements up to one of the words in `ends`, or to the end of the text if there are none. Only the whole
    /// text can be empty.
    pub(super) fn list(&mut self, ends: &[&str]) -> Result<List, SyntaxError> {
        let mut list = List::new();
        loop {
            self.skip_newlines();
            let is_at_end = LIST_ENDS.iter().any(|word| self.at_word(word));
            if is_at_end || self.peek().is_none() {
                let fits =
                    if is_at_end { ends.iter().any(|word| self.at_word(word)) } else { ends.is_empty() };
                let is_missing = list.is_empty() && !ends.is_empty();
                return if fits && !is_missing { Ok(list) } else { Err(self.unexpected()) };
            }
            list.push(Arc::new(self.statement()?));
        }
    }

    fn statement(&mut self) -> Result<Statement, SyntaxError> {
        let start = self.at;
        let (first, mut rest) = (self.pipeline()?, Vec::new());
        loop {
            self.skip_blanks();
            let condition = if self.eat("&&") {
                Condition::Succeeded
            } else if self.eat("||") {
                Condition::Failed
            } else {
                break;
            };
            self.skip_newlines();
            rest.push((condition, self.pipeline()?));
        }
        let end = self.at;
        let background = self.eat("&").then(|| String::from_iter(&self.chars[start..end]).trim().into());
        if self.starts(";&") || self.starts(";;&") {
            return Err(SyntaxError::NotSimulated("falling through with ;& or ;;&"));
        }
        let is_ended = background.is_some()
            || (!self.starts(";;") && self.eat(";"))
            || matches!(self.peek(), None | Some('\n'))
            || LIST_ENDS.iter().any(|word| self.at_word(word));
        if is_ended { Ok(Statement { first, rest, background }) } else { Err(self.unexpected()) }
    }

    fn pipeline(&mut self) -> Result<Pipeline, SyntaxError> {
        let negated = self.eat_word("!");
        self.skip_blanks();
        let mut commands = Vec::new();
        loop {
            let mut command = self.command()?;
            self.skip_blanks();
            let has_next = !self.starts("||") && self.eat("|");
            if has_next && self.eat("&") {
                command.redirects.push(STDERR_TO_STDOUT);
            }
            commands.push(Arc::new(command));
            if !has_next {
                return Ok(Pipeline { negated, commands });
            }
            self.skip_newlines();
        }
    }

    fn command(&mut self) -> Result<Command, SyntaxError> {
        if let Some(keyword) = ["coproc", "select"].into_iter().find(|keyword| self.at_word(keyword)) {
            return Err(SyntaxError::NotSimulated(keyword));
        }
        let kind = if self.eat_word("[[") {
            self.condition()?
        } else if let Some(kind) = self.arithmetic_command()? {
            kind
        } else if self.eat("(") {
            let body = self.nested(|parser| parser.list(&[")"]))?;
            self.expect_word(")")?;
            Kind::Group { body, subshell: true }
        } else if self.eat_word("{") {
            let body = self.nested(|parser| parser.list(&["}"]))?;
            self.expect_word("}")?;
            Kind::Group { body, subshell: false }
        } else if self.eat_word("if") {
            self.nested(Parser::branches)?
        } else if self.at_word("while") || self.at_word("until") {
            let until = self.eat_word("until");
            self.eat_word("while");
            let condition = self.nested(|parser| parser.list(&["do"]))?;
            Kind::Loop { until, condition, body: self.body()? }
        } else if self.eat_word("for") {
            self.for_each()?
        } else if self.eat_word("case") {
            self.nested(Parser::case)?
        } else if let Some(name) = self.function_name() {
            self.skip_newlines();
            Kind::Function { name, body: Arc::new(self.nested(Parser::command)?) }
        } else {
            return self.simple();
        };
        let mut redirects = Vec::new();
        self.skip_blanks();
        while self.redirect(&mut redirects)? {
            self.skip_blanks();
        }
        Ok(Command { kind, redirects })
    }

    fn branches(&mut self) -> Result<Kind, SyntaxError> {
        let mut branches = Vec::new();
        loop {
            let condition = self.list(&["then"])?;
            self.expect_word("then")?;
            branches.push((condition, self.list(&["elif", "else", "fi"])?));
            if self.eat_word("elif") {
                continue;
            }
            let otherwise = if self.eat_word("else") { self.list(&["fi"])? } else { List::new() };
            self.expect_word("fi")?;
            return Ok(Kind::If { branches, otherwise });
        }
    }

    fn body(&mut self) -> Result<List, SyntaxError> {
        self.expect_word("do")?;
        let body = self.nested(|parser| parser.list(&["done"]))?;
        self.expect_word("done")?;
        Ok(body)
    }

    fn for_each(&mut self) -> Result<Kind, SyntaxError> {
        self.skip_blanks();
        if self.eat("((") {
            let expressions = self.loop_expressions()?;
            self.skip_blanks();
            self.eat(";");
            return Ok(Kind::Count { expressions, body: self.body()? });
        }
        let name = self.name();
        if name.is_empty() {
            return Err(self.unexpected());
        }
        self.skip_newlines();
        let words = if self.eat_word("in") { Some(self.words()?) } else { None };
        self.skip_blanks();
        self.eat(";");
        Ok(Kind::For { name, words, body: self.body()? })
    }

    fn words(&mut self) -> Result<Vec<Word>, SyntaxError> {
        let mut words = Vec::new();
        self.skip_blanks();
        while let Some(word) = self.word()? {
            words.push(word);
            self.skip_blanks();
        }
        Ok(words)
    }

    /// Parses `case WORD in PATTERN | PATTERN) LIST ;; esac` after its first word.
    fn case(&mut self) -> Result<Kind, SyntaxError> {
        let word = self.target()?;
        self.expect_word("in")?;
        let mut arms = Vec::new();
        loop {
            self.skip_newlines();
            if self.eat_word("esac") {
                return Ok(Kind::Case { word, arms });
            }
            self.eat("(");
            let mut patterns = vec![self.target()?];
            self.skip_blanks();
            while self.eat("|") {
                patterns.push(self.target()?);
                self.skip_blanks();
            }
            if !self.eat(")") {
                return Err(self.unexpected());
            }
            self.skip_newlines();
            let is_empty = self.at_word(";;") || self.at_word("esac");
            let body = if is_empty { List::new() } else { self.list(&[";;", "esac"])? };
            arms.push((patterns, body));
            self.eat(";;");
        }
    }

    /// Parses `NAME()`, or `function NAME` as bash writes it, and returns the name.
    fn function_name(&mut self) -> Option<String> {
        let start = self.at;
        let has_keyword = self.eat_word("function");
        if has_keyword {
            self.needs(Dialect::Ash, "function NAME");
        }
        self.skip_blanks();
        let mut name = self.name();
        while !name.is_empty() && self.eat("-") {
            name = format!("{name}-{}", self.name());
        }
        self.skip_blanks();
        let mut has_parentheses = self.eat("(");
        self.skip_blanks();
        has_parentheses &= self.eat(")");
        if !name.is_empty() && (has_parentheses || has_keyword) {
            return Some(name);
        }
        self.at = start;
        None
    }

    pub(super) fn target(&mut self) -> Result<Word, SyntaxError> {
        self.skip_blanks();
        self.word()?.ok_or_else(|| self.unexpected())
    }
}
