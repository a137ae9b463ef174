use super::*;
use crate::kind::{answers, samples};

/// The writers of its key that an operation finds when it runs.
fn seen(history: &[Operation], operation: Operation) -> Vec<usize> {
    history
        .iter()
        .take_while(|earlier| **earlier != operation)
        .filter(|earlier| earlier.is_write && earlier.key == operation.key)
        .map(|earlier| earlier.owner)
        .collect()
}

/// Whether the transactions in `order` see the same if they run one after another.
fn runs_alike(history: &[Operation], order: &[usize]) -> bool {
    let kept: Vec<_> = history.iter().copied().filter(|operation| order.contains(&operation.owner)).collect();
    let mut sorted = kept.clone();
    sorted.sort_by_key(|operation| order.iter().position(|owner| *owner == operation.owner));
    kept.iter().all(|operation| seen(&kept, *operation) == seen(&sorted, *operation))
}

fn classify(history: &[Operation]) -> Option<Kind> {
    let writes: Vec<_> = history.iter().filter(|operation| operation.is_write).collect();
    let kind = if writes[0].key == writes[1].key {
        Kind::LostUpdate
    } else if writes[0].owner == writes[1].owner {
        Kind::ReadSkew
    } else {
        Kind::WriteSkew
    };
    (!runs_alike(history, &[0, 1]) && !runs_alike(history, &[1, 0])).then_some(kind)
}

#[test]
fn the_answers_agree_with_running_every_serial_order() {
    for drawn in samples::<Schedules>() {
        let expected = [
            some_of(EDGES, arrow, |(from, to)| !runs_alike(&drawn.long, &[to, from])),
            orders(|order| runs_alike(&drawn.long, order)),
            drawn.anomalies(classify),
        ];
        assert_eq!(answers(&drawn), expected);
    }
}

/// Berenson et al., *A Critique of ANSI SQL Isolation Levels*: H2, H4 and H5.
#[test]
fn the_histories_of_the_critique_have_their_anomalies() {
    let h2 = [read(0, 'x'), read(1, 'x'), write(1, 'x'), read(1, 'y'), write(1, 'y'), read(0, 'y')];
    let h4 = [read(0, 'x'), read(1, 'x'), write(1, 'x'), write(0, 'x')];
    let h5 = [read(0, 'x'), read(0, 'y'), read(1, 'x'), read(1, 'y'), write(0, 'y'), write(1, 'x')];
    assert_eq!([&h2[..], &h4, &h5].map(anomaly), [Kind::ReadSkew, Kind::LostUpdate, Kind::WriteSkew].map(Some));
}
