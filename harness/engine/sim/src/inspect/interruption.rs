//! Finds the place of a crash within a handler.
//!
//! A handler always runs to its end, and only collects effects. A crash comes later, while these are applied. So the
//! handler notes how far it has come at each effect, and the crash takes back what the handler did after that point.

use report::trail::{EffectKind, Side};

use crate::calls::Handled;
use crate::host::Effect;
use crate::node_id::NodeId;
use crate::trail::Checkpoint;

/// How far a handler had come when it asked for an effect.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Progress {
    pub kind: EffectKind,
    /// How many lines it had begun to print, and the length of the last if that was unfinished.
    pub lines: usize,
    pub unfinished_bytes: Option<usize>,
    /// How much it had printed that the terminal has yet to get.
    pub held_bytes: usize,
    /// What its probes had recorded, if that is known.
    pub checkpoint: Option<Checkpoint>,
}

/// The last step, for as long as a crash may interrupt it.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Interruptible {
    /// The index of its [`Changed::Stepped`](super::Changed::Stepped).
    pub change: usize,
    /// The index of its first stretch.
    pub first_stretch: usize,
    /// Its prints, as the terminal is to get them.
    pub held: String,
    /// One for each of `effects`.
    pub progress: Vec<Progress>,
    /// Its effects, without those that stop a timer. Setting a timer may stop one too.
    effects: Vec<Effect>,
}

impl Interruptible {
    pub fn new(
        change: usize,
        first_stretch: usize,
        held: String,
        progress: Vec<Progress>,
        handled: &[Handled],
    ) -> Self {
        let effects = handled.iter().flat_map(|it| &it.effects).filter(|effect| has_progress(effect));
        Interruptible { change, first_stretch, held, progress, effects: effects.cloned().collect() }
    }

    /// The index of an effect, given those that follow it. A search leaves some out, such as a write that changes nothing.
    pub fn index_of(&self, effect: &Effect, later: &[Effect]) -> Option<usize> {
        if self.effects.len() != self.progress.len() {
            return None;
        }
        let mut from_the_end = later.iter().rev().filter(|effect| has_progress(effect)).chain([effect]);
        from_the_end.try_fold(self.effects.len(), |end, wanted| self.effects[..end].iter().rposition(|it| it == wanted))
    }
}

fn has_progress(effect: &Effect) -> bool {
    !matches!(effect, Effect::CancelTimer { .. })
}

/// A handler that a crash has interrupted.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Interrupted {
    /// The index of its [`Changed::Stepped`](super::Changed::Stepped).
    pub change: usize,
    /// The lines that it would have printed after the crash.
    pub prevented_prints: Vec<String>,
}

/// Where among the effects of a handler a crash comes.
#[derive(Clone, Copy, Debug)]
pub struct CrashPlace<'a> {
    /// The node.
    pub node: NodeId,
    /// The time, in microseconds.
    pub at_us: u64,
    /// The effect next to the crash.
    pub effect: &'a Effect,
    /// On which side of it the crash is.
    pub side: Side,
    /// The effects after that one.
    pub later: &'a [Effect],
}
