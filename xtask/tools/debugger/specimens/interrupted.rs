//! Forms that coverage counters can't judge: they assume that straight code runs to its end, and don't look into macros.
//!
//! The marks are written as in `forms.rs`.

use crate::{after, end_step};

pub fn panic_in_a_condition(log: &[u32], index: usize) -> bool {         //= +++
    if index > 0                                                         //= +++
        && log[index - 1]                                                //= -++
            != 7                                                         //= -??
    {                                                                    //= -+-
        return false;                                                    //= -+-
    }                                                                    //= +??
    true                                                                 //= +--
}                                                                        //= +--

pub fn panic_in_a_chain(text: &str) -> u32 {                             //= ++
    text.trim()                                                          //= ++
        .parse::<u32>()                                                  //= ++
        .unwrap()                                                        //= ++
        .pow(2)                                                          //= -+
}                                                                        //= -?

pub fn panic_in_a_list(log: &[u32]) -> u32 {                             //= ++
    let list = [                                                         //= ++
        log[0],                                                          //= ++
        log[1],                                                          //= ?+
    ];                                                                   //= ?+
    list[0]                                                              //= -+
}                                                                        //= -?

pub fn event_in_a_statement() -> u32 {                                   //= +-
    let pair = (                                                         //= +?
        end_step(),                                                      //= +?
        u32::pow(2, 2),                                                  //= ??
    );                                                                   //= ?+
    pair.1                                                               //= -+
}                                                                        //= -+

pub async fn event_before_an_await() -> u32 {                            //= +-
    let polls = 0;                                                       //= +-
    after(                                                               //= +?
        polls,                                                           //= +?
        (end_step(), u32::pow(2, 2)).1,                                  //= +?
    ).await                                                              //= ?+
}                                                                        //= -+

pub async fn selects(polls: u32) -> Option<u32> {                        //= +-+-
    let reply = select! {                                                //= ++++
        reply = after(polls, 7) => reply + 1,                            //= ?+?-
        () = after(2, ()) => return None,                                //= ?-?+
    };                                                                   //= ?+??
    Some(reply)                                                          //= -+--
}                                                                        //= -?--

pub async fn await_in_a_macro() {                                        //= +-
    let first = 1;                                                       //= +-
    assert_eq!(                                                          //= +?
        after(1, first).await,                                           //= +?
        1,                                                               //= ??
    );                                                                   //= ??
}                                                                        //= -+
