//! The book behind a proxy. The requests go straight to the book, with the headers that a proxy would send.

use crate::checkout::{Served, SmallCourse};

const THROUGH_PROXY: &str = "Host: book.test\r\nOrigin: https://book.test";

fn behind_proxy(checkout: &SmallCourse) -> Served {
    let mut command = checkout.command();
    command.args(["--allow-host", "book.test"]);
    Served::start(command)
}

#[test]
fn a_proxy_is_refused_with_the_name_of_the_option_that_lets_it_in() {
    let checkout = SmallCourse::new();
    assert_eq!(checkout.serve().send("GET /", "Host: book.test").says("--allow-host NAME").0, 403);
    let book = behind_proxy(&checkout);
    assert!(book.host.starts_with("127.0.0.1:"));
    book.get("/").says("0 of 2 chapters passed");
    book.send("GET /", "Host: book.test").says("0 of 2 chapters passed");
    for headers in [THROUGH_PROXY, &format!("Host: book.test\r\nOrigin: http://{}", book.host)] {
        book.send("POST /figures/ring", headers).says("Once you have written");
    }
    for headers in ["Host: other.test\r\nX-Forwarded-Host: book.test", "Host: book.test\r\nOrigin: https://other.test"]
    {
        assert_eq!(book.send("POST /figures/ring", headers).says("or at book.test").0, 403, "{headers}");
    }
}

#[test]
fn an_address_in_the_place_of_a_name_is_an_error() {
    let output = SmallCourse::new().command().args(["--allow-host", "https://book.test/"]).output().expect("it starts");
    assert_eq!(output.status.code(), Some(2));
    assert!(String::from_utf8_lossy(&output.stderr).contains("leave out the scheme"), "{output:?}");
}

#[test]
fn behind_a_proxy_the_button_of_a_play_shows_the_command_and_starts_nothing() {
    let checkout = SmallCourse::new();
    let book = behind_proxy(&checkout);
    let both_replaced = format!("Host: {0}\r\nOrigin: http://{0}\r\nX-Forwarded-Host: book.test", book.host);
    for headers in [THROUGH_PROXY, &both_replaced] {
        book.send("POST /play/vote", headers).says("cargo xtask play vote --port 4001 --no-open --allow-host NAME");
    }
    assert_eq!(book.get("/plays/0").0, 404);
}
