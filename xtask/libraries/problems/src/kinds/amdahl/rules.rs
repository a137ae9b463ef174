//! The rules of Amdahl's law.

use super::*;
use crate::rules::{Part, Rules, rule};

fn ratio(one: u32, other: u32) -> Answer {
    Answer::rounded(f64::from(one) / f64::from(other), 1, "")
}

fn workers(count: u32) -> Answer {
    Answer::integer(count.into(), "workers")
}

impl Job {
    /// The time that the deadline leaves for the parallel work.
    fn left_s(&self) -> u32 {
        self.deadline_s - self.serial_s
    }
}

impl Rules for Job {
    /// A deadline that is met exactly would need no rounding, so there is only one case.
    type Case = ();

    const CASES: &[Self::Case] = &[()];
    const PARTS: &[Part<Self>] = &[
        Part {
            questions: &[0],
            answer: |it| Answer::rounded(it.speed_up(), 1, ""),
            rules: &[
                rule("serial work is not divided", |it| ratio(it.workers, 1)),
                rule("the total includes the serial work", |it| {
                    ratio(it.total_s() * it.workers, it.serial_s * it.workers + it.total_s())
                }),
                rule("one worker has serial work too", |it| {
                    ratio(it.parallel_s, it.serial_s + it.parallel_s / it.workers)
                }),
                rule("the job does not grow with the workers", |it| {
                    ratio(it.serial_s + it.parallel_s * it.workers, it.total_s())
                }),
            ],
        },
        Part {
            questions: &[1],
            answer: |it| ratio(it.total_s(), it.serial_s),
            rules: &[
                rule("serial work sets the limit", |it| ratio(it.workers, 1)),
                rule("one worker has serial work too", |it| ratio(it.parallel_s, it.serial_s)),
            ],
        },
        Part {
            questions: &[2],
            answer: |it| workers(it.parallel_s.div_ceil(it.left_s())),
            rules: &[
                rule("serial work is not divided", |it| workers(it.total_s().div_ceil(it.deadline_s))),
                rule("serial work uses up time", |it| workers(it.parallel_s.div_ceil(it.deadline_s))),
                rule("the total includes the serial work", |it| workers(it.total_s().div_ceil(it.left_s()))),
                rule("any fraction of a worker is rounded up", |it| {
                    workers((it.parallel_s + it.left_s() / 2) / it.left_s())
                }),
            ],
        },
    ];

    fn candidate(random: &mut Random, (): Self::Case) -> Option<Self> {
        let serial_s = 5 * random.random_range(4..=24);
        let workers = random.random_range(4..=16);
        let share_s = 5 * random.random_range(6..=20);
        let deadline_s = serial_s + random.random_range(6..share_s / 2);
        let job = Job { serial_s, parallel_s: workers * share_s, workers, deadline_s };
        let is_unambiguous = rounds_safely(job.speed_up(), 1) && rounds_safely(job.max_speed_up(), 1);
        is_unambiguous.then_some(job)
    }
}
