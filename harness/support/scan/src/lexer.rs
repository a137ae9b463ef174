//! Rust source as words and marks, by rustc's own lexer. The source need not compile.

use ra_ap_rustc_lexer::{FrontmatterAllowed, LiteralKind, TokenKind, tokenize};

/// A word, a number or a punctuation mark.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Token<'s> {
    /// The token as it is written in the source.
    pub text: &'s str,
    /// The line on which it begins, counted from 1.
    pub line: usize,
}

/// Whether a token is an identifier or a keyword, as opposed to a number or a mark.
pub fn is_word(text: &str) -> bool {
    text.starts_with(|c: char| c.is_alphabetic() || c == '_')
}

/// The words, numbers and marks of Rust source, without comments, strings, characters and lifetimes.
pub fn tokens(source: &str) -> Vec<Token<'_>> {
    let is_kept = |kind: &TokenKind| match kind {
        TokenKind::Literal { kind, .. } => matches!(kind, LiteralKind::Int { .. } | LiteralKind::Float { .. }),
        TokenKind::Lifetime { .. } | TokenKind::RawLifetime => false,
        _ => true,
    };
    lex(source).into_iter().filter(|(kind, _)| is_kept(kind)).map(|(_, token)| token).collect()
}

/// The tokens and the literals of a source, without comments and white space.
pub fn code(source: &str) -> Vec<&str> {
    lex(source).into_iter().map(|(_, token)| token.text).collect()
}

/// All but comments and white space. `::` is one token, although rustc's lexer makes two of it.
fn lex(source: &str) -> Vec<(TokenKind, Token<'_>)> {
    let mut tokens = Vec::new();
    let mut lexer = tokenize(source, FrontmatterAllowed::No).peekable();
    let mut rest = source;
    let mut line = 1;
    while let Some(token) = lexer.next() {
        let second_colon = lexer.next_if(|next| [token.kind, next.kind] == [TokenKind::Colon; 2]);
        let (text, after) = rest.split_at((token.len + second_colon.map_or(0, |colon| colon.len)) as usize);
        if !matches!(token.kind, TokenKind::Whitespace | TokenKind::LineComment { .. } | TokenKind::BlockComment { .. })
        {
            tokens.push((token.kind, Token { text, line }));
        }
        line += text.matches('\n').count();
        rest = after;
    }
    tokens
}
