//! The paths and names of earlier releases, so that code which was written for them keeps compiling.
//!
//! Those releases had every module at the root of the crate. Nothing in this crate uses what is here.

pub use crate::author::{ci, new, prove};
pub use crate::build::{advice, fresh, handover, programs};
pub use crate::course::{
    checkout, contract, crates, kept_plays, library, lineage, lists, lookup, playable, progress, repository, scan,
    source, stories, stub, target, tours, unwritten, version,
};
pub use crate::instructor::handout;
pub use crate::learner::{hint, list, replay, reset, solution, update, watch};
pub use crate::show::typeset;
pub use crate::supervise::{cause, grade, own_time, prepare};
pub use crate::system::{
    files, git, interrupt, invocation, lock, meter, pager, paint, printed, priority, settings, stdout, web_address,
    wrap,
};

pub mod compile {
    pub use crate::build::compile::*;
    pub use crate::build::diagnostic::Diagnostic;
    pub use crate::course::source::Unit;
}

pub mod diagnostic {
    pub use crate::build::diagnostic::*;
    pub use crate::course::source::Unit;
}

pub mod guest {
    pub use crate::build::guest::*;
    pub use crate::system::files::{cannot_write, write_if_changed};
}

pub mod play {
    pub use crate::course::kept_plays::keep;
    pub use crate::course::playable::{Asked, asked, has_nodes, with_nodes};
    pub use crate::supervise::play::*;
}

pub mod check {
    pub use crate::learner::check::*;
    pub use crate::system::stdout::print;
}

pub mod lesson {
    pub use crate::course::{LESSONS as FOLDER, page};
    pub use crate::learner::lesson::*;
    pub use crate::show::typeset::{boxes, expand, include, inline, links, prose, render, rust, stages, table};
}

pub mod own_log {
    pub use crate::build::guest::own_log as below;
    pub use crate::learner::own_log::*;
}

pub mod real {
    pub use crate::cli::delay_ms;
    pub use crate::learner::real::*;
}

pub mod stubs {
    pub use crate::author::stubs::*;
    pub use crate::course::stub::{CutError, cut, is_begun, is_untouched, path, same_text, without_markers};
}
