//! Writes CSV in which no text becomes a formula.

/// Without it, spreadsheets misread names. The imports of Canvas and Moodle accept it.
pub const BYTE_ORDER_MARK: char = '\u{feff}';

const STARTS_A_FORMULA: [char; 12] = ['=', '+', '-', '@', '\t', '\r', '\n', '\'', '＝', '＋', '－', '＠'];

/// Rows of equal length as CSV.
pub fn text(rows: Vec<Vec<String>>) -> String {
    let mut writer = csv::WriterBuilder::new().terminator(csv::Terminator::CRLF).from_writer(Vec::new());
    rows.into_iter().for_each(|row| writer.write_record(row).expect("memory takes everything, rows are even"));
    let bytes = writer.into_inner().expect("memory takes everything");
    String::from_utf8(bytes).expect("every cell is UTF-8")
}

/// The same with a byte order mark.
pub fn for_spreadsheets(rows: Vec<Vec<String>>) -> String {
    format!("{BYTE_ORDER_MARK}{}", text(rows))
}

/// `cell`, escaped if a spreadsheet could read it as a formula. The wide forms come from Chinese and Japanese
/// keyboards.
pub fn escape_formula(cell: &str) -> String {
    if cell.starts_with(STARTS_A_FORMULA) { format!("'{cell}") } else { cell.to_owned() }
}

/// The text that [`escape_formula`] was given. A name such as `'t Hooft` that was never escaped stays as it is.
pub fn unescape_formula(cell: &str) -> &str {
    cell.strip_prefix('\'').filter(|rest| rest.starts_with(STARTS_A_FORMULA)).unwrap_or(cell)
}
