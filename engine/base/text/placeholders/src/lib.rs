//! The part of `labkit_text::text!` that `macro_rules!` cannot do: it finds the variables that a message names.

use proc_macro::{Delimiter, Group, Ident, Literal, Span, TokenStream, TokenTree};

#[path = "../../src/pieces.rs"]
#[expect(dead_code, reason = "only the formatter reads the literal text")]
mod pieces;

use pieces::{Piece, pieces};

/// Turns `"{id}: {mean:.1}"` into `[("id", &id), ("mean:.1", &format!("{mean:.1}"))]`.
#[proc_macro]
pub fn values(input: TokenStream) -> TokenStream {
    let mut values = TokenStream::new();
    for token in input {
        let (source, span) = string_literal(token);
        // The braces of `\u{a0}` are no placeholder.
        let source = source.split("\\u{").enumerate().map(|(index, part)| match part.split_once('}') {
            Some((_, rest)) if index > 0 => rest,
            _ => part,
        });
        for piece in pieces(&source.collect::<String>()) {
            match piece {
                Piece::Literal(_) => {}
                Piece::Placeholder(placeholder) => values.extend(value(placeholder, span)),
                Piece::Brace(brace) => {
                    panic!("`{brace}` belongs to no named placeholder; double it to print it")
                }
            }
        }
    }
    TokenTree::from(Group::new(Delimiter::Bracket, values)).into()
}

/// Returns the source text of a literal, and the span in which its names are resolved.
fn string_literal(token: TokenTree) -> (String, Span) {
    match token {
        TokenTree::Group(group) => string_literal(group.stream().into_iter().next().expect("a literal")),
        literal => (literal.to_string(), literal.span()),
    }
}

fn value(placeholder: &str, span: Span) -> TokenStream {
    let code = |source: &str| source.parse::<TokenStream>().expect("the source is Rust");
    let in_parentheses = |tokens| TokenTree::from(Group::new(Delimiter::Parenthesis, tokens));
    let mut pair = code(&format!("{placeholder:?}, &"));
    if placeholder.contains(':') {
        let mut format = Literal::string(&format!("{{{placeholder}}}"));
        format.set_span(span);
        pair.extend(code("::std::format!"));
        pair.extend([in_parentheses(TokenTree::from(format).into())]);
    } else {
        pair.extend([TokenTree::from(Ident::new(placeholder, span))]);
    }

    [in_parentheses(pair)].into_iter().chain(code(",")).collect()
}
