//! The stories of small exercises, which are made with the crates above this one.

mod plain_values;
mod short_runs;
mod short_stories;
