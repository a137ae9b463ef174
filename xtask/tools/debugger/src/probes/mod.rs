//! Inserts probes into the text of a Rust file.
//!
//! No insertion has a line break, so every line keeps its number. `sim::trail` has the functions that a probe calls.
//!
//! The code is visited in the order in which it runs: `statements`, `expressions` and `macros` say where the probes go.
//! On the way, `flow` notes which probes tell whether a line ran. `values` chooses the values that are shown.

mod expressions;
mod flow;
mod macros;
mod statements;
mod values;

use std::ops::RangeInclusive;

use proc_macro2::Span;
use syn::Pat;
use syn::visit::Visit;

use flow::Flow;
pub use flow::Piece;

const TRAIL: &str = "::prints::trail";

/// What a probe reports.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ProbeKind {
    /// A point in the code is reached, such as the start of a statement, of an arm, or of the right side of `&&`.
    Line,
    /// Whether a condition holds, or the pattern of an `if let` matches.
    Condition,
    /// The value of this variable or field.
    Value(String),
}

/// A call that is inserted into the code.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Probe {
    /// What it reports.
    pub kind: ProbeKind,
    /// The index of its function.
    pub function: usize,
    /// The lines of its code, from 1.
    pub lines: RangeInclusive<usize>,
    /// Whether it puts braces or a call around its code, which can change how rustc infers types and borrows.
    pub is_wrapper: bool,
}

/// A function with probes.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Function {
    /// Its name.
    pub name: String,
    /// The index of its file.
    pub file: usize,
    /// From the line of its name to that of its closing brace.
    pub lines: RangeInclusive<usize>,
    /// Its code, with the probes that tell whether it ran.
    pub pieces: Vec<Piece>,
}

/// The probes of all files. The number of a probe is its index.
#[derive(Clone, Debug, Default)]
pub struct Map {
    /// The probes, also those that are not inserted.
    pub probes: Vec<Probe>,
    /// Their functions.
    pub functions: Vec<Function>,
}

impl Map {
    /// Returns the source of a file with those of its probes that are `wanted`, and adds all of them to this map.
    ///
    /// # Errors
    /// If the text is not Rust as the parser knows it.
    pub fn instrument(&mut self, file: usize, source: &str, wanted: &dyn Fn(&Probe) -> bool) -> syn::Result<String> {
        // The parser skips a byte order mark, which would shift every offset.
        let source = source.trim_start_matches('\u{feff}');
        let parsed: syn::File = syn::parse_str(source)?;
        let mut inserter =
            Inserter { map: self, file, source, wanted, within: Within::default(), insertions: Vec::new() };
        inserter.visit_file(&parsed);
        let mut insertions = inserter.insertions;
        // The sort is stable, so insertions at one place keep the order of the visit.
        insertions.sort_by_key(|(at, _)| *at);
        let mut copy = String::new();
        let mut done = 0;
        for (at, text) in insertions {
            copy += &source[done..at];
            copy += &text;
            done = at;
        }
        Ok(copy + &source[done..])
    }
}

struct Inserter<'a> {
    map: &'a mut Map,
    file: usize,
    source: &'a str,
    wanted: &'a dyn Fn(&Probe) -> bool,
    within: Within,
    /// Each text with its offset in the source.
    insertions: Vec<(usize, String)>,
}

/// What is known of the function that is being visited.
#[derive(Default)]
struct Within {
    /// Its index.
    function: usize,
    flow: Flow,
    /// The last line of the statement that is being visited.
    last_line: usize,
}

impl Inserter<'_> {
    /// The number of a new probe, if it is wanted.
    fn add(&mut self, kind: ProbeKind, span: Span, is_wrapper: bool) -> Option<usize> {
        let probe = Probe { kind, function: self.within.function, lines: lines(span), is_wrapper };
        let number = (self.wanted)(&probe).then_some(self.map.probes.len());
        self.map.probes.push(probe);
        self.within.flow.count_probes(self.map.probes.len());
        number
    }

    fn insert(&mut self, at: usize, text: impl Into<String>) {
        self.insertions.push((at, text.into()));
    }

    /// A statement that reports that this point is reached. It is empty if the probe is not wanted.
    fn ran(&mut self, span: Span) -> String {
        self.gate(span, false)
    }

    /// The same for a probe that needs braces or a call around the code.
    fn ran_in_wrapper(&mut self, span: Span) -> String {
        self.gate(span, true)
    }

    fn gate(&mut self, span: Span, is_wrapper: bool) -> String {
        let number = self.add(ProbeKind::Line, span, is_wrapper);
        self.within.flow.pass_gate(number.is_some());
        number.map_or_else(String::new, |number| format!("{TRAIL}::ran({number}); "))
    }

    /// Some code begins. Its first line may have only a call, which is not made if an argument waits or returns.
    fn begin(&mut self, span: Span) {
        let line = span.start().line;
        let below = self.source[span.byte_range()].lines().skip(1);
        let mut without_comments = below.map(|text| text.split_once("//").map_or(text, |(code, _)| code));
        if without_comments.any(|code| code.contains('?') || code.contains(".await")) {
            self.within.flow.maybe(line..=line);
        } else {
            self.within.flow.code(line);
        }
    }

    /// Visits code that need not run when the code before it has run.
    fn branch(&mut self, visit: impl FnOnce(&mut Self)) {
        let fork = self.within.flow.fork();
        visit(self);
        self.within.flow.join(fork);
    }

    /// Visits the body of a closure or of an async block, which runs at another time than the code around it.
    fn deferred(&mut self, visit: impl FnOnce(&mut Self)) {
        let outer = self.within.flow.leave();
        visit(self);
        self.within.flow.come_back(outer);
    }

    fn show(&mut self, place: Span) -> String {
        let Some(code) = values::on_one_line(&self.source[place.byte_range()]) else { return String::new() };
        let number = self.add(ProbeKind::Value(code.clone()), place, false);
        number.map_or_else(String::new, |number| format!(" ::prints::__show!({number}, {code}); "))
    }

    fn bindings(&mut self, pattern: &Pat) -> String {
        values::names(pattern).iter().map(|name| self.show(name.span())).collect()
    }
}

