//! Creates the data folders of a real cluster's nodes, and checks that existing ones are safe to restart from.
//!
//! A *journal* is the file that holds a node's disk.
//!
//! A new cluster gets a journal for each node, and then its `origin.json`. So a file that is missing later was lost.
//!
//! The terms *store* and *load* are defined in `real/src/lib.rs`.

use std::fs;
use std::io;
use std::path::{Path, PathBuf};

use rand::RngExt;
use report::run::Options;
use serde::{Deserialize, Serialize};
use sim::NodeId;
use sim::disk::Image;

use crate::error::RunError;
use crate::journal::{self, Unusable};
use crate::marks::{self, Ceilings, Issuer, Owner, UNMARKED_CLUSTER};
use crate::reservation::Reservation;
use crate::{durable, machine};

const ORIGIN: &str = "origin.json";

/// The greatest request number that a journal without marks is assumed to know of. The versions that wrote such journals
/// counted from 1, and skipped 20 million numbers for each lost reservation.
const MAX_UNMARKED_NUMBER: u32 = 1 << 30;

/// Which code has written the files in a folder.
#[derive(Serialize, Deserialize)]
struct Origin {
    nodes: usize,
    /// See [`Options::code`]. This keeps the value of the first run, because a node may never overwrite what that run
    /// left.
    code: String,
}

/// Which nodes a run has.
pub struct Members {
    pub nodes: usize,
    /// All numbers of nodes that the exercise can have, in ascending order.
    pub sizes: Vec<usize>,
    /// The nodes that are not started at first. Their journals need not be usable.
    pub stopped: Vec<NodeId>,
    pub is_store: bool,
    /// Whether the contract lets a node lose its disk.
    pub may_lose_disks: bool,
    /// Whether a user's own simulation takes the place of the contract.
    pub is_project: bool,
}

/// The folder that holds a folder for each node.
pub struct Files {
    pub folder: PathBuf,
    /// Whether the nodes begin with the files of an earlier run, and whether that run was of other code.
    pub are_old: bool,
    pub are_of_other_code: bool,
    /// See [`Owner::cluster`].
    pub cluster: u64,
    /// The request ids that any node knows of. They rise during the run.
    pub ceilings: Ceilings,
    /// Whether the code of any node had stored something when the run began.
    pub has_data: bool,
    /// Whether the run began without one of the journals, which may be put back later.
    pub has_unread_journals: bool,
    /// See [`Members::is_project`].
    pub is_project: bool,
    is_store: bool,
    may_lose_disks: bool,
}

/// Prepares the folders. A load must start from empty disks. It has a folder of its own, so that it removes nothing
/// that somebody has stored by hand.
pub fn prepare(options: &Options, members: &Members) -> Result<Files, RunError> {
    let folder = options.folder.join(if options.load.is_some() { "load" } else { "nodes" });
    if options.fresh || options.load.is_some() {
        match fs::remove_dir_all(&folder) {
            Err(error) if error.kind() != io::ErrorKind::NotFound => return Err(cannot_write(&folder, &error)),
            _ => {}
        }
    }
    let Members { is_store, may_lose_disks, is_project, .. } = *members;
    let mut files = Files {
        folder,
        are_old: false,
        are_of_other_code: false,
        cluster: machine::random().random_range(UNMARKED_CLUSTER + 1..=u64::MAX),
        ceilings: Ceilings::default(),
        has_data: false,
        has_unread_journals: false,
        is_project,
        is_store,
        may_lose_disks,
    };
    let origin = match files.read_origin(&members.sizes) {
        Ok(origin) => origin,
        Err(what) => {
            files.refuse_data_without_origin(&what, &options.code, &members.sizes)?;
            files.create(members.nodes, &options.code).map_err(|error| cannot_write(&files.folder, &error))?;
            return Ok(files);
        }
    };
    if origin.nodes != members.nodes {
        return Err(RunError::Setup(format!(
            "The files in {} were written by {had} nodes, and a majority of {nodes} may not know what those nodes \
             agreed on.\n\n`--nodes {had}` goes on with these files; `--fresh` removes them.",
            files.folder.display(),
            had = origin.nodes,
            nodes = members.nodes
        )));
    }
    files.read_journals(members)?;
    Ok(Files { are_old: true, are_of_other_code: origin.code != options.code, ..files })
}

impl Files {
    pub fn folder_of(&self, node: NodeId) -> PathBuf {
        folder_of(&self.folder, node)
    }

