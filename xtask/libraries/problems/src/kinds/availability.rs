//! The availability of replicas, of a majority, and of parts in series.
//!
//! The naive rules: a tier is as available as one machine, any one replica is enough, and the weakest tier decides.

mod rules;

use rand::RngExt;
use sim::Random;

use super::parts::question;
use crate::instance::{FirstEdition, Instance, draw_hard};
use crate::notation::Notation;
use crate::problem::{Answer, Block, Problem, rounds_safely};

/// A service with three tiers, and the availability of one machine in each.
pub(super) struct Service {
    balancer_percent: u32,
    servers: usize,
    server_percent: u32,
    replica_percent: u32,
}

fn fraction(percent: u32) -> f64 {
    f64::from(percent) / 100.0
}

/// Multiplies step by step, because the result of `powi` may depend on the platform.
fn any_of(count: usize, percent: u32) -> f64 {
    1.0 - (0..count).map(|_| fraction(100 - percent)).product::<f64>()
}

fn percentage(share: f64) -> Answer {
    Answer::rounded(100.0 * share, 2, "%")
}

impl Service {
    fn is_unambiguous(&self) -> bool {
        self.shares().iter().all(|share| rounds_safely(100.0 * share, 2))
    }

    /// The availability of the web tier, of the database, and of the whole service.
    fn shares(&self) -> [f64; 3] {
        let web = any_of(self.servers, self.server_percent);
        let up = fraction(self.replica_percent);
        let database = up * up * up + 3.0 * up * up * (1.0 - up);
        [web, database, fraction(self.balancer_percent) * web * database]
    }
}

impl Instance for Service {
    fn problem(&self) -> Problem {
        let Service { balancer_percent, servers, server_percent, replica_percent } = *self;
        let [web, database, whole] = self.shares();
        let up = fraction(replica_percent);
        let down = fraction(100 - replica_percent);
        let statement = format!(
            "A service needs a load balancer, a web tier and a database. The load balancer is up {balancer_percent} \
             % of the time. The web tier needs any one of its {servers} servers, each of which is up \
             {server_percent} % of the time. The database needs a majority of its 3 replicas, each of which is up \
             {replica_percent} % of the time. All machines fail independently. Give percentages with two decimal \
             places, and round only at the end."
        );
        let all_down = vec![fraction(100 - server_percent).to_string(); servers].join(" × ");
        let web_step = format!(
            "The tier is down only if all servers are down. So it is up 1 − {all_down} ≈ {web:.6} of the time."
        );
        let database_step = format!(
            "Either all replicas are up, or exactly one of the three is down: {up}³ + 3 × {up}² × {down} = \
             {database:.6}."
        );
        let whole_step = format!(
            "All three parts are needed, so their availabilities multiply: {} × {web:.6} × {database:.6} ≈ \
             {whole:.6}.",
            fraction(balancer_percent)
        );
        let questions = vec![
            question("What is the availability of the web tier?", percentage(web), [web_step]),
            question("What is the availability of the database?", percentage(database), [database_step]),
            question("What is the availability of the whole service?", percentage(whole), [whole_step]),
        ];
        Problem { statement: vec![Block::text(statement)], questions, working: Vec::new() }
    }

    fn notations(&self) -> Vec<Notation> {
        ["web tier", "database", "service"]
            .map(|part| Notation::words(["availability", "available", "A =", "A ≈", "of", part]))
            .into()
    }
}

impl FirstEdition for Service {
    fn draw(random: &mut Random) -> Self {
        draw_hard(random, |random| {
            let service = Service {
                balancer_percent: random.random_range(80..=99),
                servers: random.random_range(2..=4),
                server_percent: random.random_range(60..=90),
                replica_percent: random.random_range(65..=98),
            };
            service.is_unambiguous().then_some(service)
        })
    }

    fn naive_answers(&self) -> Vec<Answer> {
        let [web, database, _] = self.shares();
        let weakest = fraction(self.balancer_percent).min(web).min(database);
        [fraction(self.server_percent), any_of(3, self.replica_percent), weakest].map(percentage).into()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::kind::{answers, samples};
    use crate::kinds::parts::subsets;

    #[test]
    fn the_answers_agree_with_a_sum_over_all_states_of_the_machines() {
        for service in samples::<Service>() {
            let machines = [
                vec![service.replica_percent; 3],
                vec![service.balancer_percent],
                vec![service.server_percent; service.servers],
            ]
            .concat();
            let mut sums = [0.0; 3];
            for up in subsets(machines.len()) {
                let chance: f64 = machines
                    .iter()
                    .enumerate()
                    .map(|(at, percent)| fraction(if up.contains(&at) { *percent } else { 100 - percent }))
                    .product();
                let web = up.iter().any(|at| *at > 3);
                let database = up.iter().filter(|at| **at < 3).count() >= 2;
                for (sum, works) in sums.iter_mut().zip([web, database, web && database && up.contains(&3)]) {
                    *sum += chance * f64::from(works);
                }
            }
            assert_eq!(answers(&service), sums.map(percentage));
        }
    }

    /// Triple modular redundancy has the reliability 3p² − 2p³, which is 0.972 for p = 0.9.
    #[test]
    fn two_out_of_three_are_better_than_one() {
        let service = Service { balancer_percent: 100, servers: 2, server_percent: 99, replica_percent: 90 };
        assert_eq!(answers(&service)[..2], [0.9999, 0.972].map(percentage));
    }
}
