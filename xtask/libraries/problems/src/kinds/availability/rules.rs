//! The rules for the availability of replicas and of parts in series.

use super::*;
use crate::rules::{Part, Rules, rule};

impl Service {
    /// The chance of this many states with all replicas up, and of this many with one replica down.
    fn database(&self, all_up: f64, one_down: f64) -> Answer {
        let up = fraction(self.replica_percent);
        percentage(up * up * (all_up * up + one_down * (1.0 - up)))
    }
}

impl Rules for Service {
    /// The number of web servers.
    type Case = usize;

    const CASES: &[Self::Case] = &[2, 3, 4];
    const PARTS: &[Part<Self>] = &[
        Part {
            questions: &[0],
            answer: |it| percentage(it.shares()[0]),
            rules: &[
                rule("every server helps", |it| percentage(any_of(it.servers - 1, it.server_percent))),
                rule("one server is enough", |it| percentage(1.0 - any_of(it.servers, 100 - it.server_percent))),
            ],
        },
        Part {
            questions: &[1],
            answer: |it| percentage(it.shares()[1]),
            rules: &[
                rule("one replica is not enough", |it| percentage(any_of(3, it.replica_percent))),
                rule("one replica may be down", |it| it.database(1.0, 0.0)),
                rule("any of the three may be down", |it| it.database(1.0, 1.0)),
                rule("all three may be up", |it| it.database(0.0, 3.0)),
            ],
        },
        Part {
            questions: &[2],
            answer: |it| percentage(it.shares()[2]),
            rules: &[
                rule("the weakest part does not decide alone", |it| it.naive_answers().remove(2)),
                rule("the balancer is needed", |it| percentage(it.shares()[0] * it.shares()[1])),
                rule("the web tier is needed", |it| percentage(fraction(it.balancer_percent) * it.shares()[1])),
                rule("the database is needed", |it| percentage(fraction(it.balancer_percent) * it.shares()[0])),
                rule("outages overlap", |it| {
                    percentage(fraction(it.balancer_percent) + it.shares()[0] + it.shares()[1] - 2.0)
                }),
            ],
        },
    ];

    fn candidate(random: &mut Random, servers: Self::Case) -> Option<Self> {
        let service = Service {
            balancer_percent: random.random_range(70..=99),
            servers,
            server_percent: random.random_range(51..=95),
            replica_percent: random.random_range(60..=98),
        };
        service.is_unambiguous().then_some(service)
    }
}
