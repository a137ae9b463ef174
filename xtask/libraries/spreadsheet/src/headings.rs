//! What the headings of a list of students mean, in English, German, French and Spanish, or as a user names them.

use std::str::FromStr;

use unicode_normalization::UnicodeNormalization;

use crate::Row;

/// What a column says about a student.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Field {
    /// The whole name.
    FullName,
    /// The whole name if it stands alone. Beside one part of the name, it is the other part.
    Name,
    /// The given names.
    FirstName,
    /// The family name, or the first of two.
    LastName,
    /// The second of two Spanish family names.
    SecondLastName,
    /// The number that the university has given the student.
    Id,
    /// The name of an account.
    Username,
    /// An email address.
    Email,
    /// An id that a student may not know, or that is not the university's.
    OtherId,
}

impl Field {
    /// The headings in English, German, French and Spanish, in the order of preference.
    ///
    /// A student's problems depend on the columns that are found. So a change here needs a new edition of the sheets.
    #[rustfmt::skip]
    fn headings(self) -> [&'static [&'static str]; 4] {
        match self {
            Field::FullName => [
                &["Full name", "Student name", "Last name, First name"],
                &["Vollständiger Name", "Vollstaendiger Name", "Name, Vorname", "Nachname, Vorname", "Vor- und Nachname"],
                &["Nom complet", "Nom Prénom", "Prénom Nom", "Nom et prénom", "Prénom et nom", "Nom de l’étudiant"],
                &["Nombre completo", "Nombre y apellidos", "Apellidos y nombre", "Apellidos y nombres", "Apellidos, Nombre",
                  "Nombre y apellido", "Apellido y nombre"],
            ],
            Field::Name => [
                &["Name", "Student", "Names", "Students"],
                &["Namen", "Studierende", "Teilnehmer"],
                &["Nom", "Noms", "Étudiant", "Étudiants"],
                &["Nombre", "Nombre(s)", "Estudiante", "Estudiantes", "Alumno", "Alumno/a", "Alumnos"],
            ],
            Field::FirstName => [
                &["First name", "Given name", "Forename"],
                &["Vorname", "Vorname(n)"],
                &["Prénom", "Prénom(s)"],
                &["Nombre de pila"],
            ],
            Field::LastName => [
                &["Last name", "Surname", "Family name"],
                &["Nachname", "Familienname", "Zuname"],
                &["Nom de famille", "Nom patronymique"],
                &["Apellido(s)", "Apellido", "Primer apellido", "Apellido 1", "Apellido paterno"],
            ],
            Field::SecondLastName => [&[], &[], &[], &["Segundo apellido", "Apellido 2", "Apellido materno"]],
            Field::Id => [
                &["Student ID", "Student number", "Matriculation number", "SID", "SIS User ID", "ID number"],
                &["Matrikelnummer", "Matrikel-Nr.", "Matr.-Nr.", "Mtknr", "Matrikel", "ID-Nummer"],
                &["Numéro d’étudiant", "Numéro étudiant", "N° étudiant", "No étudiant", "N° d’étudiant", "Code étudiant",
                  "Code NIP", "Matricule", "Numéro de matricule", "Numéro d’identification"],
                // `ID` is the same in every language, and is often only the number of a row. So it comes last.
                &["Número de matrícula", "Matrícula", "Número de ID", "Número ID", "Número de identificación", "DNI", "ID"],
            ],
            Field::Username => [
                &["Username", "Login", "SIS Login ID"],
                &["Benutzername", "Anmeldename"],
                &["Nom d’utilisateur"],
                &["Nombre de usuario", "Usuario"],
            ],
            Field::Email => [
                &["Email", "Email address"],
                &["E-Mail-Adresse"],
                &["Adresse de courriel", "Adresse courriel", "Courriel", "Adresse e-mail", "Adresse mail"],
                &["Dirección de correo", "Dirección de correo electrónico", "Dirección Email", "Correo electrónico", "Correo"],
            ],
            Field::OtherId => [&["Identifier", "github_username"], &[], &["Identifiant"], &["Identificador"]],
        }
    }

    /// The columns whose headings are known for this field, in the order of preference.
    pub fn columns(self, headings: &Row) -> Vec<usize> {
        let spellings: Vec<_> = headings.cells.iter().map(|cell| (folded(cell), ascii_part(cell))).collect();
        let position = |known: &&str| {
            let letters = folded(known);
            // Another code page, such as that of Excel on a Mac, turns an accented letter into a different one.
            let rest = (!known.is_ascii()).then(|| ascii_part(known));
            spellings.iter().position(|(all, ascii)| *all == letters || Some(ascii) == rest.as_ref())
        };
        let mut columns: Vec<usize> = self.headings().into_iter().flatten().filter_map(position).collect();
        columns.dedup();
        columns
    }
}

