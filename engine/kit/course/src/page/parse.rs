//! Parses a page with pulldown-cmark, the parser with which mdBook renders it.
//!
//! A directive is a line of its own outside of code. The parser gets a blank line in its place, so a directive ends a
//! paragraph, a quotation or a table, as it does in the book. Indentation alone does not turn a directive into code,
//! because a few stray blanks would then publish a solution.

use std::ops::Range;
use std::sync::LazyLock;

use labkit_text::{Text, text};
use pulldown_cmark::{CodeBlockKind, Event, Options, Parser, Tag};
use regex::Regex;

use super::{Block, Directive, Kind, Page, comments, links};

/// The extensions that mdBook enables.
pub const OPTIONS: Options = Options::ENABLE_TABLES
    .union(Options::ENABLE_FOOTNOTES)
    .union(Options::ENABLE_STRIKETHROUGH)
    .union(Options::ENABLE_TASKLISTS)
    .union(Options::ENABLE_HEADING_ATTRIBUTES)
    .union(Options::ENABLE_DEFINITION_LIST)
    .union(Options::ENABLE_GFM);

const BYTE_ORDER_MARK: &str = "\u{feff}";

/// Matches `{{name}}` and `{{name argument}}` within a line. mdBook's own directives begin with `{{#` and do not match.
static DIRECTIVE: LazyLock<Regex> = LazyLock::new(|| {
    Regex::new(r"\{\{[^\S\n]*([A-Za-z]+)((?:[^\S\n][^}\n]*)?)\}\}").expect("the pattern is valid")
});

/// A value with its bytes in the page.
pub(super) type Spanned<T> = (T, Range<usize>);

