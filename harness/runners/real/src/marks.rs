//! What a journal holds besides its node's data: whose journal it is, and which request ids can have left a trace in it.
//!
//! Both marks are values of the disk's image, so they are synced together with the data, and an older copy of a journal
//! has the marks that belong to its data. The node's code is given the image without them.
//!
//! A journal of version 0.5.0 or earlier names its node and its cluster only from its next start on.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use sim::disk::{Image, Write};
use sim::{NodeId, codec};

use crate::journal::Unusable;

const OWNER: &str = "\0the owner of this journal";
const CEILINGS: &str = "\0the ceilings of request ids";

/// The id of every cluster whose files were created by version 0.5.0 or earlier, which wrote no marks.
pub const UNMARKED_CLUSTER: u64 = 0;

/// The node that a journal belongs to.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Owner {
    /// Drawn when the files of a cluster are created.
    pub cluster: u64,
    /// It also determines the node's group or role.
    pub node: NodeId,
}

impl Owner {
    /// The id of the cluster that has written this image.
    pub fn cluster_of(image: &Image) -> u64 {
        Owner::of(image).map_or(UNMARKED_CLUSTER, |owner| owner.cluster)
    }

    fn of(image: &Image) -> Option<Owner> {
        image.value(OWNER).and_then(codec::load)
    }

    /// Refuses the image of another node. With it, a node would forget what it has acknowledged.
    pub fn check(self, image: &Image) -> Result<(), Unusable> {
        match Owner::of(image) {
            _ if Owner::cluster_of(image) != self.cluster => Err(Unusable::OfOtherCluster),
            Some(Owner { node, .. }) if node != self.node => Err(Unusable::OfOtherNode(node)),
            _ => Ok(()),
        }
    }

    pub fn mark(self, image: &mut Image) {
        image.apply(&Write::Put { name: OWNER.to_owned(), bytes: codec::save(&self) });
    }
}

/// Who makes request ids.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Issuer {
    /// The console. Its ceiling is a number of records of its [transcript](crate::transcript).
    Console,
    /// The gateway of a store's node. Its ceiling is the greatest request number that it has reserved.
    Gateway(NodeId),
}

/// How far each issuer is known to have come.
///
/// This is a vector clock. It travels with every request and every frame, and a node writes it to its disk before it
/// handles them. So the ceilings in a journal cover every request that has affected that journal, also by way of other
/// nodes. An issuer that goes on beyond the ceilings of all journals can't meet an id that a node remembers.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Ceilings(BTreeMap<Issuer, u32>);

impl Ceilings {
    pub fn of(image: &Image) -> Ceilings {
        image.value(CEILINGS).and_then(codec::load).unwrap_or_default()
    }

    pub fn single(issuer: Issuer, ceiling: u32) -> Ceilings {
        Ceilings(BTreeMap::from([(issuer, ceiling)]))
    }

    pub fn get(&self, issuer: Issuer) -> u32 {
        self.0.get(&issuer).copied().unwrap_or(0)
    }

    /// Takes the greater of each two ceilings. Returns whether one has risen.
    pub fn merge(&mut self, other: &Ceilings) -> bool {
        let mut has_risen = false;
        for (issuer, ceiling) in &other.0 {
            if *ceiling > self.get(*issuer) {
                self.0.insert(*issuer, *ceiling);
                has_risen = true;
            }
        }
        has_risen
    }

    pub fn to_write(&self) -> Write {
        Write::Put { name: CEILINGS.to_owned(), bytes: codec::save(self) }
    }
}

/// An image without its marks.
pub fn stripped(mut image: Image) -> Image {
    for name in [OWNER, CEILINGS] {
        image.apply(&Write::Remove { name: name.to_owned() });
    }
    image
}