    /// Gives a node an empty disk, which is marked as a replacement. Returns where its old folder was moved to, if it
    /// had one.
    pub fn reset(&self, node: NodeId) -> io::Result<Option<PathBuf>> {
        let folder = self.folder_of(node);
        let mut names = (1..u32::MAX).map(|number| folder.with_extension(format!("old-{number}")));
        let aside = names.find(|name| !name.exists()).filter(|_| folder.exists());
        if let Some(aside) = &aside {
            fs::rename(&folder, aside)?;
        }
        self.create_journal(node, Image::replacement())?;
        Ok(aside)
    }

    /// Says that a node refuses its journal.
    pub fn describe(&self, node: NodeId, why: &Unusable) -> String {
        format!("{node} can't go on from its files: {} {why}.", journal::path(&self.folder_of(node)).display())
    }

    /// Says how a node without a journal comes back, and at what risk.
    pub fn advise_reset(&self, node: NodeId) -> String {
        let risk = match self.is_store {
            true => {
                "To lose no acknowledged write, reset one node at a time, and first let the other nodes of its group \
                 answer a write if they can."
            }
            false if self.may_lose_disks => "This contract allows that. Let the node recover before you reset another.",
            false if self.is_project => "A simulation does not test lost disks, so a promise may break afterwards.",
            false => "This contract does not allow that, so right code may break a promise afterwards.",
        };
        format!(
            "`reset {node}` moves its files aside and starts it with an empty disk. It then forgets all that it has \
             acknowledged. {risk}"
        )
    }

    fn create(&self, nodes: usize, code: &str) -> io::Result<()> {
        durable::create_folder(&self.folder)?;
        for node in (0..nodes).map(NodeId::new) {
            self.create_journal(node, Image::default())?;
            if self.is_store {
                Reservation::create(&self.folder, node)?;
            }
        }
        durable::replace(&self.folder.join(ORIGIN), origin_text(nodes, code).as_bytes()).map(drop)
    }

    fn create_journal(&self, node: NodeId, mut image: Image) -> io::Result<()> {
        Owner { cluster: self.cluster, node }.mark(&mut image);
        let folder = self.folder_of(node);
        durable::create_folder(&folder)?;
        durable::replace(&journal::path(&folder), &journal::record(&image)?).map(drop)
    }

    /// The origin, or what is wrong with its file.
    fn read_origin(&self, sizes: &[usize]) -> Result<Origin, String> {
        let bytes = fs::read(self.folder.join(ORIGIN)).map_err(|error| match error.kind() {
            io::ErrorKind::NotFound => "is missing".to_owned(),
            _ => format!("can't be read: {error}"),
        })?;
        let origin = serde_json::from_slice::<Origin>(&bytes).ok();
        origin.filter(|origin| sizes.contains(&origin.nodes)).ok_or_else(|| "is damaged".to_owned())
    }

    /// Without an origin, a cluster is new only if no node has stored anything. A first run that was interrupted leaves
    /// empty journals.
    fn refuse_data_without_origin(&self, what: &str, code: &str, sizes: &[usize]) -> Result<(), RunError> {
        let max_nodes = *sizes.last().expect("an exercise has a size");
        let all = (0..max_nodes).map(NodeId::new);
        let journals = all.filter(|node| journal::path(&self.folder_of(*node)).exists());
        let is_empty = |node| journal::read(&self.folder_of(node)).is_ok_and(|found| !has_data(&found.image));
        if journals.clone().all(is_empty) {
            return Ok(());
        }
        let last = journals.map(|node| node.index()).max().unwrap_or(0);
        let nodes = sizes.iter().copied().find(|size| *size > last).unwrap_or(max_nodes);
        Err(RunError::Setup(format!(
            "{} {what}. It says how many nodes wrote the journals beside it. No file was changed.\n\nIf they were \
             {nodes}, as it seems, put this line into that file and run the command again:\n  {}",
            self.folder.join(ORIGIN).display(),
            origin_text(nodes, code)
        )))
    }