impl<'a> Page<'a> {
    /// Splits a page into blocks. Mistakes do not fail; they become [`Kind::Invalid`] blocks or misplaced directives.
    pub fn parse(text: &'a str) -> Page<'a> {
        let (standalone, inline): (Vec<_>, Vec<_>) =
            directives(text).partition(|(_, span)| is_own_line(text, span));
        let content_start = text.len() - text.trim_start_matches(BYTE_ORDER_MARK).len();
        let markdown = blanked(text, content_start, &standalone);
        let mut parser = Parser::new_ext(&markdown, OPTIONS).into_offset_iter();
        let events: Vec<_> = parser.by_ref().collect();

        let mut misplaced = misplaced_inline(inline, &events);
        let mut found = markdown_blocks(text, &events, &standalone);
        for (kind, span) in standalone {
            if !is_in_code(&events, &span) {
                found.push((kind, span));
            } else if hides_content(&kind)
                && let Some(line) = unclosed_fence(&markdown, &events)
            {
                let message =
                    text!("this directive is read as code; close the code block that begins in line {line}");
                misplaced.push((span, message));
            }
        }

        let mut blocks = cover(text, content_start, found);
        extend_scopes(&mut blocks, &events);
        let definitions = parser.reference_definitions();
        let comments = comments::find(&markdown, &events, definitions);
        Page { text, blocks, links: links::find(text, &events, definitions), comments, misplaced }
    }
}

fn is_own_line(text: &str, span: &Range<usize>) -> bool {
    text[whole_lines(text, span)].trim_start_matches(BYTE_ORDER_MARK).trim() == &text[span.clone()]
}

/// Overwrites the byte order mark and the directives with spaces, which keeps all offsets valid.
fn blanked(text: &str, content_start: usize, directives: &[Spanned<Kind<'_>>]) -> String {
    let mut markdown = text.to_owned();
    for (_, span) in directives {
        markdown.replace_range(span.clone(), &" ".repeat(span.len()));
    }
    markdown.replace_range(..content_start, &" ".repeat(content_start));
    markdown
}

/// Returns a message for each directive that shares its line with other text, unless it is in code.
fn misplaced_inline(
    inline: Vec<Spanned<Kind<'_>>>,
    events: &[Spanned<Event<'_>>],
) -> Vec<(Range<usize>, Text)> {
    let mut misplaced = Vec::new();
    for (kind, span) in inline {
        if is_in_code(events, &span) {
            continue;
        }
        let message = match kind {
            Kind::Invalid(reason) => reason,
            _ => text!("a directive must be on its own line"),
        };
        misplaced.push((span, message));
    }
    misplaced
}

/// Whether a directive keeps text from students, so that overlooking it would publish that text.
fn hides_content(kind: &Kind<'_>) -> bool {
    matches!(kind, Kind::Directive(Directive::Solution | Directive::Notes | Directive::Text(_)))
}

fn is_in_code(events: &[Spanned<Event<'_>>], span: &Range<usize>) -> bool {
    is_inside(events, span, |event| matches!(event, Event::Code(_) | Event::Start(Tag::CodeBlock(_))))
}

/// Extends the scope of each directive. One that lacks the blocks that it needs becomes invalid.
fn extend_scopes(blocks: &mut [Block<'_>], events: &[Spanned<Event<'_>>]) {
    for index in 0..blocks.len() {
        if let Err(message) = extend_scope(blocks, index) {
            // A comment in HTML contains no blocks that a directive could apply to.
            let is_in_html =
                is_inside(events, &blocks[index].scope, |event| *event == Event::Start(Tag::HtmlBlock));
            blocks[index].kind = if is_in_html { Kind::Prose } else { Kind::Invalid(message) };
        }
    }
}

/// Finds everything that looks like a directive, even in code.
fn directives(text: &str) -> impl Iterator<Item = Spanned<Kind<'_>>> {
    DIRECTIVE.captures_iter(text).filter_map(|found| {
        let (_, [name, argument]) = found.extract();
        Some((Directive::parse(name, argument.trim())?, found.get_match().range()))
    })
}

fn is_inside(events: &[Spanned<Event<'_>>], span: &Range<usize>, is_outer: fn(&Event<'_>) -> bool) -> bool {
    events.iter().any(|(event, outer)| outer.contains(&span.start) && is_outer(event))
}

/// Returns the events inside the element that begins at `index`.
pub(super) fn inner<'e, 'm>(events: &'e [Spanned<Event<'m>>], index: usize) -> &'e [Spanned<Event<'m>>] {
    let Event::Start(tag) = &events[index].0 else { return &[] };
    let end = Event::End(tag.to_end());
    events[index + 1..].split(|(event, _)| *event == end).next().unwrap_or_default()
}

/// Finds the headings, code blocks and tables outside of quotations. The parser did not get the `blanked` directives.
fn markdown_blocks<'a>(
    text: &'a str,
    events: &[Spanned<Event<'_>>],
    blanked: &[Spanned<Kind<'_>>],
) -> Vec<Spanned<Kind<'a>>> {
    let mut found = Vec::new();
    let mut depth = 0;
    let mut quote_end = 0;
    for (index, (event, span)) in events.iter().enumerate() {
        let kind = match event {
            _ if span.start < quote_end => None,
            Event::Start(Tag::BlockQuote(_)) => {
                quote_end = span.end;
                None
            }
            Event::Start(Tag::Heading { level, .. }) if depth == 0 => {
                Some(Kind::Heading { level: *level as usize, text: heading_text(text, inner(events, index)) })
            }
            Event::Start(Tag::CodeBlock(kind)) => {
                let language = match kind {
                    CodeBlockKind::Fenced(language) => Some(language.to_string()),
                    CodeBlockKind::Indented => None,
                };
                Some(Kind::Code { language, code: code_text(text, inner(events, index), blanked) })
            }
            Event::Start(Tag::Table(columns)) => {
                Some(Kind::Table(table_rows(text, inner(events, index), columns.len())))
            }
            _ => None,
        };
        if let Some(kind) = kind {
            found.push((kind, span.clone()));
        }
        match event {
            Event::Start(_) => depth += 1,
            Event::End(_) => depth -= 1,
            _ => {}
        }
    }
    found
}

fn heading_text<'a>(text: &'a str, content: &[Spanned<Event<'_>>]) -> &'a str {
    let (Some((_, first)), Some((_, last))) = (content.first(), content.last()) else { return "" };
    &text[first.start..last.end]
}

/// Returns the content of a code block, including the directives that were blanked in it.
fn code_text(text: &str, content: &[Spanned<Event<'_>>], blanked: &[Spanned<Kind<'_>>]) -> String {
    let mut code = String::new();
    for (_, piece) in content {
        // The parser may have skipped the beginning of a blanked line as indentation.
        let directive = blanked.iter().find(|(_, span)| span.contains(&piece.start));
        let start = directive.map_or(piece.start, |(_, span)| span.start);
        code += &text[start..piece.end];
    }
    code
}

fn table_rows<'a>(text: &'a str, content: &[Spanned<Event<'_>>], column_count: usize) -> Vec<Vec<&'a str>> {
    let cell_starts = content.iter().filter(|(event, _)| *event == Event::Start(Tag::TableCell));
    let cells: Vec<&str> = cell_starts.map(|(_, span)| text[span.clone()].trim()).collect();
    cells.chunks(column_count).map(<[_]>::to_vec).collect()
}

/// Returns the line number of the first fence that is not closed.
fn unclosed_fence(markdown: &str, events: &[Spanned<Event<'_>>]) -> Option<usize> {
    events.iter().enumerate().find_map(|(index, (event, span))| {
        let Event::Start(Tag::CodeBlock(CodeBlockKind::Fenced(_))) = event else { return None };
        let is_closed = match inner(events, index).last() {
            Some((_, code)) => !markdown[code.end..span.end].trim().is_empty(),
            None => markdown[span.clone()].trim().contains('\n'),
        };
        (!is_closed).then(|| markdown[..span.start].matches('\n').count() + 1)
    })
}

fn whole_lines(text: &str, span: &Range<usize>) -> Range<usize> {
    let last = span.end - usize::from(text[..span.end].ends_with('\n'));
    let end = text[last..].find('\n').map_or(text.len(), |at| last + at + 1);
    text[..span.start].rfind('\n').map_or(0, |at| at + 1)..end
}

/// Covers the text from `start` on with the blocks that were found, and with a block for each other line.
fn cover<'a>(text: &'a str, mut start: usize, mut found: Vec<Spanned<Kind<'a>>>) -> Vec<Block<'a>> {
    found.sort_by_key(|(_, span)| span.start);
    let mut blocks = Vec::new();
    let mut found = found.into_iter().peekable();
    while let Some(line) = text[start..].split_inclusive('\n').next() {
        let line_end = start + line.len();
        let (kind, end) = match found.next_if(|(_, span)| span.start < line_end) {
            Some((kind, span)) => (kind, whole_lines(text, &span).end.max(line_end)),
            None if line.trim_start().starts_with('>') => (Kind::Quote, line_end),
            None if line.trim().is_empty() => (Kind::Blank, line_end),
            None => (Kind::Prose, line_end),
        };
        blocks.push(Block { kind, source: text[start..end].into(), start, scope: start..end });
        start = end;
    }
    blocks
}

/// Returns the number of blocks up to the end of the first paragraph.
fn paragraph_length(blocks: &[Block<'_>]) -> Result<usize, Text> {
    let start = blocks.iter().take_while(|block| block.kind == Kind::Blank).count();
    let end = start + blocks[start..].iter().take_while(|block| block.kind == Kind::Prose).count();
    if end == start {
        return Err(text!("this directive must be followed by a paragraph"));
    }
    // The author means such a block as a part of the text, but every student would see it.
    if blocks
        .get(end)
        .is_some_and(|next| matches!(next.kind, Kind::Code { .. } | Kind::Table(_) | Kind::Quote))
    {
        return Err(text!("this text can only be one paragraph; end it with a blank line"));
    }
    Ok(end)
}

/// Returns the number of blocks up to the end of the first code block or `<details>` element.
fn folded_length(blocks: &[Block<'_>]) -> Result<usize, Text> {
    let start = blocks.iter().take_while(|block| block.kind == Kind::Blank).count();
    match blocks.get(start) {
        Some(Block { kind: Kind::Code { .. }, .. }) => return Ok(start + 1),
        Some(block) if block.opens_details() => {}
        _ => return Err(text!("`fold` must be followed by a code block")),
    }
    let mut depth = 0;
    for (index, block) in blocks.iter().enumerate().skip(start) {
        if block.opens_details() {
            depth += 1;
        }
        if block.kind == Kind::Prose && block.source.trim_end().ends_with("</details>") {
            depth -= 1;
        }
        if depth == 0 {
            return Ok(index + 1);
        }
    }
    Err(text!("the `<details>` after this `fold` needs a line that ends with `</details>`"))
}

/// Returns the number of blocks up to the end of the first quotation, and marks all its lines as quoted. Up to the next blank
/// line, only the first of them needs its `>`. `name` is that of the directive.
fn mark_quotation(blocks: &mut [Block<'_>], name: &str) -> Result<usize, Text> {
    let may_precede = |block: &&Block<'_>| {
        matches!(block.kind, Kind::Blank | Kind::Prose | Kind::Code { .. } | Kind::Table(_))
    };
    let start = blocks.iter().take_while(may_precede).count();
    if blocks.get(start).is_none_or(|block| block.kind != Kind::Quote) {
        return Err(text!("`{name}` must be followed by a quotation: lines that start with `>`"));
    }
    let mut end = start;
    for line in &mut blocks[start..] {
        if !matches!(line.kind, Kind::Quote | Kind::Prose | Kind::Table(_)) {
            break;
        }
        line.kind = Kind::Quote;
        end += 1;
    }
    Ok(end)
}

/// Extends the scope of a directive to the blocks that it applies to.
fn extend_scope(blocks: &mut [Block<'_>], index: usize) -> Result<(), Text> {
    let level =
        |block: &Block<'_>| if let Kind::Heading { level, .. } = block.kind { Some(level) } else { None };
    let (before, rest) = blocks.split_at_mut(index);
    let (block, after) = rest.split_first_mut().expect("the index is that of a block");
    let count = match block.directive() {
        Some(directive @ (Directive::Solution | Directive::Afterwards | Directive::Runbook)) => {
            let heading = before.iter().rev().find_map(|block| Some((block.start, level(block)?)));
            let (start, section) = heading.unwrap_or_default();
            if directive == Directive::Solution {
                block.scope.start = start;
            }
            let rest_of_section =
                after.iter().take_while(|block| level(block).is_none_or(|level| level > section));
            if directive == Directive::Afterwards {
                // An exam omits the scope, and must not lose a task with it.
                rest_of_section.take_while(|block| block.task().is_none()).count()
            } else {
                rest_of_section.count()
            }
        }
        Some(Directive::Fold) => folded_length(after)?,
        Some(Directive::Quiz) => mark_quotation(after, "quiz")?,
        Some(Directive::Notes) => mark_quotation(after, "notes")?,
        Some(Directive::Text(_) | Directive::Question(_) | Directive::Only(_)) => paragraph_length(after)?,
        _ => 0,
    };
    block.scope.end = after[..count].last().map_or(block.scope.end, |last| last.scope.end);
    Ok(())
}