/// The letters and digits of a text, in lower case and without accents.
pub fn folded(text: &str) -> String {
    text.nfkd().flat_map(char::to_lowercase).filter(|c| c.is_alphanumeric()).collect()
}

fn ascii_part(text: &str) -> String {
    text.to_ascii_lowercase().replace(|c: char| !c.is_ascii_alphanumeric(), "")
}

/// The headings that a user has named, as in `first=Etunimi,last=Sukunimi,id=Numero`.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct NamedColumns(Vec<(Field, String)>);

impl NamedColumns {
    /// Whether no column is named.
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// The named headings that this row does not have.
    pub fn missing_in(&self, row: &Row) -> Vec<&str> {
        self.0.iter().map(|(_, heading)| heading.as_str()).filter(|heading| column_of(heading, row).is_none()).collect()
    }

    fn column(&self, field: Field, headings: &Row) -> Option<usize> {
        self.0.iter().find(|(named, _)| *named == field).and_then(|(_, heading)| column_of(heading, headings))
    }
}

/// In some languages only an accent tells two words apart, so the exact heading comes first.
fn column_of(heading: &str, row: &Row) -> Option<usize> {
    let letters = folded(heading);
    let exact = row.cells.iter().position(|cell| cell.nfc().eq(heading.nfc()));
    exact.or_else(|| row.cells.iter().position(|cell| !letters.is_empty() && folded(cell) == letters))
}

impl FromStr for NamedColumns {
    type Err = String;

    fn from_str(text: &str) -> Result<NamedColumns, String> {
        let refuse = |why: &str| Err(format!("{why}. Write it like first=Etunimi,last=Sukunimi,id=Numero"));
        let mut named: Vec<(Field, String)> = Vec::new();
        for piece in text.split([',', ';']) {
            let Some((key, heading)) = piece.split_once('=') else {
                // A heading may have a comma in it.
                let Some((_, heading)) = named.last_mut() else { return refuse(&format!("`{piece}` has no `=`")) };
                *heading += &format!(",{piece}");
                continue;
            };
            let key = key.trim();
            let field = match key.to_lowercase().as_str() {
                "name" => Field::FullName,
                "first" => Field::FirstName,
                "last" => Field::LastName,
                "id" => Field::Id,
                _ => return refuse(&format!("`{key}` is not one of name, first, last and id")),
            };
            if heading.trim().is_empty() || named.iter().any(|(other, _)| *other == field) {
                return refuse(&format!("`{key}` needs exactly one heading"));
            }
            named.push((field, heading.trim().to_owned()));
        }
        let has = |field: Field| named.iter().any(|(other, _)| *other == field);
        if has(Field::FullName) && (has(Field::FirstName) || has(Field::LastName)) {
            return refuse("`name` is the whole name, so it can't stand beside `first` or `last`");
        }
        Ok(NamedColumns(named))
    }
}

/// The columns that say whose a row is, counted from 0.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct StudentColumns {
    /// The parts of the name, in the order in which they are printed.
    pub name: Vec<usize>,
    /// The ids, in the order of preference.
    pub ids: Vec<usize>,
}

impl StudentColumns {
    /// The named columns, and the known ones for what is not named. Both lists are empty if the row has no headings.
    pub fn find(headings: &Row, named: &NamedColumns) -> StudentColumns {
        let chosen = |field| named.column(field, headings);
        let taken: Vec<usize> = named.0.iter().filter_map(|(field, _)| chosen(*field)).collect();
        let all = |field: Field| {
            chosen(field).into_iter().chain(field.columns(headings).into_iter().filter(|at| !taken.contains(at)))
        };
        let best = |field| all(field).next();
        let first = best(Field::FirstName);
        let last = best(Field::LastName);
        let other_part = best(Field::Name).filter(|_| first.is_none() || last.is_none());
        let parts: Vec<usize> = [first, other_part, last].into_iter().flatten().collect();
        let name = match chosen(Field::FullName).or_else(|| best(Field::FullName).filter(|_| parts.len() < 2)) {
            Some(whole) => vec![whole],
            None => parts.into_iter().chain(best(Field::SecondLastName)).collect(),
        };
        let ids = [Field::Id, Field::Username, Field::Email, Field::OtherId].into_iter().flat_map(all).collect();
        StudentColumns { name, ids }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn columns_that_are_named_unclearly_are_refused_with_the_reason() {
        let options = [
            ("Etunimi,Sukunimi", "`Etunimi` has no `=`"),
            ("Nimi=name", "`Nimi` is not one of"),
            ("id=", "`id` needs exactly one heading"),
            ("id=A,id=B", "`id` needs exactly one heading"),
            ("name=A,first=B", "`name` is the whole name"),
        ];
        for (option, reason) in options {
            let message = option.parse::<NamedColumns>().unwrap_err();
            assert!(message.contains(reason), "{message}");
        }
    }
}
