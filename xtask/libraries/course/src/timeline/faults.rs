//! The marks that come from the run alone: crashes, pauses and links that are down.

use report::play::{DownLinks, TornLinks};

use super::run::Lane;
use super::{Cast, Column, Mark, Placed};

pub(super) fn of(cast: &Cast<'_>) -> Vec<Placed> {
    let mut marks = Vec::new();
    for (id, event) in cast.run.events.iter().enumerate() {
        let Some(life) = event.state else { continue };
        // What follows a comma lists the writes that a crash has lost.
        let says = event.text.split(',').next().unwrap_or_default();
        let columns = (0..cast.lanes.len()).filter(|column| cast.lanes[*column] == event.lane);
        marks.extend(columns.map(|at| (id, Mark::Life { at, life, says: says.to_owned() })));
    }
    let mut before = Vec::new();
    for cut in &cast.run.cuts {
        let down = down_between_actors(cast, cut);
        if down != before {
            marks.push((cut.event as usize, links(cast, &down)));
        }
        before = down;
    }
    marks.into_iter().filter_map(|(event, mark)| Some(Placed { step: cast.step_of(event)?, event, mark })).collect()
}

/// The actors that are nodes, each with its lane.
fn nodes(cast: &Cast<'_>) -> Vec<(Column, Lane)> {
    let lanes = cast.lanes.iter().enumerate().filter_map(|(column, lane)| Some((column, (*lane)?)));
    lanes.filter(|(_, lane)| cast.run.is_node(*lane)).collect()
}

/// The pairs of actors whose link is down in some direction, the left one first.
fn down_between_actors(cast: &Cast<'_>, cut: &DownLinks) -> Vec<(Column, Column)> {
    let nodes = nodes(cast);
    let is_down = |from: Lane, to: Lane| cut.links.contains(&(from as u16, to as u16));
    let pairs =
        nodes.iter().enumerate().flat_map(|(index, left)| nodes[index + 1..].iter().map(move |right| (left, right)));
    let down = pairs.filter(|((_, left), (_, right))| is_down(*left, *right) || is_down(*right, *left));
    down.map(|((left, _), (right, _))| (*left, *right)).collect()
}

fn links(cast: &Cast<'_>, down: &[(Column, Column)]) -> Mark {
    let named = |(column, _): (Column, Lane)| (column, cast.actors[column].name.as_str());
    let TornLinks { torn, says, .. } = TornLinks::of(&Vec::from_iter(nodes(cast).into_iter().map(named)), down);
    Mark::Links { torn, says }
}
