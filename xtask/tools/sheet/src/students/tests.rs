use super::lookup::{Found, Lookup};
use super::*;

fn parse(text: &str) -> Result<Class, String> {
    Class::parse(text, &NamedColumns::default(), Edition::LATEST)
}

fn identities(text: &str, edition: Edition) -> Vec<String> {
    Class::parse(text, &NamedColumns::default(), edition).unwrap().students.iter().map(Student::identity).collect()
}

fn labels(text: &str) -> Vec<String> {
    parse(text).unwrap().students.iter().map(Student::to_string).collect()
}

#[test]
fn each_line_of_a_plain_list_is_a_student_even_with_a_comma() {
    for heading in ["", "Name\n"] {
        let text = format!("{heading}Roe, Ann\r\n---\r\n\r\n 李\u{a0} 雷 \r\"King, Bo, Jr.\"");
        assert_eq!(labels(&text), ["Roe, Ann", "李 雷", "King, Bo, Jr."]);
    }
}

#[test]
fn the_tables_of_the_platforms_are_read() {
    let tables = [
        ("Student,ID,SIS User ID,Quiz\n,,,Manual Posting\n  Points Possible,,,9\n\"Roe, Ann\",7,,1", "Roe, Ann (7)"),
        ("First Name,Last Name,SID,Email\nAnn,Roe,7,a@example.org", "Ann Roe (7)"),
        ("Identifier,Full name,Email address\nParticipant 7,Ann Roe,a@example.org", "Ann Roe (a@example.org)"),
        ("Identifiant;Nom complet;Statut;Note;Note maximale\nParticipant 7;Ann Roe;;;9,00", "Ann Roe (Participant 7)"),
        ("username,score\nann,1\nann,2", "ann"),
        ("Class of 2027\n\nSurname;Name;ID\nRoe;Ann;7\n;;\nSurname;Name;ID", "Ann Roe (7)"),
        ("sep=|\nname|id\nAnn|7", "Ann (7)"),
    ];
    for (table, student) in tables {
        assert_eq!(labels(table), [student], "{table}");
    }
}

#[test]
fn namesakes_are_told_apart_by_their_ids_and_a_repeated_row_is_reported() {
    let table = "name,id\nAnn,1\nAnn,2\nAnn,1";
    assert_eq!(labels(table), ["Ann (1)", "Ann (2)"]);
    assert!(parse(table).unwrap().summary().contains("Line 4 repeats the student of line 2"));
}

#[test]
fn an_id_that_a_spreadsheet_has_formatted_keeps_its_problems_and_gets_a_warning() {
    for id in ["1001.0", "1001,00", "1.001", "1 001"] {
        let list = format!("name;id\nAnn;7\nBo;{id}");
        for edition in [Edition::First, Edition::Second] {
            assert_eq!(identities(&list, edition), ["7", id]);
        }
        assert_eq!(parse(&list).unwrap().damaged_ids().is_some(), id.starts_with("1001"), "{id}");
        let summary = parse(&list).unwrap().summary();
        assert!(summary.contains(&format!("`{id}` gets other problems than `1001`")), "{summary}");
    }
    assert!(!parse("name;id\nAnn;007\nBo;bo.0\nCy;12.5").unwrap().summary().contains("Warning"));
}

#[test]
fn a_list_that_could_be_misread_is_refused_with_the_reason() {
    let too_many: String = (0..=MAX_STUDENTS).map(|id| format!("{id}\n")).collect();
    let lists = [
        ("Zoë\nBo\nZOE\u{308}", "in lines 1 and 3"),
        ("A title\nname;id\nAnn;007\nBo;7", "`7` in lines 3 and 4"),
        ("name,id\nRoe, Ann,1", "more cells than headings in line 2"),
        ("name,id\n\"Ann,1\nBo,2", "closing quote"),
        ("a,b,c\n1,2,3", "known heading"),
        ("name,id\n", "names no student"),
        ("", "names no student"),
        (&"x".repeat(MAX_NAME_CHARS + 1), "other than a name in line 1"),
        (&format!("id\n{too_many}"), "more than 5000"),
    ];
    for (list, reason) in lists {
        let message = parse(list).unwrap_err();
        assert!(message.contains(reason), "{message}");
    }
}

#[test]
fn german_french_and_spanish_headings_give_the_whole_name_and_the_id() {
    let tables = [
        "Name;Vorname;Matrikelnummer\nRoe Gil;Zoë;7",
        "Teilnehmer\nID;Benutzername;Nachname;Vorname;Matr.-Nr.\n1;zr;Roe Gil;Zoë;7",
        "Vorname,Nachname,ID-Nummer,E-Mail-Adresse\nZoë,Roe Gil,7,z@example.org",
        "Vorname;Vollständiger Name;ID\nZoë;Zoë Roe Gil;7",
        "NOM;PRENOM;N° étudiant\nRoe Gil;Zoë;7",
        "Nom;PrŽnom;NumÃ©ro Ã©tudiant\nRoe Gil;Zoë;7",
        "Pre\u{301}nom,\"Nom de famille\",\"Numéro d'identification\",\"Adresse de courriel\"\nZoë,Roe Gil,7,",
        "Nombre,Apellido(s),\"Número de ID\",Institución,\"Dirección de correo\"\nZoë,Roe Gil,7,,z@example.org",
        "Primer apellido;Segundo apellido;Nombre;DNI\nRoe;Gil;Zoë;7",
    ];
    for table in tables {
        assert_eq!(labels(table), ["Zoë Roe Gil (7)"], "{table}");
    }
    assert_eq!(labels("Name, Vorname;Matrikelnummer\nRoe, Zoë;7"), ["Roe, Zoë (7)"]);
    assert_eq!(labels("Tunniste,Koko nimi,Tila,Arvosana,Enintään\nOsallistuja 7,Zoë,,,9"), ["Zoë (Osallistuja 7)"]);
}

