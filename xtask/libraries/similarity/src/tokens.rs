//! Rust source as a sequence of token kinds: what is left of a program without everything that is easy to change.
//!
//! All names become one kind, and literals become a few kinds. Comments, formatting and imports are dropped. rustc's
//! own lexer does the tokenising. It accepts any text: anything that is not Rust is an unknown token, and an
//! unterminated string runs to the end of the file.

use ra_ap_rustc_lexer::{FrontmatterAllowed, LiteralKind, TokenKind, tokenize};

/// A kind of token. Two tokens of one kind are the same token to every comparison.
pub type Kind = u8;

const IDENT: Kind = 128;
const LIFETIME: Kind = 129;
const NUMBER: Kind = 130;
const CHARACTER: Kind = 131;
const STRING: Kind = 132;
const UNKNOWN: Kind = 133;
/// Keywords have the kinds from here on, in the order of [`KEYWORDS`]. A symbol has its ASCII code.
const FIRST_KEYWORD: Kind = 160;

/// The words that are not names, in alphabetical order (The Rust Reference, "Keywords", without those only reserved).
const KEYWORDS: [&str; 40] = [
    "Self", "_", "as", "async", "await", "break", "const", "continue", "crate", "dyn", "else", "enum", "extern",
    "false", "fn", "for", "if", "impl", "in", "let", "loop", "match", "mod", "move", "mut", "pub", "ref", "return",
    "self", "static", "struct", "super", "trait", "true", "type", "unsafe", "use", "where", "while", "yield",
];

const MAX_KEYWORD_LENGTH: usize = "continue".len();

/// The kind of the keyword `use`.
const USE: Kind = FIRST_KEYWORD + 36;

/// A source, split into tokens.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Tokens {
    /// The kind of each token.
    pub kinds: Vec<Kind>,
    /// The line on which the token of the same index begins, from 1.
    pub lines: Vec<u32>,
}

impl Tokens {
    /// Splits a source into tokens. Any text will do.
    pub fn of(source: &str) -> Tokens {
        let mut tokens = Tokens::default();
        let source = source.strip_prefix('\u{feff}').unwrap_or(source);
        let mut at = 0;
        let mut line = 1;
        let mut import = Import::Outside;
        for token in tokenize(source, FrontmatterAllowed::No) {
            let text = &source[at..at + token.len as usize];
            at += text.len();
            if let Some(kind) = kind(token.kind, text) {
                tokens.push(kind, line, &mut import);
            }
            // Only a few kinds of tokens can contain line breaks.
            if !matches!(token.kind, TokenKind::Ident | TokenKind::LineComment { .. }) {
                line += text.bytes().filter(|byte| *byte == b'\n').count() as u32;
            }
        }
        tokens
    }

    /// How many tokens there are.
    pub fn len(&self) -> usize {
        self.kinds.len()
    }

    /// Whether there are no tokens.
    pub fn is_empty(&self) -> bool {
        self.kinds.is_empty()
    }

    fn push(&mut self, kind: Kind, line: u32, import: &mut Import) {
        self.kinds.push(kind);
        self.lines.push(line);
        *import = match *import {
            Import::Outside if kind == USE => Import::From(self.len() - 1),
            Import::From(start) if kind == b';' => {
                self.kinds.truncate(start);
                self.lines.truncate(start);
                Import::Outside
            }
            Import::From(start) if may_be_imported(kind) => Import::From(start),
            _ => Import::Outside,
        };
    }
}

/// Whether a `use` is being read, and where it began. Everybody who needs a `Mutex` imports it; that says nothing.
#[derive(Clone, Copy)]
enum Import {
    Outside,
    From(usize),
}

/// Whether this token can appear between `use` and its `;`. So no other code can be hidden there.
fn may_be_imported(kind: Kind) -> bool {
    matches!(kind, IDENT | b':' | b'{' | b'}' | b',' | b'*')
        || ["self", "super", "crate", "as", "_"].iter().any(|name| kind == word(name))
}

/// The kind of a name or keyword.
fn word(text: &str) -> Kind {
    // Most names are longer than any keyword, and checking the length is faster than a search.
    let may_be_keyword = text.len() <= MAX_KEYWORD_LENGTH && text.is_ascii();
    let index = if may_be_keyword { KEYWORDS.binary_search(&text).ok() } else { None };
    index.map_or(IDENT, |index| FIRST_KEYWORD + index as Kind)
}

/// The kind of a token; none for what is left out.
fn kind(token: TokenKind, text: &str) -> Option<Kind> {
    Some(match token {
        TokenKind::LineComment { .. }
        | TokenKind::BlockComment { .. }
        | TokenKind::Whitespace
        | TokenKind::Frontmatter { .. }
        | TokenKind::Eof => return None,
        TokenKind::Ident => word(text),
        TokenKind::InvalidIdent | TokenKind::RawIdent | TokenKind::ForcedKeywordIdent | TokenKind::UnknownPrefix => {
            IDENT
        }
        TokenKind::Lifetime { .. } | TokenKind::RawLifetime | TokenKind::UnknownPrefixLifetime => LIFETIME,
        TokenKind::Literal { kind, .. } => match kind {
            LiteralKind::Int { .. } | LiteralKind::Float { .. } => NUMBER,
            LiteralKind::Char { .. } | LiteralKind::Byte { .. } => CHARACTER,
            _ => STRING,
        },
        _ => match text.as_bytes() {
            [sign] if sign.is_ascii_graphic() => *sign,
            _ => UNKNOWN,
        },
    })
}
