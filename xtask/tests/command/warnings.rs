//! Code that keeps its contract in an unwise way passes, with a note.

use crate::checkout::Checkout;

const FILE: &str = "ch01-what-is-a-distributed-system/src/secure_channel.rs";

#[test]
#[ignore = "push tier: compiles a copy of the course"]
fn a_channel_that_says_goodbye_after_a_failure_passes_with_a_note() {
    let checkout = Checkout::fresh();
    let warns = |source: &str| {
        checkout.write(&format!("exercises/{FILE}"), source);
        let said = checkout.run(&["check", "secure_channel/a_cut_stream_is_not_a_clean_end", "--json"]).exits(0).stdout;
        said.contains("said goodbye")
    };
    let solution = checkout.read(&format!("solutions/{FILE}"));
    let alert = "let alert = self.session.lock().unwrap().sealed();";
    let goodbye = "if error == ChannelError::Truncated { self.session.lock().unwrap().connection.send_close_notify() }";
    assert!(warns(&solution.replacen(alert, &format!("{goodbye}\n{alert}"), 1)));
    assert!(!warns(&solution));
}