#[test]
fn named_columns_come_before_the_known_ones() {
    let read = |text, option: &str| Class::parse(text, &option.parse().unwrap(), Edition::First);
    let tables = [
        ("Kurssi\nSukunimi;Etunimi;Numero;ID\nRoe;Ann;7;1", "first=etunimi, last=Sukunimi, id=Numero"),
        ("学号,姓名,First name,Last name\n7,Ann Roe,A,R", "name=姓名,id=学号"),
        ("Name;Etunimi;#\nRoe;Ann;7", "first=Etunimi,id=#"),
        ("Imię, nazwisko;Student\nAnn Roe;7", "name=Imię, nazwisko,id=Student"),
    ];
    for (table, option) in tables {
        assert_eq!(read(table, option).unwrap().students[0].to_string(), "Ann Roe (7)", "{table}");
    }
    let message = read("Kurssi\nNimi;Numero\nAnn;7", "name=Nimi,id=Nro").unwrap_err();
    assert_eq!(message, "has no heading `Nro`, which --columns names. Line 2 has `Nimi`, `Numero`");
}

#[test]
fn a_total_or_the_test_student_of_canvas_in_the_last_line_gets_no_sheet() {
    assert_eq!(labels("Student,ID\n\"Roe, Ann\",7\n\"Student, Test\",8"), ["Roe, Ann (7)"]);
    assert_eq!(labels("Summe\nBo Total\nTotal: 2"), ["Summe", "Bo Total"]);
}

#[test]
fn edition_1_keeps_the_identities_that_english_headings_give() {
    let lists = [
        ("Name;Vorname;Matrikelnummer\nRoe;Ann;7", "roe", "7"),
        ("Nom;Prénom\nRoe;Ann", "roe, ann", "ann roe"),
        ("Nachname;Matrikelnummer;E-Mail\nRoe;7;a@example.org", "a@example.org", "7"),
        ("Identifiant;Nom complet;Courriel;Statut;Note\nParticipant 7;Ann;a@b.fr;;", "participant 7", "a@b.fr"),
        ("Nachname;Vorname;Matrikelnummer\nRoe;Ann;7", "7", "7"),
    ];
    for (list, first, second) in lists {
        assert_eq!(identities(list, Edition::First), [first], "{list}");
        assert_eq!(identities(list, Edition::Second), [second], "{list}");
    }
}

#[test]
fn in_edition_1_a_latecomer_with_the_same_surname_changes_nobodys_problems() {
    let list = "Name;Vorname;Matrikelnummer\nRoe;Ann;7\nKing;Bo;8\nRoe;Cy;9";
    assert_eq!(identities(list, Edition::First), ["roe", "king", "9"]);
}

#[test]
fn edition_1_accepts_a_fault_in_a_column_that_it_ignores() {
    let list = "Name;Matrikelnummer\nAnn;folgt\nBo;folgt";
    assert_eq!(identities(list, Edition::First), ["ann", "bo"]);
    assert!(parse(list).unwrap_err().contains("`folgt` in lines 2 and 3"));
}

#[test]
fn a_row_of_another_table_finds_its_student_unless_name_and_id_disagree() {
    let class = parse("Name,SID,ID,Email\nZoë Roe,007,8,z@example.org\nBo King,8,1001,\nBo King,9,2,").unwrap();
    let rows = [
        (";7", Found::One(0)),
        (";1.001", Found::One(1)),
        (";7.0", Found::One(0)),
        (";8", Found::One(1)),
        (";Z@example.org", Found::One(0)),
        ("ROE, zoe;", Found::One(0)),
        ("Zoey Roe;7", Found::One(0)),
        ("Bo King;9", Found::One(2)),
        ("9;", Found::One(2)),
        ("Zoë Roe;77", Found::OnlyByName(0)),
        ("Bo King;", Found::Unclear(vec![1, 2])),
        ("Zoë Roe;9", Found::Unclear(vec![0, 2])),
        ("Zoey Roe;9", Found::Unclear(vec![2])),
        ("Cy Young;77", Found::Nobody),
    ];
    for (row, found) in rows {
        let table = Table::find(&format!("Nom;Matricule\n{row}"), &NamedColumns::default()).unwrap().unwrap();
        assert_eq!(Lookup::new(&class.students).find(&table.student(&table.rows[0]).unwrap()), found, "{row}");
    }
}
