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

use super::{Block, Directive, Kind, Page, links};

/// The extensions that mdBook enables.
const OPTIONS: Options = Options::ENABLE_TABLES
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
    pub fn parse(text: &'a str) -> Page<'a> {
        let (alone, inline): (Vec<_>, Vec<_>) = directives(text).partition(|(_, span)| {
            text[whole_lines(text, span)].trim_start_matches(BYTE_ORDER_MARK).trim() == &text[span.clone()]
        });

        // Blanks of the same length keep all offsets valid.
        let mark = 0..text.len() - text.trim_start_matches(BYTE_ORDER_MARK).len();
        let mut markdown = text.to_owned();
        for span in alone.iter().map(|(_, span)| span).chain([&mark]) {
            markdown.replace_range(span.clone(), &" ".repeat(span.len()));
        }
        let mut parser = Parser::new_ext(&markdown, OPTIONS).into_offset_iter();
        let events: Vec<_> = parser.by_ref().collect();
        let is_in_code = |span: &Range<usize>| {
            is_inside(&events, span, |event| {
                matches!(event, Event::Code(_) | Event::Start(Tag::CodeBlock(_)))
            })
        };

        let own_line = text!("a directive must be on its own line");
        let inline = inline.into_iter().filter(|(_, span)| !is_in_code(span));
        let with_reason = |(kind, span)| match kind {
            Kind::Invalid(reason) => (span, reason),
            _ => (span, own_line.clone()),
        };
        let mut misplaced: Vec<_> = inline.map(with_reason).collect();
        let mut found = markdown_blocks(text, &events, &alone);
        for (kind, span) in alone {
            let is_secret =
                matches!(kind, Kind::Directive(Directive::Solution | Directive::Notes | Directive::Text(_)));
            if !is_in_code(&span) {
                found.push((kind, span));
            } else if is_secret && let Some(line) = unclosed_fence(&markdown, &events) {
                misplaced.push((
                    span,
                    text!("this directive is read as code; close the code block that begins in line {line}"),
                ));
            }
        }

        let mut blocks = cover(text, mark.end, found);
        for index in 0..blocks.len() {
            if let Err(message) = extend_scope(&mut blocks, index) {
                // A comment in HTML contains no blocks that a directive could apply to.
                let is_in_html =
                    is_inside(&events, &blocks[index].scope, |event| *event == Event::Start(Tag::HtmlBlock));
                blocks[index].kind = if is_in_html { Kind::Prose } else { Kind::Invalid(message) };
            }
        }
        Page { text, blocks, links: links::find(text, &events, parser.reference_definitions()), misplaced }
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
                let words = inner(events, index);
                let words = words.first().zip(words.last()).map(|(first, last)| first.1.start..last.1.end);
                Some(Kind::Heading { level: *level as usize, text: &text[words.unwrap_or_default()] })
            }
            Event::Start(Tag::CodeBlock(kind)) => {
                // The parser may have skipped the beginning of a blanked line as indentation.
                let piece = |(_, piece): &Spanned<Event<'_>>| {
                    let line = blanked.iter().find(|(_, line)| line.contains(&piece.start));
                    &text[line.map_or(piece.start, |(_, line)| line.start)..piece.end]
                };
                let language = match kind {
                    CodeBlockKind::Fenced(language) => Some(language.to_string()),
                    CodeBlockKind::Indented => None,
                };
                Some(Kind::Code { language, code: inner(events, index).iter().map(piece).collect() })
            }
            Event::Start(Tag::Table(columns)) => {
                let cells =
                    inner(events, index).iter().filter(|(event, _)| *event == Event::Start(Tag::TableCell));
                let cells: Vec<&str> = cells.map(|(_, cell)| text[cell.clone()].trim()).collect();
                Some(Kind::Table(cells.chunks(columns.len()).map(<[_]>::to_vec).collect()))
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
            after.iter().take_while(|block| level(block).is_none_or(|level| level > section)).count()
        }
        Some(Directive::Fold) => folded_length(after)?,
        Some(directive @ (Directive::Quiz | Directive::Notes)) => {
            let name = if directive == Directive::Quiz { "quiz" } else { "notes" };
            mark_quotation(after, name)?
        }
        Some(Directive::Text(_) | Directive::Question(_) | Directive::Only(_)) => paragraph_length(after)?,
        _ => 0,
    };
    block.scope.end = after[..count].last().map_or(block.scope.end, |last| last.scope.end);
    Ok(())
}
