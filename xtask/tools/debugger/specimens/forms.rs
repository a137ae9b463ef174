//! Forms of code in which only some lines run.
//!
//! After `//=` a line has its mark for each step in which its function is listed: `+` ran, `-` skipped, `?` unknown.

use crate::after;

pub struct Pair {
    left: u32,
    right: u32,
}

fn twice(number: u32) -> u32 {
    2 * number
}

pub fn lazy_operators(free: bool, term: u32) -> bool {                   //= +++
    free                                                                 //= +++
        && (term > 2                                                     //= -++
            || term == 0)                                                //= --+
}                                                                        //= ???

pub fn let_chain(first: Option<u32>) -> u32 {                            //= ++++
    if let Some(number) = first                                          //= ++++
        && number > 1                                                    //= -+++
        && let Some(less) = number.checked_sub(3)                        //= --++
    {                                                                    //= ---+
        less                                                             //= ---+
    } else {                                                             //= +++-
        0                                                                //= +++-
    }                                                                    //= +++?
}                                                                        //= ????

pub fn chain(text: &str) -> Option<u32> {                                //= +++
    let number = text                                                    //= +++
        .strip_prefix('n')?                                              //= +++
        .parse::<u32>()                                                  //= -++
        .ok()?                                                           //= -++
        .pow(2);                                                         //= --+
    Some(number)                                                         //= --+
}                                                                        //= --?

pub fn arguments(first: Option<u32>) -> Option<u32> {                    //= ++
    u32::checked_add(                                                    //= ?+
        first?,                                                          //= ++
        u32::pow(2, 3),                                                  //= -+
    )                                                                    //= -+
}                                                                        //= -+

pub fn closures(number: Option<u32>) -> u32 {                            //= ++
    number.map_or_else(                                                  //= ++
        || 7,                                                            //= +-
        |number| number + 1,                                             //= -+
    )                                                                    //= ??
}                                                                        //= ??

pub fn else_if(number: u32) -> u32 {                                     //= +++
    let mut kind = 0;                                                    //= +++
    if number == 0 {                                                     //= +++
        kind = 1;                                                        //= +--
    } else if number == 1 {                                              //= -++
        kind = 2;                                                        //= -+-
    } else {                                                             //= --+
        kind = 3;                                                        //= --+
    }                                                                    //= +++
    kind                                                                 //= +++
}                                                                        //= +++

pub fn left_out() -> u32 {                                               //= +
    fn never() -> u32 {                                                  //= -
        1                                                                //= -
    }                                                                    //= -
    let x = 1;                                                           //= +
    /// A comment.
    #[cfg(any())]                                                        //= ?
    let x = 2;                                                           //= -
    #[cfg(all())]                                                        //= +
    let x = x + 2;                                                       //= +
    let list = [                                                         //= +
        x,                                                               //= +
        #[cfg(any())]                                                    //= ?
        never(),                                                         //= ?
    ];                                                                   //= +
    list[0]                                                              //= +
}                                                                        //= ?

pub fn literal(number: u32) -> Pair {                                    //= +
    Pair {                                                               //= +
        left: number.pow(2),                                             //= +
        right: number.pow(3),                                            //= +
    }                                                                    //= +
}                                                                        //= +

pub fn arms(number: Option<u32>) -> u32 {                                //= ++++
    match number {                                                       //= ++++
        Some(0)                                                          //= +---
        | Some(1) => 1,                                                  //= +---
        Some(number)                                                     //= -+?-
            if number > 5 =>                                             //= -++-
        {                                                                //= -+--
            number                                                       //= -+--
        }                                                                //= -+--
        _ => 0,                                                          //= --++
    }                                                                    //= ????
}                                                                        //= ????

pub fn let_else(number: Option<u32>) -> u32 {                            //= ++
    let Some(number) = number                                            //= ++
    else {                                                               //= +-
        return 0;                                                        //= +-
    };                                                                   //= ?+
    number                                                               //= -+
}                                                                        //= -+

pub fn loops(mut todo: Vec<u32>) -> u32 {                                //= ++++
    let mut sum = 0;                                                     //= ++++
    'all: while let Some(item) = todo.pop() {                            //= ++++
        for part in 0..item {                                            //= -+++
            if part == 2 {                                               //= --++
                break 'all;                                              //= ---+
            }                                                            //= --++
            sum += part;                                                 //= --++
        }                                                                //= -?++
    }                                                                    //= ++++
    sum                                                                  //= ++++
}                                                                        //= ++++

pub fn macros(number: u32) {                                             //= ++
    if number > 0 {                                                      //= ++
        assert!(                                                         //= -+
            number < 5,                                                  //= -+
            "{}",                                                        //= -?
            twice(number),                                               //= -?
        );                                                               //= -?
    }                                                                    //= ?+
}                                                                        //= ??

pub async fn awaits() -> u32 {                                           //= +--
    let first = 1_u32;                                                   //= +--
    match after(1, first).await {                                        //= ++-
        0 => 0,                                                          //= ---
        _ => u32::max(                                                   //= -++
            after(1, 2).await,                                           //= -++
            first.pow(2),                                                //= --+
        ),                                                               //= --+
    }                                                                    //= -??
}                                                                        //= -??

pub async fn awaits_in_a_loop() {                                        //= +--
    for round in 0..2 {                                                  //= ++?
        let _ = round;                                                   //= ++-
        after(1, ())                                                     //= ++?
            .await;                                                      //= +++
    }                                                                    //= ?++
}                                                                        //= ???

pub async fn async_block() -> u32 {                                      //= +--
    let later = async {                                                  //= ++?
        after(1, 5).await                                                //= -++
    };                                                                   //= +?+
    after(1, ()).await;                                                  //= ++-
    later.await                                                          //= -++
}                                                                        //= --+
