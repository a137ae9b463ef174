//! The steps of a run, which happen in their order: calls of the program, and changes of the world.

use std::fmt;

use render::explain::{list_in_words, plural};

use super::super::contract::{FAR_MS, NARROW_BYTES_PER_MS};

/// The set-up of a run is the zone of the program.
pub type Schedule = explore::Schedule<Zone, Step>;

/// A data centre.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Zone {
    East,
    West,
}

impl Zone {
    pub fn name(self) -> &'static str {
        match self {
            Zone::East => "east",
            Zone::West => "west",
        }
    }

    pub fn other(self) -> Zone {
        if self == Zone::East { Zone::West } else { Zone::East }
    }
}

/// The last number of a server's address.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Host(pub u8);

impl Host {
    /// The server at `ADDRESS`, which is the only one when a run begins.
    pub const FIRST: Host = Host(1);
}

impl fmt::Display for Host {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(out, "10.0.0.{}", self.0)
    }
}

/// How a server's system writes the score 0.94, if it is not asked for JSON.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Style {
    /// As the program's own machine does.
    Usual,
    /// `0,94`.
    DecimalComma,
    /// With two bytes for each character.
    Utf16,
    /// `94%`.
    Percent,
}

/// What happens to one server.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Change {
    Dies,
    GetsVersion2,
    DropsVersion1,
    IsInTheOtherZone,
    Writes(Style),
}

/// One of the two messages of a round trip.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Half {
    Request,
    Reply,
}

/// Which handshakes an impostor answers.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Handshakes {
    Next,
    All,
    /// One, after the server has answered this many itself.
    OneAfter(u8),
    /// All, after the server has answered this many itself.
    AllAfter(u8),
}

impl Handshakes {
    /// Whether the impostor answers the next handshake, and which ones it answers after that.
    pub fn take(self) -> (bool, Option<Handshakes>) {
        match self {
            Handshakes::Next | Handshakes::OneAfter(0) => (true, None),
            Handshakes::All | Handshakes::AllAfter(0) => (true, Some(Handshakes::All)),
            Handshakes::OneAfter(honest) => (false, Some(Handshakes::OneAfter(honest - 1))),
            Handshakes::AllAfter(honest) => (false, Some(Handshakes::AllAfter(honest - 1))),
        }
    }
}

/// An entry of a schedule. The rules work out from the steps what a call owes, so any of them can be left out.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Step {
    /// The program is asked about the mails with these numbers.
    Call(Vec<u16>),
    Wait {
        seconds: u64,
    },
    /// Round trips are counted from 1, over the whole run.
    Lose {
        half: Half,
        round_trip: u32,
    },
    ServiceDown,
    FarAway,
    ScoresChange,
    NarrowLink,
    Eavesdropper,
    Impostor {
        name: &'static str,
        handshakes: Handshakes,
    },
    /// This server takes the place of all others.
    Moves(Host),
    Joins {
        host: Host,
        is_listed_first: bool,
    },
    Server(Host, Change),
}

/// The eight false assumptions, in their usual order.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Fallacy {
    Reliable = 1,
    Latency,
    Bandwidth,
    Secure,
    Topology,
    Administrator,
    Cost,
    Homogeneous,
}

impl fmt::Display for Fallacy {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        let sentence = match self {
            Fallacy::Reliable => "The network is reliable",
            Fallacy::Latency => "Latency is zero",
            Fallacy::Bandwidth => "Bandwidth is infinite",
            Fallacy::Secure => "The network is secure",
            Fallacy::Topology => "Topology doesn't change",
            Fallacy::Administrator => "There is one administrator",
            Fallacy::Cost => "Transport cost is zero",
            Fallacy::Homogeneous => "The network is homogeneous",
        };
        write!(out, "fallacy {}, \"{sentence}\"", *self as u8)
    }
}

