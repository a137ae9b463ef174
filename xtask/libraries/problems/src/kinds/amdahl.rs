//! Amdahl's law: the serial part of a job limits its speed-up (Amdahl 1967).
//!
//! The naive rule divides the whole job among the workers.

mod rules;

use rand::RngExt;
use sim::Random;

use crate::instance::{FirstEdition, Instance, draw_hard};
use crate::notation::Notation;
use crate::problem::{Answer, Block, Problem, Question, rounds_safely};
use crate::rules::Rules;

/// A job, a number of workers to run it on, and a deadline that needs more workers than that.
pub(super) struct Job {
    serial_s: u32,
    parallel_s: u32,
    workers: u32,
    deadline_s: u32,
}

impl Instance for Job {
    fn problem(&self) -> Problem {
        let statement = format!(
            "A job takes {} s on one worker. Of this time, {} s is serial work, during which all other workers have to \
             wait. The rest can be divided evenly among any number of workers, at no extra cost.",
            self.total_s(),
            self.serial_s
        );
        Problem {
            statement: vec![Block::text(statement)],
            questions: vec![self.speed_up_question(), self.limit_question(), self.deadline_question()],
            working: vec![Block::text(format!(
                "The parallel work takes {} − {1} = {2} s on one worker. With n workers, the job takes {1} + {2} / n seconds.",
                self.total_s(),
                self.serial_s,
                self.parallel_s
            ))],
        }
    }

    fn notations(&self) -> Vec<Notation> {
        let speed_up =
            ["speed-up", "speed up", "speedup", "S =", "S ≈", "x", "×", "times", "faster", "as fast", "factor", "of"];
        vec![
            Notation::words(speed_up),
            Notation::words(speed_up.into_iter().chain(["limit", "at most", "approaches"])),
            Notation::words(["n", "worker", "at least", "n ≥", "n >=", "or more"]),
        ]
    }
}

impl FirstEdition for Job {
    fn draw(random: &mut Random) -> Self {
        draw_hard(random, |random| Job::candidate(random, ()))
    }

    fn naive_answers(&self) -> Vec<Answer> {
        let linear = Answer::rounded(self.workers.into(), 1, "");
        vec![linear.clone(), linear, Answer::integer(self.total_s().div_ceil(self.deadline_s).into(), "workers")]
    }
}

impl Job {
    fn total_s(&self) -> u32 {
        self.serial_s + self.parallel_s
    }

    fn duration_s(&self) -> f64 {
        f64::from(self.serial_s) + f64::from(self.parallel_s) / f64::from(self.workers)
    }

    fn speed_up(&self) -> f64 {
        f64::from(self.total_s()) / self.duration_s()
    }

    fn max_speed_up(&self) -> f64 {
        f64::from(self.total_s()) / f64::from(self.serial_s)
    }

    fn speed_up_question(&self) -> Question {
        let Job { serial_s, parallel_s, workers, .. } = self;
        let duration_s = self.duration_s();
        Question {
            text: format!("What is the speed-up with {workers} workers? Round it to one decimal place."),
            answer: Answer::rounded(self.speed_up(), 1, ""),
            working: vec![Block::text(format!(
                "The job takes {serial_s} + {parallel_s} / {workers} = {duration_s} s, so the speed-up is {} / {duration_s}.",
                self.total_s()
            ))],
        }
    }

    fn limit_question(&self) -> Question {
        Question {
            text: "Which value does the speed-up approach as more and more workers are added? Round it to one decimal place."
                .to_owned(),
            answer: Answer::rounded(self.max_speed_up(), 1, ""),
            working: vec![Block::text(format!(
                "The time for the parallel work approaches 0, and the serial work remains. The limit is {} / {}.",
                self.total_s(),
                self.serial_s
            ))],
        }
    }

    fn deadline_question(&self) -> Question {
        let Job { serial_s, parallel_s, deadline_s, .. } = self;
        let left_s = deadline_s - serial_s;
        Question {
            text: format!("What is the smallest number of workers with which the job takes at most {deadline_s} s?"),
            answer: Answer::integer(parallel_s.div_ceil(left_s).into(), "workers"),
            working: vec![Block::text(format!(
                "The serial work leaves {deadline_s} − {serial_s} = {left_s} s for the parallel work. So n is the smallest \
                 whole number that is at least {parallel_s} / {left_s}."
            ))],
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::kind::{answers, samples};

    /// Runs the job second by second. In each second, every worker does one second of the parallel work.
    fn simulated_s(job: &Job, workers: u32) -> u32 {
        job.serial_s + (0..job.parallel_s).step_by(workers as usize).count() as u32
    }

    #[test]
    fn the_answers_agree_with_a_simulation_of_the_job() {
        for job in samples::<Job>() {
            let speed_up = |duration_s| Answer::rounded(f64::from(simulated_s(&job, 1)) / f64::from(duration_s), 1, "");
            let needed = (1..).find(|workers| simulated_s(&job, *workers) <= job.deadline_s).unwrap();
            let without_parallel_work = Job { parallel_s: 0, ..job };
            let expected = [
                speed_up(simulated_s(&job, job.workers)),
                speed_up(simulated_s(&without_parallel_work, 1)),
                Answer::integer(needed.into(), "workers"),
            ];
            assert_eq!(answers(&job), expected);
        }
    }

    /// Herlihy and Shavit, *The Art of Multiprocessor Programming*, chapter 1: five painters paint five rooms, of which
    /// one is twice as large as the others. One sixth of the work is serial, and the speed-up is 3.
    #[test]
    fn five_painters_are_three_times_as_fast_as_one() {
        let job = Job { serial_s: 1, parallel_s: 5, workers: 5, deadline_s: 2 };
        assert_eq!(answers(&job)[0].to_string(), "3.0");
    }
}
