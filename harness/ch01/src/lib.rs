//! Chapter 1: what is a distributed system? One exercise for each of the eight fallacies, and one about why we build
//! such systems. Before them come a [`warm_up`], and [`fallacies`], which has a few lines for each of the eight.
//!
//! | module | the false belief |
//! |---|---|
//! | [`flaky_rpc`] | the network is reliable |
//! | [`chatty_reads`] | latency is zero |
//! | [`thin_pipe`] | bandwidth is infinite |
//! | [`secure_channel`] | the network is secure |
//! | [`moving_targets`] | topology doesn't change |
//! | [`schema_drift`] | there is one administrator |
//! | [`egress_bill`] | transport cost is zero |
//! | [`wire_format`] | the network is homogeneous |
//! | [`scale_out`] | more machines do more work |
//!
//! The first page of a module is its contract: the trait to implement, with units, errors and promises. The rest of the
//! module is the world in which the code runs, and the checks of the promises.
//!
//! Start at [`warm_up`], the smallest whole exercise.

// Exercises share code, and a build of some of them needs only a part of it.
#![cfg_attr(not(feature = "default"), allow(dead_code, unused_imports, unused_macros))]

mod example;
mod story;

// exercises: begin (`cargo xtask stubs` writes this list)
#[cfg(feature = "chatty_reads")]
pub mod chatty_reads;
#[cfg(feature = "egress_bill")]
pub mod egress_bill;
#[cfg(feature = "fallacies")]
pub mod fallacies;
#[cfg(feature = "flaky_rpc")]
pub mod flaky_rpc;
#[cfg(feature = "moving_targets")]
pub mod moving_targets;
#[cfg(feature = "scale_out")]
pub mod scale_out;
#[cfg(feature = "schema_drift")]
pub mod schema_drift;
#[cfg(feature = "secure_channel")]
pub mod secure_channel;
#[cfg(feature = "thin_pipe")]
pub mod thin_pipe;
#[cfg(feature = "warm_up")]
pub mod warm_up;
#[cfg(feature = "wire_format")]
pub mod wire_format;

harness::chapter! { $crate;
    "warm_up": warm_up::<Client>;
    "fallacies": fallacies::<Client>;
    "flaky_rpc": flaky_rpc::<Client>;
    "chatty_reads": chatty_reads::<CachingReader>;
    "thin_pipe": thin_pipe::<Sender, Receiver>;
    "secure_channel": secure_channel::<Channel>;
    "moving_targets": moving_targets::<Balancer>;
    "schema_drift": schema_drift::<Programs>;
    "egress_bill": egress_bill::<Planner>;
    "wire_format": wire_format::<Codec>;
    "scale_out": scale_out::<Scatter>;
}
// exercises: end

#[cfg(test)]
mod tests {
    use std::fs;
    use std::path::{Path, PathBuf};

    fn sources(folder: &Path) -> Vec<PathBuf> {
        let entries = fs::read_dir(folder).expect("the sources are there").map(|entry| entry.expect("it is").path());
        // What learners write waits as it likes, and hints tell them how.
        let is_theirs =
            |path: &PathBuf| ["specimens", "stub.rs", "exercise.toml"].iter().any(|name| path.ends_with(name));
        let is_world = |path: &PathBuf| !is_theirs(path);
        let (folders, files): (Vec<_>, Vec<_>) = entries.filter(is_world).partition(|path| path.is_dir());
        folders.iter().flat_map(|folder| sources(folder)).chain(files).collect()
    }

    #[test]
    fn worlds_wait_where_a_judge_of_code_in_another_process_sees_it() {
        let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("src");
        // Written in two parts, so that this file does not contain the text that it looks for.
        let tokios = ["tokio", "::time"].concat();
        for file in sources(&root) {
            let text = fs::read_to_string(&file).expect("it can be read");
            assert!(!text.contains(&tokios), "{}: waits are those of harness::async_run", file.display());
        }
    }
}