impl Step {
    /// The assumption that this step takes away. A server that joins matters only together with another step.
    pub fn fallacy(&self) -> Option<Fallacy> {
        Some(match self {
            Step::Call(_) | Step::Wait { .. } | Step::Joins { .. } => return None,
            Step::Lose { .. } | Step::ServiceDown => Fallacy::Reliable,
            Step::FarAway | Step::ScoresChange => Fallacy::Latency,
            Step::NarrowLink => Fallacy::Bandwidth,
            Step::Eavesdropper | Step::Impostor { .. } => Fallacy::Secure,
            Step::Moves(_) | Step::Server(_, Change::Dies) => Fallacy::Topology,
            Step::Server(_, Change::GetsVersion2 | Change::DropsVersion1) => Fallacy::Administrator,
            Step::Server(_, Change::IsInTheOtherZone) => Fallacy::Cost,
            Step::Server(_, Change::Writes(_)) => Fallacy::Homogeneous,
        })
    }

    /// Whether a try may fail because of this step, although it goes to a server that works.
    pub fn spoils_a_try(&self) -> bool {
        matches!(self, Step::Lose { .. } | Step::Impostor { .. })
    }

    /// Whether a right program may need more than one try after this step.
    pub fn excuses_a_delay(&self) -> bool {
        self.spoils_a_try()
            || matches!(self, Step::ServiceDown | Step::Moves(_) | Step::Joins { .. } | Step::Server(..))
    }
}

/// `email 4`, `emails 1 to 20`, `emails 7, 1 and 8`.
pub fn name_mails(numbers: &[u16]) -> String {
    match numbers {
        [] => "no emails".to_owned(),
        [only] => format!("email {only}"),
        [first, _, .., last] if numbers.iter().copied().eq(*first..=*last) => format!("emails {first} to {last}"),
        _ if numbers.len() <= 5 => format!("emails {}", list_in_words(numbers)),
        _ => plural(numbers.len() as u64, "email"),
    }
}

impl fmt::Display for Step {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Step::Call(mails) => write!(out, "your code is asked to score {}", name_mails(mails)),
            Step::Wait { seconds } => write!(out, "{seconds} seconds pass"),
            Step::Lose { half: Half::Request, round_trip } => write!(out, "request {round_trip} is lost"),
            Step::Lose { half: Half::Reply, round_trip } => write!(out, "the reply to request {round_trip} is lost"),
            Step::ServiceDown => out.write_str("the service is down"),
            Step::FarAway => write!(out, "the service is far away: a round trip takes {FAR_MS} ms"),
            Step::ScoresChange => out.write_str("the service is retrained, so all its scores change"),
            Step::NarrowLink => write!(out, "your link has low bandwidth: {NARROW_BYTES_PER_MS} bytes per millisecond"),
            Step::Eavesdropper => out.write_str("a router on the way reads what it forwards"),
            Step::Impostor { name, handshakes: Handshakes::Next } => write!(out, "{name} answers the next handshake"),
            Step::Impostor { name, handshakes: Handshakes::All } => write!(out, "{name} answers every handshake"),
            Step::Impostor { name, handshakes: Handshakes::OneAfter(honest) } => {
                write!(out, "after {}, {name} answers the next one", plural((*honest).into(), "honest handshake"))
            }
            Step::Impostor { name, handshakes: Handshakes::AllAfter(honest) } => {
                write!(out, "after {}, {name} answers all later ones", plural((*honest).into(), "honest handshake"))
            }
            Step::Moves(host) => write!(out, "the service moves to {host}"),
            Step::Joins { host, is_listed_first: true } => write!(out, "a server at {host} joins, and is listed first"),
            Step::Joins { host, is_listed_first: false } => write!(out, "a server at {host} joins, and is listed last"),
            Step::Server(host, change) => write!(out, "the server at {host} {change}"),
        }
    }
}

impl fmt::Display for Change {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        out.write_str(match self {
            Change::Dies => "dies, but is still listed",
            Change::GetsVersion2 => "gets version 2, in which 1 means harmless",
            Change::DropsVersion1 => "has only version 2, in which 1 means harmless",
            Change::IsInTheOtherZone => "is in a different zone from your code",
            Change::Writes(Style::Usual) => "is a machine like yours",
            Change::Writes(Style::DecimalComma) => "has a German locale, and writes 0.5 as 0,5",
            Change::Writes(Style::Utf16) => "runs on Windows, and writes its lines in UTF-16",
            Change::Writes(Style::Percent) => "is written in another language, and writes 0.5 as 50%",
        })
    }
}