    /// Reads the marks of all journals, and refuses those that the nodes which are started can't go on from.
    fn read_journals(&mut self, members: &Members) -> Result<(), RunError> {
        let all = (0..members.nodes).map(NodeId::new);
        let read = |node| (node, journal::read(&self.folder_of(node)).map(|found| found.image));
        let journals: Vec<(NodeId, Result<Image, Unusable>)> = all.map(read).collect();
        let started = journals.iter().filter(|(node, _)| !members.stopped.contains(node));
        let clusters: Vec<u64> = started.flat_map(|(_, image)| image).map(Owner::cluster_of).collect();
        let votes = |cluster: &u64| clusters.iter().filter(|other| *other == cluster).count();
        self.cluster = clusters.iter().copied().max_by_key(votes).unwrap_or(self.cluster);
        let mut unusable = Vec::new();
        for (node, image) in journals {
            if self.is_store && self.cluster == UNMARKED_CLUSTER {
                self.ceilings.merge(&Ceilings::single(Issuer::Gateway(node), MAX_UNMARKED_NUMBER));
            }
            let owner = Owner { cluster: self.cluster, node };
            match image.and_then(|image| owner.check(&image).map(|()| image)) {
                Ok(image) => {
                    self.ceilings.merge(&Ceilings::of(&image));
                    self.has_data |= has_data(&image);
                }
                Err(_) if members.stopped.contains(&node) => self.has_unread_journals = true,
                Err(why) => unusable.push((node, why)),
            }
        }
        self.refuse_journals(&unusable, members)
    }

    fn refuse_journals(&self, unusable: &[(NodeId, Unusable)], members: &Members) -> Result<(), RunError> {
        let all = (0..members.nodes).map(NodeId::new);
        let Some((first, _)) = unusable.first() else { return Ok(()) };
        let is_left_out = |node: &NodeId| members.stopped.contains(node) || unusable.iter().any(|(it, _)| it == node);
        let without: Vec<String> = all.filter(is_left_out).map(|node| node.to_string()).collect();
        let advice = match without.len() == members.nodes {
            true => format!("No node is left to start. To begin anew, move {} away.", self.folder.display()),
            false => format!(
                "With `--without {}` the other nodes go on from their files. In that run, {}",
                without.join(","),
                self.advise_reset(*first)
            ),
        };
        let lines: Vec<String> = unusable.iter().map(|(node, why)| self.describe(*node, why)).collect();
        Err(RunError::Setup(format!(
            "{}\nNo file was changed. If you have moved or edited one, put it back.\n\n{advice}",
            lines.join("\n")
        )))
    }
}

/// The folder of a node, in the folder of all nodes.
pub fn folder_of(folder: &Path, node: NodeId) -> PathBuf {
    folder.join(node.to_string())
}

fn has_data(image: &Image) -> bool {
    marks::stripped(image.clone()) != Image::default()
}

fn origin_text(nodes: usize, code: &str) -> String {
    serde_json::to_string(&Origin { nodes, code: code.to_owned() }).expect("it has string keys")
}

pub fn cannot_write(path: &Path, error: &io::Error) -> RunError {
    RunError::Setup(format!(
        "{} can't be written: {error}.\n\nIs the disk full, or the folder not yours?",
        path.display()
    ))
}

#[cfg(test)]
mod tests {
    use report::run::Load;
    use sim::disk::Write;
    use tempfile::TempDir;

    use super::*;

    fn members(nodes: usize) -> Members {
        Members {
            nodes,
            sizes: vec![3, 5],
            stopped: Vec::new(),
            is_store: true,
            may_lose_disks: false,
            is_project: false,
        }
    }

    /// A cluster whose second node has stored something, and the path of that journal.
    fn used(nodes: usize) -> (TempDir, Options, PathBuf) {
        let folder = tempfile::tempdir().unwrap();
        let options = Options { folder: folder.path().to_owned(), ..Options::default() };
        let disk = journal::path(&prepare(&options, &members(nodes)).unwrap().folder_of(NodeId::new(1)));
        let mut image = journal::read(disk.parent().unwrap()).unwrap().image;
        image.apply(&Write::Put { name: "kept".to_owned(), bytes: vec![1] });
        fs::write(&disk, journal::record(&image).unwrap()).unwrap();
        (folder, options, disk)
    }

    fn refusal(options: &Options, members: &Members) -> String {
        let Err(RunError::Setup(words)) = prepare(options, members) else { panic!("the files are accepted") };
        words
    }

    #[test]
    fn files_are_kept_until_fresh_ones_are_asked_for_and_never_given_to_another_number_of_nodes() {
        let (_folder, options, disk) = used(3);
        let kept = fs::read(&disk).unwrap();
        assert!(prepare(&options, &members(5)).is_err() && !prepare(&options, &members(3)).unwrap().are_of_other_code);
        let other = Options { code: "other".to_owned(), ..options.clone() };
        assert!(prepare(&other, &members(3)).unwrap().are_of_other_code);
        let load = Some(Load { seconds: 1, kills: 0, clients: 1 });
        assert!(!prepare(&Options { load, ..options.clone() }, &members(5)).unwrap().are_old);
        assert_eq!(fs::read(&disk).unwrap(), kept);
        assert!(!prepare(&Options { fresh: true, ..options }, &members(5)).unwrap().are_old);
        assert_ne!(fs::read(&disk).unwrap(), kept);
    }

