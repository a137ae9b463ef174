//! The learner's terminal in raw mode.
//!
//! Whatever happens, the terminal is restored: at the end of [`RawMode`], before a panic is printed, and when a signal
//! ends the process (see [`restore`]).

use std::io::{self, IsTerminal, Write, stdout};
use std::panic;
use std::sync::Once;
use std::sync::atomic::{AtomicBool, Ordering};

use crossterm::event::{self, Event, KeyCode, KeyEventKind, KeyModifiers};
use crossterm::terminal::{Clear, ClearType, disable_raw_mode, enable_raw_mode};
use crossterm::{cursor, queue};
use system::Failure;

use crate::guide::LESSON_KEY;
use crate::keys::{Key, Scroll};

static IS_RAW: AtomicBool = AtomicBool::new(false);

/// Whether there is a terminal on both ends.
pub fn is_there() -> bool {
    io::stdin().is_terminal() && stdout().is_terminal() && !system::paint::is_dumb()
}

/// The terminal, with keys that arrive one by one and a hidden cursor, until this value ends.
#[derive(Debug)]
pub struct RawMode(());

impl RawMode {
    /// Takes over the terminal.
    ///
    /// # Errors
    ///
    /// When the terminal does not support that.
    pub fn take() -> io::Result<Self> {
        static HOOK: Once = Once::new();
        HOOK.call_once(|| {
            let told = panic::take_hook();
            panic::set_hook(Box::new(move |panic| {
                restore();
                told(panic);
            }));
        });
        enable_raw_mode()?;
        IS_RAW.store(true, Ordering::SeqCst);
        let mut out = stdout();
        queue!(out, cursor::Hide)?;
        out.flush()?;
        Ok(RawMode(()))
    }

    /// Shows a page instead of what is there. Lines end in `\n`.
    ///
    /// # Errors
    ///
    /// When the terminal is gone.
    pub fn show(&self, page: &str, columns: usize) -> Result<(), Failure> {
        Self::write(page, columns).map_err(|error| Failure::new(format!("The terminal can't be written: {error}.")))
    }

    fn write(page: &str, columns: usize) -> io::Result<()> {
        let page = system::invocation::as_typed(page);
        let mut out = stdout().lock();
        queue!(out, cursor::MoveTo(0, 0))?;
        // Line by line instead of all at once: a page that is drawn again does not flicker.
        let mut lines = page.trim_end_matches('\n').split('\n').peekable();
        while let Some(line) = lines.next() {
            write!(out, "{line}")?;
            if !crate::screen::ends_at_the_edge(line, columns) {
                queue!(out, Clear(ClearType::UntilNewLine))?;
            }
            if lines.peek().is_some() {
                write!(out, "\r\n")?;
            }
        }
        queue!(out, Clear(ClearType::FromCursorDown))?;
        out.flush()
    }
}

impl Drop for RawMode {
    fn drop(&mut self) {
        restore();
    }
}

/// Restores the terminal, if it is in raw mode. Harmless at any time and from any thread.
pub fn restore() {
    if !IS_RAW.swap(false, Ordering::SeqCst) {
        return;
    }
    // There is nobody left to report an error to.
    let _ = disable_raw_mode();
    let mut out = stdout();
    let _ = queue!(out, cursor::Show).and_then(|()| writeln!(out)).and_then(|()| out.flush());
}

/// What the terminal reports.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Input {
    /// A key was pressed.
    Key(Key),
    /// It has another size.
    Resized,
}

/// Waits for the next key or change of size; `None` when the terminal is gone.
pub fn next() -> Option<Input> {
    loop {
        match event::read().ok()? {
            Event::Key(key) if key.kind != KeyEventKind::Release => {
                return Some(Input::Key(meaning(key.code, key.modifiers)));
            }
            Event::Resize(..) => return Some(Input::Resized),
            _ => {}
        }
    }
}

fn meaning(code: KeyCode, modifiers: KeyModifiers) -> Key {
    if modifiers.contains(KeyModifiers::CONTROL) {
        return if matches!(code, KeyCode::Char('c' | 'd')) { Key::Interrupt } else { Key::Other };
    }
    match code {
        KeyCode::Char(digit @ '1'..='9') => Key::Choice(digit as usize - '1' as usize),
        KeyCode::Char(letter) => match letter.to_ascii_lowercase().to_string().as_str() {
            "n" => Key::Next,
            "c" => Key::Check,
            "d" => Key::Debug,
            "h" => Key::Hint,
            LESSON_KEY => Key::Lesson,
            "f" => Key::FinePrint,
            "l" => Key::List,
            "a" => Key::All,
            "m" => Key::Sender,
            "r" => Key::Reset,
            "s" => Key::Solution,
            "y" => Key::Yes,
            "q" => Key::Quit,
            "j" => Key::Scroll(Scroll::Down),
            "k" => Key::Scroll(Scroll::Up),
            " " => Key::Scroll(Scroll::PageDown),
            _ => Key::Other,
        },
        KeyCode::Enter => Key::Open,
        KeyCode::Home => Key::Scroll(Scroll::Top),
        KeyCode::End => Key::Scroll(Scroll::End),
        KeyCode::Down | KeyCode::Right => Key::Scroll(Scroll::Down),
        KeyCode::Up | KeyCode::Left => Key::Scroll(Scroll::Up),
        KeyCode::PageDown => Key::Scroll(Scroll::PageDown),
        KeyCode::PageUp => Key::Scroll(Scroll::PageUp),
        _ => Key::Other,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn keys_mean_the_same_with_caps_lock() {
        for (letter, key) in [
            ('1', Key::Choice(0)),
            ('n', Key::Next),
            ('N', Key::Next),
            ('q', Key::Quit),
            ('Y', Key::Yes),
            ('x', Key::Other),
        ] {
            assert_eq!(meaning(KeyCode::Char(letter), KeyModifiers::NONE), key, "{letter}");
        }
    }

    #[test]
    fn ctrl_c_is_not_the_letter_c() {
        assert_eq!(meaning(KeyCode::Char('c'), KeyModifiers::CONTROL), Key::Interrupt);
        assert_eq!(meaning(KeyCode::Char('n'), KeyModifiers::CONTROL), Key::Other);
        assert_eq!(meaning(KeyCode::Tab, KeyModifiers::NONE), Key::Other);
    }
}