fn lines(span: Span) -> RangeInclusive<usize> {
    span.start().line..=span.end().line
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The instrumented text, with short names for the probes.
    fn instrumented(source: &str) -> String {
        let copy = Map::default().instrument(0, source, &|_| true).unwrap();
        assert_eq!(copy.lines().count(), source.lines().count());
        syn::parse_file(&copy).unwrap_or_else(|error| panic!("{error}:\n{copy}"));
        copy.replace("::prints::trail::", "")
            .replace("::prints::__", "")
            .replace("#[allow(unreachable_code)]", "")
            .split_whitespace()
            .collect::<Vec<_>>()
            .join(" ")
    }

    #[test]
    fn statements_conditions_and_values_get_probes() {
        assert_eq!(
            instrumented("fn f(a: u8) {\n let b = a;\n if b > 1 { x.y += 1; }\n}"),
            "fn f(a: u8) { ran(0); show!(1, a); ran(2); let b = a; show!(3, b); ran(4); if test(5, b > 1) { ran(6); \
             x.y += 1; show!(7, x.y); ran(8); } }"
        );
    }

    #[test]
    fn a_pattern_that_does_not_match_is_reported_too() {
        assert_eq!(
            instrumented("fn f() { if let Some(a) = b {} }"),
            "fn f() { ran(0); ran(1); if let Some(a) = b {test(2, true); show!(3, a); ran(4); } else { test(2, false); } }"
        );
    }

    #[test]
    fn a_place_is_not_read_again_if_that_could_have_an_effect() {
        let copy =
            instrumented("fn f() { *m.entry(k).or_default() += 1; v[next()] = 1; self.push(1); v[n.index()] = 2; }");
        assert_eq!(Vec::from_iter(copy.split("show!").skip(1).map(|rest| &rest[..17])), ["(5, v[n.index()])"]);
    }

    #[test]
    fn what_the_compiler_evaluates_or_leaves_out_gets_no_probe() {
        let source = "const fn f() { g(); }\nconst A: u8 = { 1 };\n#[cfg(test)] mod tests { fn t() { g(); } }";
        assert!(!instrumented(source).contains("ran("));
        assert_eq!(instrumented("fn f() { #![allow(unused)] }"), "fn f() { #![allow(unused)] ran(0); ran(1); }");
        assert_eq!(
            instrumented("fn f() -> u8 { #[cfg(unix)] { 1 } }"),
            "fn f() -> u8 { ran(0); ran(1); #[cfg(unix)] { ran(2); }; #[cfg(unix)] { ran(3); 1 } }"
        );
    }

    #[test]
    fn a_file_as_windows_saves_it_keeps_its_lines_and_its_letters() {
        let copy = instrumented("\u{feff}// größe\r\nfn f() {\r\n    let é = \"ü\";\r\n}\r\n");
        assert!(copy.ends_with("let é = \"ü\"; show!(2, é); ran(3); }"), "{copy}");
    }

    #[test]
    fn the_handlers_of_a_select_get_probes_with_or_without_braces() {
        assert_eq!(
            instrumented("fn f() { select! { biased; a = b, if c => { d } () = e => g, else => h } }"),
            "fn f() { ran(0); ran(1); select! { biased; a = b, if c => { show!(2, a); ran(3); d } \
             () = e => { ran(4); g }, else => { ran(5); h } } }"
        );
    }

    #[test]
    fn a_while_let_reports_that_it_ends() {
        assert_eq!(
            instrumented("fn f() { while let A = b { c } }"),
            "fn f() { ran(0); ran(1); while { ran(2); true } { if let A = b { test(3, true); ran(4); c } \
             else { test(3, false); break; } } }"
        );
    }

    #[test]
    fn a_value_is_read_as_it_is_written_and_only_where_it_is_compiled() {
        let copy = instrumented("fn f() { t[\"a  b\"] = 7;\n/// Off.\n#[cfg(any())]\nlet x = 2; }");
        assert!(copy.ends_with("let x = 2;#[cfg(any ())] { show!(4, x); }; }"), "{copy}");
        let mut map = Map::default();
        map.instrument(0, "fn f(时间: u8, _unused: u8) { t[\"a  b\"] = 7; a\n  .b = 1; }", &|_| true).unwrap();
        let values = map.probes.into_iter().filter(|probe| probe.kind != ProbeKind::Line).map(|probe| probe.kind);
        assert_eq!(Vec::from_iter(values), ["时间", "t[\"a  b\"]", "a.b"].map(|it| ProbeKind::Value(it.to_owned())));
    }
}