    #[test]
    fn journals_without_a_good_origin_are_refused_with_the_line_that_repairs_it() {
        for text in [None, Some(""), Some("{\"nod"), Some(r#"{"nodes":7,"code":""}"#)] {
            let (folder, options, disk) = used(5);
            let kept = fs::read(&disk).unwrap();
            let origin = folder.path().join("nodes").join(ORIGIN);
            text.map_or_else(|| fs::remove_file(&origin), |text| fs::write(&origin, text)).unwrap();
            let words = refusal(&options, &members(3));
            assert_eq!(fs::read_to_string(&origin).ok().as_deref(), text);
            fs::write(&origin, words.lines().last().unwrap()).unwrap();
            assert!(prepare(&options, &members(5)).unwrap().are_old && fs::read(&disk).unwrap() == kept);
        }
    }

    #[test]
    fn a_first_run_that_was_interrupted_is_begun_again() {
        let folder = tempfile::tempdir().unwrap();
        let options = Options { folder: folder.path().to_owned(), ..Options::default() };
        let files = prepare(&options, &members(3)).unwrap();
        fs::remove_file(files.folder.join(ORIGIN)).unwrap();
        fs::remove_dir_all(files.folder_of(NodeId::new(2))).unwrap();
        assert!(!prepare(&options, &members(3)).unwrap().are_old && prepare(&options, &members(3)).unwrap().are_old);
    }

    #[test]
    fn all_lost_journals_are_named_and_the_other_nodes_can_go_on_without_them() {
        let (folder, options, disk) = used(5);
        fs::remove_dir_all(folder.path().join("nodes/n1")).unwrap();
        fs::write(&disk, "something else").unwrap();
        fs::remove_file(folder.path().join("nodes/n5/disk")).unwrap();
        let words = refusal(&options, &members(5));
        assert!(words.contains("disk is missing") && words.contains("disk is damaged"), "{words}");
        assert!(words.contains("`--without n1,n2,n5`") && !words.contains("--fresh"), "{words}");
        assert!(prepare(&options, &Members { stopped: [0, 1, 4].map(NodeId::new).into(), ..members(5) }).is_ok());
        assert!(!folder.path().join("nodes/n1").exists() && fs::read(&disk).unwrap() == b"something else");
    }

    #[test]
    fn each_reset_keeps_the_files_that_it_replaces() {
        let (_folder, options, disk) = used(3);
        let files = prepare(&options, &members(3)).unwrap();
        let reset = |text: &str| {
            fs::write(&disk, text).unwrap();
            journal::path(&files.reset(NodeId::new(1)).unwrap().unwrap())
        };
        assert_eq!(["first", "second"].map(reset).map(|old| fs::read_to_string(old).unwrap()), ["first", "second"]);
        assert_eq!(marks::stripped(journal::read(disk.parent().unwrap()).unwrap().image), Image::replacement());
        assert!(prepare(&options, &members(3)).is_ok());
    }

    #[test]
    fn folders_that_are_swapped_are_refused_until_they_are_put_back() {
        let (folder, options, _) = used(3);
        let swap = || {
            for (from, to) in [("n1", "aside"), ("n3", "n1"), ("aside", "n3")] {
                let nodes = folder.path().join("nodes");
                fs::rename(nodes.join(from), nodes.join(to)).unwrap();
            }
        };
        swap();
        let words = refusal(&options, &members(3));
        assert!(
            words.contains("disk is the journal of n3.") && words.contains("disk is the journal of n1."),
            "{words}"
        );
        swap();
        assert!(prepare(&options, &members(3)).is_ok());
    }

    #[test]
    fn a_journal_of_another_cluster_or_of_a_release_is_refused_among_marked_ones() {
        let (_other, _, foreign) = used(3);
        for bytes in [fs::read(foreign).unwrap(), journal::record(&Image::default()).unwrap()] {
            let (_folder, options, disk) = used(3);
            fs::write(&disk, &bytes).unwrap();
            let words = refusal(&options, &members(3));
            assert!(words.contains("disk is from another cluster") && words.contains("`--without n2`"), "{words}");
            assert_eq!(fs::read(&disk).unwrap(), bytes);
        }
    }
}
