//! The rules of consistent hashing. Each runs the learner's placement on one test case, and returns a violation if its
//! promise is broken.
//!
//! A rule skips keys whose mistake is the subject of another rule. For example, the rule about moves skips a key with
//! too few replicas.

pub mod agreement;
pub mod bounded;
pub mod evidence;
pub mod histories;
pub mod lists;
pub mod moves;
pub mod shares;

// The titles of the sentences of the contract that have no check of their own.
const NO_TRACE: &str = "The placement depends only on the members and their weights";
const ENOUGH_REPLICAS: &str = "A key has as many replicas as were asked for";
const ONLY_MEMBERS: &str = "Only members of the fleet hold keys";
const ONE_MEMBER_EACH: &str = "Each key is assigned to one member";
const NO_CHANGE: &str = "No key moves while the members and their weights stay the same";
const WEIGHT_IS_SET: &str = "A member that joins again gets the share of its new weight";
const DIRECTION: &str = "A member loses no key when its weight grows, and gains none when it shrinks";
