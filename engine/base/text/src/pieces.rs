//! Splits the template of a message. The macro and the formatter share this file, so that they agree.

pub(crate) enum Piece<'a> {
    /// Text to copy. `{{` and `}}` yield one brace.
    Literal(&'a str),
    /// The inside of `{name}` or `{name:.1}`.
    Placeholder(&'a str),
    /// A single brace that belongs to no placeholder.
    Brace(&'a str),
}

pub(crate) fn pieces(mut rest: &str) -> impl Iterator<Item = Piece<'_>> {
    std::iter::from_fn(move || {
        let (piece, length) = match rest.find(['{', '}']) {
            None if rest.is_empty() => return None,
            None => (Piece::Literal(rest), rest.len()),
            Some(0) if rest.starts_with("{{") || rest.starts_with("}}") => (Piece::Literal(&rest[..1]), 2),
            Some(0) => match rest.strip_prefix('{').and_then(|rest| rest.split_once('}')) {
                Some((inside, _)) if is_placeholder(inside) => (Piece::Placeholder(inside), inside.len() + 2),
                _ => (Piece::Brace(&rest[..1]), 1),
            },
            Some(brace) => (Piece::Literal(&rest[..brace]), brace),
        };
        rest = &rest[length..];
        Some(piece)
    })
}

fn is_placeholder(inside: &str) -> bool {
    let (name, format) = inside.split_once(':').unwrap_or((inside, ""));
    name.starts_with(|first: char| first.is_ascii_alphabetic())
        && name.chars().all(|letter| letter.is_ascii_alphanumeric() || letter == '_')
        && !format.contains([' ', '{'])
}
